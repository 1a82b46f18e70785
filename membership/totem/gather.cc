#include "membership/totem/gather.h"

#include <algorithm>
#include <utility>

namespace systole::membership {

bool Gather::add(NodeLife life, Time now) {
  const auto [it, added] = candidates_.try_emplace(life.node, Candidate{life, now});
  if (!added) {
    if (it->second.life.incarnation >= life.incarnation) return false;
    it->second = {life, now};
  }
  note_change(now);
  return true;
}

bool Gather::fail(NodeLife life, Time now) {
  if (life == self_ || !failed_.insert(life).second) return false;
  note_change(now);
  return true;
}

void Gather::note_change(Time now) {
  changed_ = now;
  ++version_;
}

bool Gather::merge(NodeLife from, const Join& join, Time now) {
  Sets theirs;
  theirs.ring_sequence = join.ring_sequence;
  std::vector<NodeLife> given_up;
  bool answers = false;
  for (const Opinion& o : join.nodes) {
    if (o.candidate()) theirs.candidates.push_back(o.life);
    if (o.failed()) theirs.failed.push_back(o.life);
    // Who has given up `from` will say so itself. If its word were overtaken by this one, some would go with
    // the one and some with the other.
    if (o.failed() && !o.in_answer()) given_up.push_back(o.life);
    answers |= o.life == self_ && o.in_answer();
  }
  std::ranges::sort(theirs.candidates);
  std::ranges::sort(theirs.failed);
  bool changed = false;
  if (answers) {
    // To what we said in an earlier attempt: it begins anew once it hears of this one.
  } else if (std::ranges::binary_search(theirs.failed, self_)) {
    changed = fail(from, now);  // It will not go with us.
    if (changed) gave_us_up_.insert(from);
  } else {
    for (const NodeLife& life : theirs.candidates) changed |= life.node != self_.node && add(life, now);
    for (const NodeLife& life : given_up) changed |= fail(life, now);
  }
  joins_[from.node] = {from, std::move(theirs)};
  return changed;
}

bool Gather::is_candidate(NodeLife life) const {
  const auto found = candidates_.find(life.node);
  return found != candidates_.end() && found->second.life == life;
}

std::vector<NodeLife> Gather::active() const {
  std::vector<NodeLife> lives;
  for (const auto& [id, candidate] : candidates_) {
    if (!failed_.contains(candidate.life)) lives.push_back(candidate.life);
  }
  return lives;
}

bool Gather::same_sets(const Sets& theirs) const {
  const auto life = [](const auto& candidate) { return candidate.second.life; };
  return std::ranges::equal(theirs.failed, failed_) &&
         std::ranges::equal(theirs.candidates, candidates_, {}, {}, life);
}

bool Gather::agrees(NodeLife life) const {
  if (life == self_) return true;
  const auto found = joins_.find(life.node);
  if (found == joins_.end() || found->second.first != life) return false;
  const Sets& theirs = found->second.second;
  if (std::exchange(theirs.compared, version_) != version_) theirs.same = same_sets(theirs);
  return theirs.same;
}

bool Gather::agreed() const {
  return std::ranges::all_of(candidates_, [this](const auto& candidate) {
    return failed_.contains(candidate.second.life) || agrees(candidate.second.life);
  });
}

std::uint64_t Gather::highest_ring_sequence() const {
  std::uint64_t highest = 0;
  for (const NodeLife& life : active()) {
    const auto found = joins_.find(life.node);
    if (found != joins_.end() && found->second.first == life) {
      highest = std::max(highest, found->second.second.ring_sequence);
    }
  }
  return highest;
}

}  // namespace systole::membership
