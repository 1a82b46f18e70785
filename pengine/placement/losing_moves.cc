// Resources with optional colocations are placed one at a time, each with a guess at what the later ones will
// do. So they can end up changing places for a result that is worse by their own scores.
#include <map>

#include "pengine/placement/board.h"
#include "pengine/placement/tree.h"

namespace systole::pengine::engine {
namespace placing {
namespace {

bool is_optional(const Colocation& colocation) { return std::abs(colocation.score) < kInfinity; }

// For each top-level resource, one that stands for all that colocations tie it to.
Table<ResourceId, ResourceId> circles_of(const Configuration& config) {
  Table<ResourceId, ResourceId> leader;
  for (const ResourceId id : config.resources.ids()) leader.add(config[id].top);
  const auto find = [&](ResourceId id) {
    while (leader[id] != id) id = leader[id] = leader[leader[id]];
    return id;
  };
  for (const Colocation& colocation : config.colocations) {
    const ResourceId one = find(colocation.dependent);
    leader[one] = find(colocation.primary);
  }
  for (const ResourceId id : leader.ids()) leader[id] = find(id);
  return leader;
}

// What the placement changes for the resources of one circle.
struct Balance {
  std::vector<Correction> stays;  // One for each primitive that runs.
  std::int64_t gain = 0;
  bool has_optional = false, moves = false;
  bool may_stay = true;  // All are healthy, are allowed where they are, and keep their roles.
};

class Auditor {
 public:
  Auditor(const Cluster& cluster, const Placement& placement)
      : cluster_(cluster), config_(cluster.config), placement_(placement), board_(cluster, options_) {}

  void add(ResourceId id, Balance& balance) const {
    const ResourceState& state = cluster_.observed[id];
    const NodeId from = home_of(cluster_, id), to = placement_[id].node;
    if (!from && !to) return;
    const bool in_clone = has_instances(config_[config_[id].top]);
    if (!from || !to || state.failed || state.active.size() > 1 || state.role != placement_[id].role ||
        !board_.usable(from) || board_.sheet(id)[from] < 0 || (in_clone && from != to)) {
      balance.may_stay = false;
      return;
    }
    balance.gain += board_.sheet(id)[to] - board_.sheet(id)[from];
    balance.moves |= from != to;
    if (!in_clone)
      balance.stays.push_back({id, {.kind = Term::Kind::kNoGain, .node = from, .score = kInfinity}});
  }

  void add(const Colocation& colocation, Balance& balance) const {
    balance.has_optional |= is_optional(colocation);
    const int before = meetings(colocation, [&](ResourceId id) { return home_of(cluster_, id); });
    const int after = meetings(colocation, [&](ResourceId id) { return placement_[id].node; });
    if (before != after && !is_optional(colocation)) balance.may_stay = false;
    balance.gain += std::int64_t{colocation.score} * (after - before);
  }

 private:
  // The primitives whose nodes count for a colocation.
  std::vector<ResourceId> heads(ResourceId resource, Role role) const {
    std::vector<ResourceId> ids = config_.primitives(resource);
    std::erase_if(ids, [&](ResourceId id) {
      return (id != resource && follows_in_group(config_, id)) ||
             (role != Role::kUnknown && config_.promotable(id) && placement_[id].role != role);
    });
    return ids;
  }

  template <class Where>
  int meetings(const Colocation& colocation, const Where& where) const {
    const std::vector<ResourceId> primaries = heads(colocation.primary, colocation.primary_role);
    return static_cast<int>(std::ranges::count_if(
        heads(colocation.dependent, colocation.dependent_role), [&](ResourceId dependent) {
          return std::ranges::any_of(primaries, [&](ResourceId primary) {
            return board_.same_place(where(dependent), where(primary), colocation.attribute);
          });
        }));
  }

  const Cluster& cluster_;
  const Configuration& config_;
  const Placement& placement_;
  const PlacementOptions options_;
  const Board board_;  // Before anything is placed: it has the standing scores.
};

}  // namespace
}  // namespace placing

std::vector<Correction> against_losing_moves(const Cluster& cluster, const Placement& placement) {
  const Configuration& config = cluster.config;
  const auto moves = [&](ResourceId id) {
    const NodeId node = placement[id].node;
    return node && !cluster.observed[id].active.empty() && cluster.observed[id].on(node) == nullptr;
  };
  if (std::ranges::none_of(config.colocations, placing::is_optional) ||
      std::ranges::none_of(placement.sequence, moves))
    return {};
  const placing::Auditor auditor(cluster, placement);
  const Table<ResourceId, ResourceId> circles = placing::circles_of(config);
  std::map<ResourceId, placing::Balance> balances;
  for (const ResourceId id : placement.sequence) auditor.add(id, balances[circles[id]]);
  for (const Colocation& colocation : config.colocations)
    if (placing::Balance& balance = balances[circles[colocation.primary]]; balance.may_stay && balance.moves)
      auditor.add(colocation, balance);
  std::vector<Correction> corrections;
  for (const auto& [circle, balance] : balances)
    if (balance.has_optional && balance.may_stay && balance.gain < 0)
      corrections.insert(corrections.end(), balance.stays.begin(), balance.stays.end());
  return corrections;
}

}  // namespace systole::pengine::engine
