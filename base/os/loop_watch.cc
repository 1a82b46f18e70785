#include "base/os/loop_watch.h"

namespace systole {

LoopWatch::LoopWatch(Timers& own, Timers& watched, Logger log,
                     std::function<void(const std::string& why)> give_up, WatchedLoop words,
                     std::function<void(Seconds silent)> heard)
    : own_(own),
      watched_(watched),
      log_(std::move(log)),
      give_up_(std::move(give_up)),
      words_(words),
      heard_(std::move(heard)) {}

LoopWatch::~LoopWatch() { own_.cancel(timer_); }

void LoopWatch::start() {
  ask();
  timer_ = own_.after(kEvery, [this] { look(); });
}

void LoopWatch::ask() {
  watched_.post([answered = answered_] { *answered = true; });
}

void LoopWatch::look() {
  timer_ = own_.after(kEvery, [this] { look(); });
  if (answered_->exchange(false)) {
    if (silent_ >= kWarnAfter)
      log_.warning("{} is responding again after {} s", words_.name, silent_.count());
    silent_ = {};
    ask();
    if (heard_) heard_(silent_);
    return;
  }
  silent_ += kEvery;
  if (silent_ == kWarnAfter) {
    const std::string outlook =
        give_up_ ? fmt::format(". If it does not respond within {} s more, this node leaves the cluster",
                               (kGiveUpAfter - kWarnAfter).count())
                 : "";
    log_.warning("{} has not responded for {} s: {}{}", words_.name, silent_.count(), words_.meanwhile,
                 outlook);
  }
  if (heard_) heard_(silent_);
  if (give_up_ && silent_ == kGiveUpAfter)
    give_up_(fmt::format("{} has not responded for {} s", words_.name, silent_.count()));
}

}  // namespace systole
