#include "membership/transport/path.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace systole::membership {

bool Path::beat(Incarnation from, const Beat& beat, const Beat::Echo* echo, const PathTimes& times,
                Time now) {
  if (from < peer_.life) return false;
  if (from > peer_.life) {
    peer_ = Peer{.life = from};
    last_ = before_last_ = {};
    was_down_ = false;  // The peer has restarted, which says nothing against the link.
  }
  count_loss(beat.number, times);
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
  much_faster_ = 2 * taken < latency_ ? much_faster_ + 1 : 0;
  if (much_faster_ >= times.calm_beats()) measured_ = 0;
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

void Path::count_loss(std::uint64_t number, const PathTimes& times) {
  if (number > peer_.number) {
    std::uint64_t gap = peer_.number == 0 ? 0 : number - peer_.number - 1;
    if (gap >= static_cast<std::uint64_t>(std::max<Duration::rep>(2, times.timeout / times.interval))) {
      const std::uint64_t before = std::exchange(peer_.outage_ended, number);
      if (before == 0 || peer_.number - before >= times.calm_beats()) gap = 0;
    }
    for (gap = std::min<std::uint64_t>(gap, 64); gap > 0; --gap) peer_.missing = (peer_.missing << 1U) | 1U;
    peer_.missing <<= 1U;
    peer_.number = number;
  } else if (peer_.number - number < 64) {
    peer_.missing &= ~(1ULL << (peer_.number - number));
  }
  const bool calm = static_cast<std::uint64_t>(std::countr_zero(peer_.missing)) >= times.calm_beats();
  peer_.lost_here = static_cast<std::uint16_t>(calm ? 0 : std::popcount(peer_.missing));
}

Beat::Echo Path::echo(NodeId peer, Time now) const {
  if (peer_.stamp == 0) return {peer, 0, 0, 0};
  return {peer, peer_.stamp, static_cast<std::uint64_t>((now - peer_.beat_at).count()), peer_.lost_here};
}

}  // namespace systole::membership
