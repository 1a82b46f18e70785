// The wait of `crm -w`, which says on standard error what it waits for.
#pragma once

#include <string>

#include "cli/crm/shell.h"

namespace systole::crm {

class WaitReporter {
 public:
  explicit WaitReporter(Shell& shell) : shell_(shell) {}

  // Says what keeps the cluster busy, unless it has said that last. Without -w it says nothing.
  // The progress of a rollout is said instead, also without -w.
  void report(const std::string& rollout = "");

 private:
  Shell& shell_;
  std::string said_;
};

// As Session::wait_idle(), with a report every two seconds. It waits longer for an action that is within its
// timeout.
Result<void> wait_idle_and_report(Shell& shell, Seconds limit);

// The same, and it also waits for the rollouts that are not among those `before`, or whose clone or a part of
// it is `named`.
Result<void> wait_for_rollouts(Shell& shell, const std::vector<cib::restarts::Rollout>& before,
                               const std::set<std::string>& named, Seconds limit);

}  // namespace systole::crm
