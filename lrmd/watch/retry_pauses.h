// RetryPauses: when a node may try a resource again whose start has failed there by its health check. Pure.
//
// Only a start can tell whether the check would pass now, and the DC may move working resources for that
// start. So the pause depends on what the DC would do, and each kind of pause doubles with each try.
#pragma once

#include <algorithm>
#include <optional>

#include "base/time.h"

namespace systole::lrmd {

inline Duration doubled(Duration first, std::size_t times, Duration most) {
  for (; times > 0 && first < most; --times) first *= 2;
  return std::min(first, most);
}

// What clearing the failure now would lead to.
enum class Retry : std::uint8_t {
  kSoon,    // The resource would start here, and nothing would stop.
  kLater,   // It is not needed here, or other resources would have to stop for it. Also: it is not known.
  kNotNow,  // It runs or starts on another node, and would be taken from there.
};

class RetryPauses {
 public:
  static constexpr Duration kSoonFirst = Seconds(5), kSoonMost = Seconds(60), kLaterFirst = Seconds(60);
  static constexpr Duration kBetweenLooks = Seconds(30);

  void on_failure() { stopped_.reset(); }
  void on_stopped(Time now) {
    stopped_ = now;
    looked_.reset();
  }
  bool has_begun() const { return stopped_.has_value(); }

  // When decide() is to be asked next. `runs`: the resource runs or starts on some node.
  Time next_look(bool runs) const {
    if (looked_ && looked_->runs == runs) return looked_->next;
    return stopped_.value_or(Time()) + doubled(kSoonFirst, soon_tries_, kSoonMost);
  }

  // True: the failure is to be cleared now.
  bool decide(Retry retry, bool runs, Time now, Duration later_most) {
    const Time later = stopped_.value_or(now) + doubled(kLaterFirst, later_tries_, later_most);
    if (retry == Retry::kSoon || (retry == Retry::kLater && now >= later)) {
      ++(retry == Retry::kSoon ? soon_tries_ : later_tries_);
      stopped_.reset();
      return true;
    }
    looked_ = {runs, retry == Retry::kLater ? std::min(later, now + kBetweenLooks) : now + kBetweenLooks};
    return false;
  }

 private:
  struct Look {
    bool runs;
    Time next;
  };
  std::optional<Time> stopped_;  // Since when the pause runs.
  std::optional<Look> looked_;   // The last decision against a try.
  std::size_t soon_tries_ = 0, later_tries_ = 0;
};

}  // namespace systole::lrmd
