#include "controller/fencing/fence_reaction.h"

#include "controller/records/properties.h"

namespace systole::controller {

void panic_if_configured(const cib::Document& document, LocalTime now, Processes& processes,
                         const Logger& log) {
  if (property(document, "fence-reaction", now) != "panic") return;
  log.critical("Rebooting this node at once because fence-reaction is panic");
  ProcessSpec spec;
  // systemd's reboot needs -f twice to bypass the service manager. A sync would hang on fenced storage.
  spec.argv = {"/sbin/reboot", "-f", "-f", "-n"};
  spec.urgent = true;
  processes.start(std::move(spec), [log](const ProcessResult& result) {
    log.critical("Could not reboot this node: /sbin/reboot returned {} {}", result.code, result.errors);
  });
}

}  // namespace systole::controller
