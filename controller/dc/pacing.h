// Pacing: the earliest time at which the DC may ask for its next plan, and whether a plan is too old to be
// used when it comes back. Pure: time is passed in.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "base/time.h"

namespace systole::controller {

// The weightiest kind of change since the last plan was asked for.
enum class Changed : std::uint8_t {
  kNothing,
  kAttributes,     // That plan was right a moment ago.
  kConfiguration,  // It must not be used: the change may be an order to leave things alone.
  kStatus,         // It must not be used, and the next one is urgent.
};

class Pacing {
 public:
  Time next_plan_at(Changed changed) const {
    const Time earliest = std::max(not_before_, delayed_until_);
    if (changed == Changed::kStatus || !idle_plan_at_) return earliest;
    return std::max(earliest, *idle_plan_at_ + kPace);
  }

  // By transition-delay, or before a follow-up.
  void delay(Duration delay, Time now) { delayed_until_ = delay > Duration::zero() ? now + delay : Time{}; }

  // A plan has come back. While node attributes keep changing, every plan is outdated by then. One is used
  // all the same after kOutdatedMost, for the actions that it begins with; the next plan follows at once.
  bool accepts_plan(Changed changed, Time now) {
    if (changed != Changed::kNothing) {
      if (!outdated_since_) outdated_since_ = now;
      if (changed != Changed::kAttributes || now - *outdated_since_ < kOutdatedMost) {
        outdated_ = std::min(outdated_ + 1, kOutdatedSteps);
        not_before_ = changed == Changed::kStatus ? now : now + kOutdatedStep * outdated_;
        return false;
      }
    }
    forget_outdated_plans();
    return true;
  }
  void forget_outdated_plans() {
    outdated_since_.reset();
    outdated_ = 0;
  }

  // A plan has asked for nothing. Changes that come to nothing are not planned faster than kPace.
  void note_idle_plan(Time now) { idle_plan_at_ = now; }

  // A transition has ended. One that fails at once could do so for ever, so the pauses grow.
  void note_transition(bool futile, Time now) {
    futile_ = futile ? std::min(futile_ + 1, 9U) : 0;
    if (futile_ > 3) not_before_ = now + kFutilePause * (1U << futile_);
  }

 private:
  static constexpr Milliseconds kOutdatedMost{300}, kOutdatedStep{10}, kPace{20}, kFutilePause{10};
  static constexpr unsigned kOutdatedSteps = 10;

  Time not_before_{}, delayed_until_{};
  std::optional<Time> idle_plan_at_, outdated_since_;
  unsigned outdated_ = 0, futile_ = 0;  // Plans and transitions in a row.
};

}  // namespace systole::controller
