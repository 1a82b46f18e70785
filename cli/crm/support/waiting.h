// The wait of `crm -w`, which says on standard error what it waits for.
#pragma once

#include <string>

#include "cli/crm/shell.h"

namespace systole::crm {

class WaitReporter {
 public:
  explicit WaitReporter(Shell& shell) : shell_(shell) {}

  // Says what keeps the cluster busy, unless it has said that last. Without -w it says nothing.
  void report();

 private:
  Shell& shell_;
  std::string said_;
};

// As Session::wait_idle(), with a report every two seconds. It waits longer for an action that is within its
// timeout.
Result<void> wait_idle_and_report(Shell& shell, Seconds limit);

}  // namespace systole::crm
