// UnprivilegedProcesses: starts programs as the daemon's user, through the process helper, which is root.
//
// The helper runs systole-alert, which changes user and executes the program. It gets the program's
// environment on standard input: a configured LD_PRELOAD must not reach a process that is still root.
#pragma once

#include "base/paths.h"
#include "base/ports.h"

namespace systole::daemon {

class UnprivilegedProcesses : public Processes {
 public:
  // What happens if the daemon's user is root. Only that user can then reach the local API.
  enum class Root : std::uint8_t { kAvoid, kKeepUser };  // kKeepUser: without capabilities, like the daemon.
  UnprivilegedProcesses(Processes& helper, const Paths& paths, Root root);

  // ProcessSpec::input is not passed on.
  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override;
  void kill(Id id, int signal) override { helper_.kill(id, signal); }

 private:
  Processes& helper_;
  std::vector<std::string> launcher_;
};

}  // namespace systole::daemon
