#include "controller/health/pacer.h"

#include <algorithm>

namespace systole::controller::health {

Pacer::Pacer(Ports ports, Duration period, std::function<void()> work)
    : clock_(*ports.clock), period_(period), work_(std::move(work)), timer_(*ports.timers) {}

void Pacer::set_active(bool active) {
  if (std::exchange(active_, active) == active) return;
  due_ = clock_.now();
  schedule();
}

void Pacer::hurry(Time due) {
  if (due >= due_) return;
  due_ = due;
  schedule();
}

void Pacer::finished() {
  const Time now = clock_.now();
  rested_ = now + std::clamp<Duration>(4 * (now - started_.value_or(now)), kShortestRest, kLongestRest);
  started_.reset();
  due_ = std::min(due_, now + period_);
  schedule();
}

void Pacer::schedule() {
  if (!active_ || started_) return timer_.cancel();
  timer_.start(std::max(due_, rested_) - clock_.now(), [this] {
    started_ = clock_.now();
    due_ = Time::max();
    work_();
  });
}

}  // namespace systole::controller::health
