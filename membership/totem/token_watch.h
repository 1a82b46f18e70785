// The timers of a token that is away: when to send it again, and when it is lost. Also measures the rotation
// time, from which those timers follow. Pure: time is passed in.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/time.h"

namespace systole::membership {

class TokenWatch {
 public:
  struct Limits {
    Duration timeout;     // Until the token is lost.
    Duration retransmit;  // The longest wait before it is sent again.
  };
  enum class Due {
    kNothing,
    kAsk,     // Send it again the same way; the successor answers if it has seen it.
    kResend,  // Send it again; the way may be broken.
    kLost
  };

  Duration rotation() const { return rotation_; }  // Smoothed, of busy rotations.
  Time lost_at() const { return lost_at_; }
  std::uint32_t idle_rotations() const { return idle_; }

  void begin_ring(Time now, Limits limits) {
    expect_again(now, limits);
    idle_ = 0;
  }

  // `measure`: it has made a whole rotation since this member passed it on.
  void arrived(Time now, Limits limits, bool measure) {
    const Duration taken = now - seen_at_;
    // An idle rotation includes the token's rest, so it can only show that a slow ring has become faster.
    const bool recovered = rotation_ > limits.timeout / 4 && taken < rotation_;
    if (measure && (idle_ == 0 || recovered)) {
      // A rotation with a resend says little (Karn, 1987), but the ring may have become slower than the
      // resends.
      const Duration sample = resent_ && rotation_ > Duration{} ? std::min(taken, 2 * rotation_) : taken;
      rotation_ = rotation_ == Duration{} ? sample : (7 * rotation_ + sample) / 8;
    }
    expect_again(now, limits);
  }

  // In a large ring it is quicker to ask the successor, after a few round trips, than to wait for a rotation.
  void passed_on(Time now, Limits limits, std::uint32_t idle, bool may_rest, Duration round_trip) {
    idle_ = idle;
    interval_ = may_rest ? limits.retransmit : busy_interval(limits);
    const Duration answer = std::max<Duration>(kShortest, 4 * round_trip);
    ask_ = !may_rest && answer < interval_;
    if (ask_) interval_ = answer;
    resend_at_ = now + interval_;
    resent_ = false;
  }

  void stop_resending() { resend_at_.reset(); }

  // A later member has had the token.
  void postpone(Time now) {
    if (resend_at_) resend_at_ = now + interval_;
  }

  // The token must not rest, so its loss must be seen as soon as that of a busy one.
  void hurry(Time now, Limits limits) {
    if (!resend_at_) return;
    interval_ = std::min(interval_, busy_interval(limits));
    resend_at_ = std::min(*resend_at_, now + interval_);
  }

  Due take_due(Time now, Limits limits) {
    if (lost_at_ <= now) return Due::kLost;
    if (!resend_at_ || *resend_at_ > now) return Due::kNothing;
    interval_ = std::min(2 * interval_, limits.retransmit);
    resend_at_ = now + interval_;
    if (std::exchange(ask_, false)) return Due::kAsk;
    resent_ = true;
    return Due::kResend;
  }

  Time deadline() const { return std::min(lost_at_, resend_at_.value_or(Time::max())); }

 private:
  static constexpr Duration kShortest = Milliseconds(5);

  Duration busy_interval(Limits limits) const {
    return std::clamp<Duration>(4 * rotation_, kShortest, limits.retransmit);
  }

  void expect_again(Time now, Limits limits) {
    check(limits.timeout > Duration{}, "a token is not lost the moment it arrives");
    seen_at_ = now;
    lost_at_ = now + limits.timeout;
    resend_at_.reset();
  }

  Time seen_at_, lost_at_;
  std::optional<Time> resend_at_;
  Duration interval_{}, rotation_{};
  std::uint32_t idle_ = 0;  // Token::idle when it was passed on.
  bool ask_ = false, resent_ = false;
};

}  // namespace systole::membership
