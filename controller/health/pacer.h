// Pacer: repeats a piece of work, never two at once, and leaves the processor idle for most of the time.
#pragma once

#include "base/timer.h"

namespace systole::controller::health {

class Pacer {
 public:
  // After the work it rests four times as long as the work took, within these limits.
  static constexpr Seconds kShortestRest{1}, kLongestRest{60};

  // `work` starts the work, and calls finished() on a later turn.
  Pacer(Ports ports, Duration period, std::function<void()> work);

  void set_active(bool active);  // Work that is under way still finishes.
  bool active() const { return active_; }
  void hurry(Time due);  // The next round starts then, or as soon after as the rest allows.
  void finished();

 private:
  void schedule();

  Clock& clock_;
  Duration period_;
  std::function<void()> work_;
  bool active_ = false;
  std::optional<Time> started_;  // Of the work that is under way.
  Time due_ = Time::max(), rested_{};
  Timer timer_;
};

}  // namespace systole::controller::health
