#include "pengine/turns.h"

#include "pengine/engine.h"
#include "pengine/scope.h"

namespace systole::pengine::engine {

void Turns::begin(const Resource* r) {
  if (c_.scope) count_left_out(r);
  if (!c_.keep_turns || !r) return;
  c_.turns.emplace_back();
  before_.clear();
  for (const auto& node : c_.node_store) before_.push_back(node.assigned_count);
}

void Turns::end() {
  if (!c_.keep_turns) return;
  Turn& turn = c_.turns.back();
  for (const auto& node : c_.node_store)
    if (const int more = node.assigned_count - before_[static_cast<std::size_t>(node.slot)]; more != 0)
      turn.counts.emplace_back(node.slot, more);
  if (!turn.ties.empty()) turn.before = before_;
}

// Those before r; null: all.
void Turns::count_left_out(const Resource* r) {
  const Scope& scope = *c_.scope;
  std::size_t until = scope.turns->size();
  if (r)
    if (const auto at = scope.parts->rank_of.find(r->id); at != scope.parts->rank_of.end())
      until = static_cast<std::size_t>(at->second);
  for (; rank_ < until; ++rank_) {
    const int part = scope.parts->part_of_rank[rank_];
    if (!scope.looked_at[static_cast<std::size_t>(part)]) repeat((*scope.turns)[rank_], part);
  }
}

// Who would be chosen now; -1: the same as then.
int Turns::winner(const Turn& turn, const Tie& tie) const {
  const auto change = [&](int slot) {
    const auto i = static_cast<std::size_t>(slot);
    return c_.node_store[i].assigned_count - turn.before[i];
  };
  int least = 0, found = -1;
  for (const auto& [slot, lead] : tie.others) {
    const int now = lead + change(slot) - change(tie.chosen);
    if (now >= least) continue;
    least = now;
    found = slot;
  }
  return found;
}

// Adds what it added then. Where it would go to another node now, that counts, so that what comes after it is
// not taken for overturned too: one that goes elsewhere mostly makes up for another.
void Turns::repeat(const Turn& turn, int part) {
  int from = -1, to = -1;
  for (const Tie& tie : turn.ties)
    if (to < 0 && (to = winner(turn, tie)) >= 0) from = tie.chosen;
  if (to >= 0) c_.scope->overturned->push_back(part);
  for (const auto& [slot, count] : turn.counts)
    c_.node_store[static_cast<std::size_t>(slot == from ? to : slot)].assigned_count += count;
}

void note_tie(Cluster& c, const std::vector<Place>& nodes, const Node* active) {
  if (!c.keep_turns || c.turns.empty()) return;
  const Node* chosen = nodes.front().node;
  Tie tie{chosen->slot, {}};
  for (std::size_t i = 1; i < nodes.size() && nodes[i].score == nodes.front().score; ++i) {
    const Node* other = nodes[i].node;
    if (!node_available(nodes[i], true, false)) continue;
    // With as many on both, it is the node where the resource is, or else the name that decides.
    const bool wins = chosen == active || (other != active && chosen->name < other->name);
    tie.others.emplace_back(other->slot, other->assigned_count - chosen->assigned_count - (wins ? 0 : 1));
  }
  c.turns.back().ties.push_back(std::move(tie));
}

}  // namespace systole::pengine::engine
