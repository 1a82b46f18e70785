// StopFailureRecorder: the DC's part in preventing fencing loops. It writes the stop failure records before a
// node is fenced, revises them afterwards, and logs the resources that they block.
//
// One change is under way at a time, and the DC does not plan meanwhile. It waits only until the change has
// its place in the total order, never for a disk, and a change that is refused does not hold up fencing.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/log.h"
#include "cib/replica/replica.h"
#include "pengine/scheduler.h"

namespace systole::controller {

class StopFailureRecorder {
 public:
  struct Effects {
    std::function<void(cib::Op, cib::Replica::Done)> submit;
    std::function<void()> resume;  // writing() has become false.
  };
  StopFailureRecorder(Logger log, const cib::Replica& replica, Effects effects);

  // Whether `plan` may be executed. If not, records were submitted that it did not know of: plan again once
  // writing() is false.
  bool admit(const pengine::Plan& plan, WallTime now);
  // See revise_stop_failure_records().
  void revise(bool between_transitions, WallTime now);
  void on_change(const cib::Change& change);
  void reset();  // This node stops acting as DC.

  bool writing() const { return writing_ != nullptr; }

 private:
  bool write(std::optional<cib::Op> op);
  void written();
  void log_blocked(WallTime now);

  Logger log_;
  const cib::Replica& replica_;
  Effects effects_;
  std::shared_ptr<bool> writing_;  // Lives as long as the change under way is waited for.
  std::set<std::string> tried_;    // Changes since the last admitted plan: none is submitted twice.
  std::set<std::string> logged_;   // Causes of the resources that are blocked now.
};

}  // namespace systole::controller
