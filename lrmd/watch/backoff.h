// Backoff: counts events by name, and says how long to wait so that they do not follow each other in a tight
// loop. After kBurst events of one name within kBurstPeriod, each further one gets kBurstDelay.
#pragma once

#include <algorithm>
#include <deque>
#include <string>

#include "base/time.h"

namespace systole::lrmd {

class Backoff {
 public:
  static constexpr std::size_t kBurst = 5;
  static constexpr Duration kBurstPeriod = Seconds(60), kBurstDelay = Seconds(15);

  Duration delay_after(const std::string& name, Time now) {
    while (!recent_.empty() && now - recent_.front().first > kBurstPeriod) recent_.pop_front();
    const auto earlier = std::ranges::count(recent_, name, &std::pair<Time, std::string>::second);
    recent_.emplace_back(now, name);
    return static_cast<std::size_t>(earlier) < kBurst ? Duration::zero() : kBurstDelay;
  }

 private:
  std::deque<std::pair<Time, std::string>> recent_;  // Within kBurstPeriod.
};

}  // namespace systole::lrmd
