// StopFailureRecorder: the DC's part in preventing fencing loops. It writes the stop failure records before a
// node is fenced, revises them afterwards, and logs the resources that they block.
#pragma once

#include <set>
#include <string>

#include "base/log.h"
#include "cib/replica/replica.h"
#include "controller/dc/early_write.h"
#include "pengine/scheduler.h"

namespace systole::controller {

class StopFailureRecorder {
 public:
  StopFailureRecorder(Logger log, const cib::Replica& replica, EarlyWrite& writer);

  // Whether `plan` may be executed. If not, records were submitted that it did not know of: plan again once
  // they are written.
  bool admit(const pengine::Plan& plan, WallTime now);
  // See revise_stop_failure_records().
  void revise(bool between_transitions, WallTime now);

 private:
  void log_blocked(WallTime now);

  Logger log_;
  const cib::Replica& replica_;
  EarlyWrite& writer_;
  std::set<std::string> logged_;   // Causes of the resources that are blocked now.
};

}  // namespace systole::controller
