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
  UnprivilegedProcesses(Processes& helper, const Paths& paths);

  // ProcessSpec::input is not passed on.
  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override;
  void kill(Id id, int signal) override { helper_.kill(id, signal); }

 private:
  Processes& helper_;
  std::vector<std::string> launcher_;
};

}  // namespace systole::daemon
