// Backoff: a resource that keeps failing would be restarted in a tight loop if each failure ran its monitor
// at once. After kBurst ends of one name within kBurstPeriod, each further one is told after kBurstDelay.
#pragma once

#include <algorithm>
#include <deque>
#include <string>

#include "base/log.h"
#include "base/time.h"

namespace systole::lrmd {

class Backoff {
 public:
  static constexpr std::size_t kBurst = 5;
  static constexpr Duration kBurstPeriod = Seconds(60), kBurstDelay = Seconds(15);

  // `ended` follows a name in the log.
  Backoff(Logger log, const char* ended) : log_(std::move(log)), ended_(ended) {}

  Duration delay_after_end(const std::string& name, Time now) {
    std::erase_if(recent_, [&](const auto& end) { return now - end.first > kBurstPeriod; });
    const auto earlier = std::ranges::count_if(recent_, [&](const auto& end) { return end.second == name; });
    recent_.emplace_back(now, name);
    if (static_cast<std::size_t>(earlier) < kBurst) return Duration::zero();
    log_.warning("{} {} {} times within {} s; delaying its check by {} s", name, ended_, earlier + 1,
                 kBurstPeriod / Seconds(1), kBurstDelay / Seconds(1));
    return kBurstDelay;
  }

 private:
  Logger log_;
  const char* ended_;
  std::deque<std::pair<Time, std::string>> recent_;  // Within kBurstPeriod.
};

}  // namespace systole::lrmd
