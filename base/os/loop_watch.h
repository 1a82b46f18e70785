// LoopWatch: one event loop watches another, for a loop that hangs cannot say so itself. Once a second the
// watched one is asked for a sign of life. What counts is how often in a row there was none, not what the
// clock says: a process or machine that was stopped has not hung, since nobody asked meanwhile.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "base/log.h"
#include "base/ports.h"

namespace systole {

// A loop as the log names it, and what its silence means.
struct WatchedLoop {
  const char* name = "the main loop";
  const char* meanwhile = "this node cannot start, stop or fence anything meanwhile";
};

class LoopWatch {
 public:
  static constexpr Seconds kEvery{1};
  static constexpr Seconds kWarnAfter{3};
  // No honest work of a loop takes nearly that long: disks, files and plans have threads of their own. It is
  // the most that a hanging loop adds to a recovery.
  static constexpr Seconds kGiveUpAfter{15};

  // `own` runs the watch, and calls `give_up` with the reason, once for each time that `watched` hangs.
  // If `give_up` is empty, the watch only reports.
  // `heard`, if given, is told every second for how long nothing was heard; zero: it has answered.
  LoopWatch(Timers& own, Timers& watched, Logger log, std::function<void(const std::string& why)> give_up,
            WatchedLoop words = {}, std::function<void(Seconds silent)> heard = {});
  ~LoopWatch();
  LoopWatch(const LoopWatch&) = delete;
  LoopWatch& operator=(const LoopWatch&) = delete;
  void start();  // On the loop of `own`.

 private:
  void ask();
  void look();

  Timers& own_;
  Timers& watched_;
  Logger log_;
  std::function<void(const std::string&)> give_up_;
  WatchedLoop words_;
  std::function<void(Seconds)> heard_;
  std::shared_ptr<std::atomic<bool>> answered_ = std::make_shared<std::atomic<bool>>(false);
  Seconds silent_{0};
  Timers::Id timer_ = 0;
};

}  // namespace systole
