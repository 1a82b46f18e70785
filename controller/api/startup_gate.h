// StartupGate: holds configuration changes back while a node that has just started looks for its cluster.
// Such a node is often alone in its first view, and what it accepted there would be dropped a moment later.
#pragma once

#include <deque>
#include <functional>

#include "base/ports.h"

namespace systole::controller {

class StartupGate {
 public:
  // The gate is open while `joined()` is true, and for good once `limit` has passed from now.
  StartupGate(const Clock& clock, Timers& timers, Duration limit, std::function<bool()> joined);
  ~StartupGate();
  StartupGate(const StartupGate&) = delete;
  StartupGate& operator=(const StartupGate&) = delete;

  // Runs `change` when the gate is open, or after `patience`. Changes run in the order of the calls.
  void pass(Duration patience, std::function<void()> change);
  void clear();  // Waiting changes never run.

 private:
  void release();

  const Clock& clock_;
  Timers& timers_;
  std::function<bool()> joined_;
  Time opens_at_;
  Time release_at_;  // For the changes that wait now.
  std::deque<std::function<void()>> waiting_;
  Timers::Id poll_ = 0;
};

}  // namespace systole::controller
