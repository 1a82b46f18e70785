#include "pengine/replan/turns.h"

namespace systole::pengine::engine {

Turns::Turns(const Configuration& config, const Parts& parts) {
  for (const ResourceId root : config.roots) {
    if (config[root].removed) continue;  // They come last, and are in every plan.
    rank_.emplace(config[root].id, turns_.size());
    turns_.push_back({parts.find(config[root].id).value_or(0), {}});
  }
}

std::size_t Turns::rank(std::string_view root) const {
  const auto found = rank_.find(root);
  return found == rank_.end() ? count() : found->second;
}

void Turns::remember(const Configuration& config, const Placement& placement) {
  std::size_t at = 0;
  auto tie = placement.ties.begin();
  for (std::size_t turn = 0; turn < config.roots.size(); ++turn) {
    std::vector<Pick> picks;
    for (; at < placement.turn_ends[turn]; ++at) {
      const ResourceId id = placement.sequence[at];
      if (tie != placement.ties.end() && tie->resource == id) {
        picks.push_back({tie->chosen, tie->rivals});
        ++tie;
      } else if (placement[id].node) {
        picks.push_back({placement[id].node, {}});
      }
    }
    if (const std::size_t place = rank(config[config.roots[turn]].id); place < count())
      turns_[place].picks = std::move(picks);
  }
}

void Turns::Replay::advance(std::string_view root, Table<NodeId, int>& load) {
  for (const std::size_t end = turns_.rank(root); next_ < end; ++next_) {
    const Turn& turn = turns_.turns_[next_];
    if (selected_[turn.part]) continue;
    for (const Pick& pick : turn.picks) {
      const NodeId now = pick.rivals.empty() ? pick.node
                                             : *std::ranges::min_element(
                                                   pick.rivals, {}, [&](NodeId node) { return load[node]; });
      if (now != pick.node) overturned_.push_back(turn.part);
      // Its new choice counts: one that goes elsewhere mostly makes up for another, and the rest then stays.
      ++load[now];
    }
  }
}

}  // namespace systole::pengine::engine
