#include "qdevice/disk/disk_election.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/mutation.h"

namespace systole::qdevice {

using Flag = Slot::Flag;

namespace {
// How old what was read may be while nothing is decided. Half of what a new life waits.
constexpr Duration kDoubt = kBreakup / 2;
constexpr std::size_t kMostLeft = 64;

// Later by its node's own count.
bool newer(const Slot& a, const Slot& b) {
  return std::tuple(a.life.incarnation, a.generation) > std::tuple(b.life.incarnation, b.generation);
}
}  // namespace

DiskElection::DiskElection(NodeLife self, Duration timeout, Duration breakup)
    : self_(self), timeout_(timeout), breakup_(breakup) {}

void DiskElection::view(Time now, const RingId& ring, std::vector<NodeId> members, bool quorate) {
  viewed_ = now;
  quorate_ = quorate;
  if (std::exchange(had_, false)) {
    held_ = std::max(held_, ring_);
    left_.clear();
  }
  left_.push_back(std::exchange(ring_, ring));
  if (left_.size() > kMostLeft) left_.clear();
  members_ = std::move(members);
  lost_ = follows_ = false;
}

void DiskElection::configure(std::uint64_t config_version, std::vector<NodeId> nodes) {
  config_version_ = config_version;
  const std::vector<NodeId> before = std::exchange(nodes_, std::move(nodes));
  if (before.empty() || before == nodes_) return;
  if (newest_.nodes != nodes_) renew_nodelist();
  differs_.reset();
  outdated_ = false;
}

void DiskElection::renew_nodelist() {
  newest_ = {newest_.changes + 1, std::max(newest_.config_version, config_version_), nodes_};
}

std::optional<Slot> DiskElection::next(WallTime wall) {
  if (!informed_) return {};
  if (!fit() && flag_ == Flag::kBids) flag_ = Flag::kNone;
  if (!fit() && flag_ == Flag::kHolds) flag_ = Flag::kYields;
  written_ = {self_,
              ++generation_,
              told_ring(),
              flag_,
              static_cast<std::uint16_t>(members_.size()),
              epoch_seconds(wall),
              had_ ? ring_ : held_,
              term_,
              newest_,
              newest_.nodes == nodes_};
  return written_;
}

// After so long without a write a node is dead, and nobody counts its vote any more.
Duration DiskElection::patience() const {
  return std::max(timeout_ + timeout_ / 10, timeout_ / 2 + breakup_);
}

// So long a vote counts after the last good write. The members of a ring hear of it from its holder alone,
// who may die in the last moment, and count it until they notice. Of two nodes the other one is who takes it.
Duration DiskElection::lease() const {
  const bool others = members_.size() > 1 && nodes_.size() > 2;
  return others ? std::min(timeout_, patience() - breakup_) : timeout_;
}

bool DiskElection::own_slot_is_there(const std::map<NodeId, SlotRead>& slots) const {
  const auto own = slots.find(self_.node);
  return own != slots.end() && own->second.state == SlotRead::State::kUsable && own->second.slot == written_;
}

// Compares what was read with what was there before.
void DiskElection::see(Time now, const std::map<NodeId, SlotRead>& slots) {
  using State = SlotRead::State;
  for (auto& [node, seen] : seen_) {
    const auto read = slots.find(node);
    const bool empty = read == slots.end() || read->second.state == State::kEmpty;
    if (empty && seen.read.print != 0) seen = {{State::kBroken, {}, 0}, now, false};
  }
  for (const auto& [node, read] : slots) {
    if (node == self_.node || read.state == State::kEmpty) continue;
    const auto [found, inserted] = seen_.try_emplace(node, Seen{read, now, false});
    Seen& seen = found->second;
    if (inserted || seen.read.print == read.print) continue;
    const bool back =
        read.state == State::kUsable && seen.read.slot.life.node == node && newer(seen.read.slot, read.slot);
    seen = {read, now, false};
    if (back) seen.read.state = State::kBroken;
  }
}

// What the others must wait for stays raised.
void DiskElection::lower() {
  if (flag_ != Flag::kYields) flag_ = Flag::kNone;
}

void DiskElection::round(Time began, Time now, const std::optional<std::map<NodeId, SlotRead>>& slots) {
  if (!slots) {
    // The next round may be good, and the ring's members lose their quorum by a no. But another ring might
    // have taken the vote unseen.
    failed_ |= rivals_ || now >= std::max(last_good_, viewed_) + kDoubt;
    // What is on the disk may be anything. A flag stays raised for the others until it is old; here it counts
    // as long as its lease.
    if (now >= last_good_ + timeout_) lower();
    return;
  }
  failed_ = false;
  note_held(*slots);
  if (!std::exchange(informed_, true)) {
    failed_ = true;  // Nothing was written.
    // The others may never see it: it is written anew at once.
    const auto own = slots->find(self_.node);
    if (own != slots->end() && own->second.state == SlotRead::State::kBroken) note_unclear();
    // By then whoever holds the vote has written its slot again, should the disk have been erased.
    may_bid_ = now + std::max(breakup_, timeout_ * 2 / 5);
    return;
  }
  // By now the flag may be taken for a dead one's, and the vote be another's.
  if (flag_ == Flag::kHolds && now >= last_good_ + timeout_) flag_ = Flag::kNone;
  if (now >= began + timeout_) lower();
  if (!own_slot_is_there(*slots)) {  // Nor may the others see the flag.
    failed_ = true;
    lower();
    return;
  }
  if (now >= last_good_ + timeout_) sees_since_ = now;
  last_good_ = began;
  if (written_.flag != Flag::kYields) yielded_.reset();
  if (written_.flag == Flag::kYields && now >= yielded_.emplace(yielded_.value_or(now)) + breakup_)
    flag_ = Flag::kNone;
  see(now, *slots);
  compare_nodelists(now);
  raise(now);
  count(now);
}

void DiskElection::note_held(const RingId& ring) {
  if (ring == ring_)
    had_ = true;
  else
    held_ = std::max(held_, ring);
}

// A slot that is broken could have told of a ring with a greater number: as many views as this nobody forms
// meanwhile.
void DiskElection::note_unclear() {
  held_ = {std::max(held_.sequence, ring_.sequence) + kAhead, {}};
  unclear_ = true;
}

void DiskElection::note_held(const std::map<NodeId, SlotRead>& slots) {
  for (const auto& [node, read] : slots) {
    if (read.state != SlotRead::State::kUsable || (node == self_.node && informed_)) continue;
    if (flag_ != Flag::kHolds) term_ = std::max(term_, read.slot.term);
    note_held(read.slot.held);
    newest_ = std::max(newest_, read.slot.newest);
    // In this ring its holder tells of it itself.
    if (read.slot.flag == Flag::kHolds && read.slot.ring != ring_) note_held(read.slot.ring);
  }
}

// By somebody who writes, as far as one can know: while the disk failed nobody could.
bool DiskElection::newest_is_used(Time now) const {
  return std::ranges::any_of(seen_, [&](const auto& entry) {
    const SlotRead& read = entry.second.read;
    if (now >= std::max(entry.second.changed, sees_since_) + patience()) return false;
    return read.state == SlotRead::State::kBroken ||
           (read.slot.listed && read.slot.newest.nodes == newest_.nodes);
  });
}

void DiskElection::compare_nodelists(Time now) {
  if (nodes_.empty()) return;
  // With all nodes here there is none that could have a newer one.
  const bool decides = quorate_ || members_.size() == nodes_.size();
  const bool later = config_version_ > newest_.config_version;
  // A file may have been copied to a new node before the cluster reads it: that node is none of it yet.
  const bool free = newest_.nodes == nodes_ ? later : (later || decides) && !newest_is_used(now);
  if (newest_.nodes.empty() || free) renew_nodelist();
  if (newest_.nodes == nodes_) {
    differs_.reset();
  } else if (!differs_) {
    differs_ = now;
  }
  // The members of a ring change their nodelists at one place in its order, but not in one moment: its holder
  // must not give the vote up for that. Nor before the ring has counted it, and so knows who had it before.
  const bool keeps = flag_ == Flag::kHolds && (counts_ != ring_ || now < differs_.value_or(now) + breakup_);
  outdated_ = differs_ && !keeps;
}

// The vote is the ring's once the disk says so, and if the ring is later than all that had it.
void DiskElection::count(Time now) {
  if (flag_ != Flag::kHolds || written_.flag != Flag::kHolds) counts_ = {};
  if (flag_ != Flag::kHolds || written_.flag != Flag::kHolds || written_.ring != ring_ || counts_ == ring_)
    return;
  for (auto& [node, seen] : seen_) {
    if (seen.read.state != SlotRead::State::kBroken || std::exchange(seen.accounted, true)) continue;
    unclear_ = true;
    if (!live(now, seen)) note_unclear();  // Else it is being written, by somebody who has no flag.
  }
  if (ring_.sequence <= held_.sequence) return;
  rival_ = std::exchange(unclear_, false) ? kAnyRing : held_.sequence;
  counts_ = ring_;
  had_ = true;
}

// After a good write and read: what the other flags allow.
void DiskElection::raise(Time now) {
  bool other_flag = false, theirs = false, yields = false, ours = false;
  rivals_ = false;
  NodeId leader = self_.node;
  for (const auto& [node, seen] : seen_) {
    if (seen.read.state == SlotRead::State::kEmpty || !live(now, seen)) continue;
    if (seen.read.state == SlotRead::State::kBroken) {
      other_flag = true;
      continue;
    }
    const Slot& slot = seen.read.slot;
    const bool left = std::ranges::find(left_, slot.ring) != left_.end();
    rivals_ |= slot.ring != ring_ && !left;
    if (slot.ring == ring_ && node < leader) leader = node;
    if (slot.flag == Flag::kNone || mutation("flags-unseen")) continue;
    if (slot.flag == Flag::kYields && slot.held == ring_) continue;
    other_flag = true;
    // A holder in a ring that we have left may be dead, or on its way: nothing is decided yet.
    if (slot.flag == Flag::kHolds && !left) (slot.ring == ring_ ? ours : theirs) = true;
    // Of two bidders the one with more members stays, or the lower id; a holder always does.
    const bool stays = slot.flag == Flag::kHolds ||
                       std::tuple(slot.members, self_.node) > std::tuple(written_.members, node);
    if (flag_ == Flag::kBids && stays) flag_ = Flag::kNone;
    const bool later = std::tuple(slot.term, node) > std::tuple(term_, self_.node);
    yields |= flag_ == Flag::kHolds && slot.flag == Flag::kHolds && (later || counts_ == RingId{});
  }
  if (yields) flag_ = Flag::kNone;
  lost_ = theirs || yields;
  follows_ = ours;
  if (!fit()) return;
  // Only a flag that was on the disk before this round's read excludes the others.
  if (flag_ == Flag::kBids && written_.flag == Flag::kBids && !other_flag) {
    flag_ = Flag::kHolds;
    ++term_;
  }
  if (flag_ == Flag::kNone && !other_flag && leader == self_.node && ring_.sequence != 0 && now >= may_bid_)
    flag_ = Flag::kBids;
}

DiskElection::Verdict DiskElection::verdict(Time now) const {
  Verdict v{ring_, {}, last_good_ + lease()};
  const bool leased = now < v.until;
  if (flag_ == Flag::kHolds && fit() && leased) {
    if (counts_ == ring_) {
      v.casts = true;
      v.rival = rival_;
    } else if (written_.ring == ring_ && written_.flag == Flag::kHolds) {
      v.after = held_.sequence;
    }
    return v;
  }
  v.until = std::max(last_good_, viewed_) + kDoubt;
  const bool idle = follows_ && flag_ == Flag::kNone;
  if (failed_ || !fit() || lost_ || idle || now >= v.until) v.casts = false;
  v.refuses = lost_;
  return v;
}

bool DiskElection::pending() const {
  return informed_ && (!failed_ || generation_ == 0) &&
         (written_.flag != flag_ || written_.ring != told_ring());
}

}  // namespace systole::qdevice
