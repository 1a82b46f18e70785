// The bootstrap commands as commands of the shell's cluster level.
#pragma once

#include "cli/crm/command.h"

namespace systole::crm::bootstrap {

// init, join, remove, start, stop, restart, enable or disable, by the command's name.
bool run_bootstrap(Shell& shell, const Invocation& call);
// rotate-key with --remote or --withdraw.
bool run_remote_key_rotation(Shell& shell, const std::vector<std::string>& withdrawn);
// What those run on other hosts.
bool run_serve(Shell& shell, const Invocation& call);

}  // namespace systole::crm::bootstrap
