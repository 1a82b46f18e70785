#include "membership/transport/path.h"

#include <algorithm>

namespace systole::membership {

bool Path::beat(Incarnation from, const Beat& beat, const Beat::Echo* echo, const PathTimes& times,
                Time now) {
  if (from < peer_.life) return false;
  if (from > peer_.life) {
    peer_ = Peer{.life = from};
    last_ = before_last_ = {};
    was_down_ = false;  // The peer has restarted, which says nothing against the link.
  }
  if (beat.number > peer_.number) {
    const std::uint64_t ahead = beat.number - peer_.number;
    peer_.history = peer_.number == 0 || ahead >= 64 ? 0 : peer_.history << ahead;
    if (peer_.number == 0) peer_.first = beat.number;
    peer_.number = beat.number;
    peer_.history |= 1;
  } else if (peer_.number - beat.number < 64) {
    peer_.history |= 1ULL << (peer_.number - beat.number);
  }
  if (beat.stamp > peer_.stamp) {
    peer_.stamp = beat.stamp;
    peer_.beat_at = now;
  }
  if (echo == nullptr || echo->stamp == 0) return false;
  peer_.lost_there = std::min<std::uint16_t>(echo->lost, 64);
  const Time sent{Duration(static_cast<std::int64_t>(echo->stamp))};
  // Where the peer's clock runs faster than ours, it seems to have held the beat for longer than the whole
  // way took. NTP alone may let clocks differ by a thousandth: on a good network that is more than the way.
  const Duration held(static_cast<std::int64_t>(echo->held));
  if (sent <= timed_ || sent > now || held < Duration{} || now - sent < held - held / 16) return false;
  const Duration taken = std::max<Duration>(now - sent - held, std::chrono::microseconds(1));
  timed_ = sent;
  before_last_ = last_ == Duration{} ? taken : last_;
  last_ = taken;
  if (taken > times.timeout) return false;
  proven_at_ = std::max(proven_at_, sent);  // Perhaps trusted until later than that.
  if (suspect_since_ && sent > *suspect_since_) suspect_since_.reset();
  // The first beat may have waited in the kernel until the peer's address was resolved.
  if (samples_ == 1 && taken < latency_) measured_ = 0;
  measured_ = std::min<std::uint64_t>(measured_ + 1, std::max(times.precision, 1U));
  latency_ += (taken - latency_) / static_cast<std::int64_t>(measured_);
  latency_min_ = samples_ == 0 ? taken : std::min(latency_min_, taken);
  latency_max_ = std::max(latency_max_, taken);
  ++samples_;
  if (up_ || now - sent > times.timeout) return false;
  if (++proofs_ < times.proofs && was_down_) return false;
  up_ = true;
  ++ups_;
  return true;
}

bool Path::expire(const PathTimes& times, Time now) {
  if (!up_ || now - proven_at_ <= times.timeout) return false;
  up_ = false;
  was_down_ = true;
  ++downs_;
  proofs_ = 0;
  return true;
}

std::uint16_t Path::lost_here() const {
  if (peer_.number == 0) return 0;
  const std::uint64_t expected = std::min<std::uint64_t>(64, peer_.number - peer_.first + 1);
  const auto came = static_cast<std::uint64_t>(std::popcount(peer_.history));
  return static_cast<std::uint16_t>(expected - std::min(expected, came));
}

Beat::Echo Path::echo(NodeId peer, Time now) const {
  if (peer_.stamp == 0) return {peer, 0, 0, 0};
  return {peer, peer_.stamp, static_cast<std::uint64_t>((now - peer_.beat_at).count()), lost_here()};
}

}  // namespace systole::membership
