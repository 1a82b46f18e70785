#include "cli/crm/main.h"
#include "cli/crm/terminal.h"

namespace systole::crm {

int run_crm(cli::Context& context) {
  Terminal terminal;
  return run_shell(context, &terminal);
}

}  // namespace systole::crm
