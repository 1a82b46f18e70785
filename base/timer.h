// One timer that its owner sets again and again. It is cancelled when it is destroyed.
#pragma once

#include <utility>

#include "base/ports.h"

namespace systole {

class Timer {
 public:
  explicit Timer(Timers& timers) : timers_(timers) {}
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;
  ~Timer() { cancel(); }

  // Replaces what was pending. pending() is false while `fire` runs.
  void start(Duration delay, std::function<void()> fire) {
    cancel();
    id_ = timers_.after(delay, [this, fire = std::move(fire)] {
      id_ = 0;
      fire();
    });
  }
  void cancel() { timers_.cancel(std::exchange(id_, 0)); }
  bool pending() const { return id_ != 0; }

 private:
  Timers& timers_;
  Timers::Id id_ = 0;
};

}  // namespace systole
