#include "daemon/alerts/unprivileged_processes.h"

#include <unistd.h>

namespace systole::daemon {

UnprivilegedProcesses::UnprivilegedProcesses(Processes& helper, const Paths& paths, Root root)
    : helper_(helper),
      launcher_{paths.tools + "/systole-alert", std::to_string(::geteuid()), std::to_string(::getegid())} {
  if (root == Root::kKeepUser) launcher_.insert(launcher_.begin() + 1, "--keep-user");
}

Processes::Id UnprivilegedProcesses::start(ProcessSpec spec, std::function<void(ProcessResult)> done) {
  spec.argv.insert(spec.argv.begin(), launcher_.begin(), launcher_.end());
  spec.input.clear();
  for (const auto& [name, value] : spec.environment)
    spec.input.append(name).append("=").append(value) += '\0';
  spec.environment.clear();
  return helper_.start(std::move(spec), std::move(done));
}

}  // namespace systole::daemon
