#include "membership/totem/admission.h"

#include <utility>

#include "base/check.h"

namespace systole::membership {

void Admission::installed(NodeId representative, const std::vector<NodeLife>& members,
                          const std::set<NodeId>& left_cleanly, Time now) {
  const std::vector<NodeLife> before = std::exchange(members_, members);
  check(std::ranges::is_sorted(members_) && is_member(self_),
        "a ring's members are ascending and include this node");
  representative_ = representative;
  back_off_if_futile(now);
  departed_.clear();
  for (const NodeLife& life : before)
    if (!is_member(life) && !left_cleanly.contains(life.node)) departed_.push_back(life.node);
}

// Without quorum nobody is blamed: a node that is cut off itself sees all others leave.
void Admission::set_quorate(bool quorate, Time now) {
  quorate_ = quorate;
  if (!quorate) return;  // The quorum device may still vote for this view.
  for (const NodeId node : std::exchange(departed_, {})) {
    const Duration quarantine = flaps_.departed(node, now);
    if (quarantine == Duration{}) continue;
    log_.warning(
        "Node {} has left the membership {} times recently; not admitting it for {} s unless quorum needs it",
        raw(node), flaps_.departures(node, now), std::chrono::duration_cast<Seconds>(quarantine).count());
  }
}

void Admission::gathering(Time now) {
  gathered_at_ = now;
  partial_merge_since_.reset();
}

bool Admission::excludes(NodeLife life, Time now) const {
  if (!quorate_ || is_member(life)) return false;
  const Peer* peer = peers_.find(life.node);
  return flaps_.quarantine(life.node, now) > Duration{} || (peer != nullptr && peer->too_far);
}

// A slow peer's joins are out of date when they arrive, and would keep the others from agreeing.
void Admission::note_round_trip(Peer& peer, Duration round_trip, Duration token) const {
  const bool far = round_trip > longest_round_trip(token);
  if (std::exchange(peer.too_far, far) || !far || is_member(peer.life)) return;
  log_.warning(
      "Node {} has a round-trip time of {} ms; with a token timeout of {} ms it is not admitted until that "
      "is below {} ms, "
      "unless quorum needs it",
      raw(peer.life.node), to_ms(round_trip), to_ms(token), to_ms(longest_round_trip(token)));
}

// One node of this ring and one of the peer's that do not both receive each other's traffic.
std::optional<std::pair<NodeId, NodeId>> Admission::unconnected_pair(const Peer& peer, Time now) const {
  for (const NodeLife& ours : members_)
    for (const NodeId other : peer.members)
      if (!peers_.hears(ours.node, other, now) || !peers_.hears(other, ours.node, now))
        return std::minmax({ours.node, other});
  return std::nullopt;
}

void Admission::report_partial_partition(Peer& peer, Time now) const {
  constexpr Duration kLasting = Seconds(5);  // Less may be a start, or a network that is recovering.
  const bool member = is_member(peer.life);
  if (member) peer.apart_told = false;
  if (peer.apart_told) return;
  const auto pair = !member && peers_.mutual(peer, now) ? unconnected_pair(peer, now) : std::nullopt;
  if (!pair) return peer.apart_since.reset();
  if (!peer.apart_since) peer.apart_since = now;
  if (now - *peer.apart_since < kLasting) return;
  peer.apart_told = true;
  log_.warning(
      "Node {} is reachable but cannot join this node's membership, because nodes {} and {} cannot reach "
      "each other; "
      "check the network between those two, and their logs",
      raw(peer.life.node), raw(pair->first), raw(pair->second));
}

// Whether `node` and all of `group` reach each other, and none excludes another.
bool Admission::could_join(NodeId node, const std::vector<NodeLife>& group, Time now) const {
  return std::ranges::all_of(group, [&](const NodeLife& other) {
    return peers_.hears(node, other.node, now) && peers_.hears(other.node, node, now) &&
           !peers_.shuns(node, other.node) && !peers_.shuns(other.node, node);
  });
}

// Both rings whole. Anything less than full connectivity would split again at once.
std::optional<Admission::Merge> Admission::whole_merge(const Peer& peer, Time now) const {
  Merge merge;
  for (const NodeId id : peer.members) {
    if (id == self_.node) continue;
    const Peer* other = peers_.find(id);
    if (other == nullptr || is_member(other->life) || excludes(other->life, now)) return std::nullopt;
    merge.with.push_back(other->life);
  }
  if (!std::ranges::all_of(members_,
                           [&](const NodeLife& ours) { return could_join(ours.node, merge.with, now); }))
    return std::nullopt;
  return merge;
}

// This node goes over to a ring that is at least as large, so that it does not stay in a minority whose other
// members cannot.
std::optional<Admission::Merge> Admission::partial_merge(const Peer& peer, Time now) const {
  const std::size_t ours = members_.size(), theirs = peer.members.size();
  if (quorate_ || ours == 1 || !peer.operational || theirs < ours) return std::nullopt;
  // Equal rings must not swap members. The one with the lower representative stays, if anybody can join it.
  if (theirs == ours && representative_ < peer.ring.representative &&
      std::ranges::any_of(peer.members, [&](NodeId id) { return could_join(id, members_, now); }))
    return std::nullopt;
  Merge merge;
  for (const NodeId id : peer.members) {
    const Peer* other = peers_.find(id);
    if (other == nullptr || is_member(other->life)) return std::nullopt;
    merge.with.push_back(other->life);
  }
  for (const NodeLife& member : members_)
    if (!could_join(member.node, merge.with, now)) merge.without.push_back(member);
  if (std::ranges::find(merge.without, self_) != merge.without.end()) return std::nullopt;
  return merge;
}

std::optional<Admission::Merge> Admission::find_merge(Time now, Duration token) {
  if (now < merge_after_) return std::nullopt;
  bool partial = false;
  for (const auto& [id, peer] : peers_.all()) {
    if (is_member(peer.life) || !peers_.mutual(peer, now) || excludes(peer.life, now) || peer.shuns_us ||
        peer.gave_us_up)
      continue;
    if (peer.report_at && *peer.report_at < gathered_at_) continue;  // Silent since the last attempt.
    if (!peer.operational && !peer.gathering) continue;              // Committing to another ring.
    auto merge = whole_merge(peer, now);
    if (!merge) {
      if (!(merge = partial_merge(peer, now))) continue;
      // A network that recovers reaches each node at another time; after one token timeout all may merge.
      // But a majority does not wait that long before it fences the nodes outside.
      partial = true;
      if (!partial_merge_since_) partial_merge_since_ = now;
      const bool majority = 2 * peer.members.size() > peers_.all().size() + 1;
      if (!majority && now - *partial_merge_since_ < token) continue;
    }
    size_before_merge_ = members_.size();
    return merge;
  }
  if (!partial) partial_merge_since_.reset();
  return std::nullopt;
}

// Two nodes that cannot reach each other keep each other out of a third one's ring for as long as they try at
// the same time. So after a few attempts each waits, exponentially longer, and each for a different time.
void Admission::back_off_if_futile(Time now) {
  constexpr unsigned kAtOnce = 4, kMostDoublings = 6;
  const std::size_t before = std::exchange(size_before_merge_, 0);
  if (before == 0) return;
  futile_merges_ = members_.size() > before ? 0 : futile_merges_ + 1;
  if (futile_merges_ <= kAtOnce) return;
  const Duration unit = Milliseconds(5) * (1 << std::min(futile_merges_ - kAtOnce, kMostDoublings));
  merge_after_ = now + unit + unit * (raw(self_.node) * (futile_merges_ | 1) % 61) / 30;
}

}  // namespace systole::membership
