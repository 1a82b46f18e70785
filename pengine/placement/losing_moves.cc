// Colocated resources are placed one at a time, each with a guess at what the later ones will do. So they can
// end up changing places for a result that is worse by their own scores.
#include <map>
#include <set>

#include "pengine/placement/board.h"
#include "pengine/placement/corrections.h"
#include "pengine/placement/promotion.h"
#include "pengine/placement/tree.h"

namespace systole::pengine::engine {
namespace placing {
namespace {

bool is_optional(const Colocation& colocation) { return std::abs(colocation.score) < kInfinity; }

// The nodes that count for one end of a colocation: one for each copy that is placed in the role.
std::vector<NodeId> places(const Configuration& config, const Placement& placement, ResourceId resource,
                           Role role) {
  std::vector<NodeId> nodes;
  each_primitive(config, resource, [&](ResourceId id) {
    if (!placement[id].node || (id != resource && follows_in_group(config, id))) return;
    if (role == Role::kUnknown || !config.promotable(id) || placement[id].role == role)
      nodes.push_back(placement[id].node);
  });
  return nodes;
}

// How many copies of the dependent are with the primary.
std::int64_t meetings(const Configuration& config, const Placement& placement, const Colocation& colocation) {
  const std::vector<NodeId> primaries =
      places(config, placement, colocation.primary, colocation.primary_role);
  return std::ranges::count_if(
      places(config, placement, colocation.dependent, colocation.dependent_role), [&](NodeId node) {
        return std::ranges::any_of(
            primaries, [&](NodeId other) { return same_place(config, node, other, colocation.attribute); });
      });
}

// The circles in which a guess may have gone wrong: an optional colocation is not met, or takes part in a
// switchover; a dependent is placed nowhere; or an instance moves that has dependents.
std::set<ResourceId> doubtful_circles(const Configuration& config, const Placement& placement,
                                      const Table<ResourceId, ResourceId>& circles,
                                      const std::vector<Correction>& moves) {
  std::set<ResourceId> switching, moving_clones, doubtful;
  for (const Correction& move : moves)
    if (const ResourceId clone = config[move.resource].clone)
      move.promotion ? switching.insert(circles[clone]) : moving_clones.insert(clone);
  const auto has_no_node = [&](ResourceId id) {
    return !config[id].clone &&
           (placement[id].obstacle == Obstacle::kNoNode || placement[id].obstacle == Obstacle::kPrimary);
  };
  for (const Colocation& colocation : config.colocations) {
    const ResourceId circle = circles[colocation.primary];
    const bool unmet =
        is_optional(colocation) && (switching.contains(circle) ||
                                    (meetings(config, placement, colocation) > 0) != (colocation.score > 0));
    if (unmet || moving_clones.contains(config[colocation.primary].top) ||
        any_primitive(config, colocation.dependent, has_no_node))
      doubtful.insert(circle);
  }
  return doubtful;
}

// For each circle, the sum of the standing scores, promotion scores and optional colocations that are met.
std::map<ResourceId, std::int64_t> satisfaction(const Board& standing, const Placement& placement,
                                                const Table<ResourceId, ResourceId>& circles) {
  const Configuration& config = standing.config();
  std::map<ResourceId, std::int64_t> sums;
  for (const ResourceId id : placement.sequence) {
    const NodeId node = placement[id].node;
    if (!node) continue;
    std::int64_t& total = sums[circles[id]];
    total += standing.sheet(id)[node];
    // A promotion score draws the instance to the node, whether it is promoted there or not.
    if (config.promotable(id))
      total += std::max(0, promotion_attribute(standing.cluster(), id, node).value_or(0));
    if (placement[id].role == Role::kPromoted) total += own_merit(standing, id, node);
  }
  for (const Colocation& colocation : config.colocations)
    if (is_optional(colocation))
      sums[circles[colocation.primary]] += colocation.score * meetings(config, placement, colocation);
  return sums;
}

}  // namespace
}  // namespace placing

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

std::vector<Correction> against_moves(const Cluster& cluster, const Placement& placement) {
  const Configuration& config = cluster.config;
  std::vector<Correction> corrections;
  for (const ResourceId id : placement.sequence) {
    const ResourceState& state = cluster.observed[id];
    const Assignment& wanted = placement[id];
    if (!wanted.node || state.failed || state.active.size() != 1 || config[id].replica >= 0) continue;
    const Term stay{.kind = Term::Kind::kNoGain, .node = state.active.front().node, .score = kInfinity};
    if ((!config[id].clone || config.anonymous(id)) && wanted.node != stay.node &&
        placement.usable.contains(stay.node))
      corrections.push_back({id, stay});
    if (state.role == Role::kPromoted && wanted.role == Role::kUnpromoted && wanted.promotion_score >= 0)
      corrections.push_back({id, stay, true});
  }
  if (corrections.empty()) return {};
  const Table<ResourceId, ResourceId> circles = circles_of(config);
  const std::set<ResourceId> doubtful = placing::doubtful_circles(config, placement, circles, corrections);
  std::erase_if(corrections,
                [&](const Correction& each) { return !doubtful.contains(circles[each.resource]); });
  return corrections;
}

std::vector<std::vector<Correction>> against_losses_in_loops(const Cluster& cluster,
                                                             const Placement& placement) {
  if (placement.proposals.empty()) return {};
  const Configuration& config = cluster.config;
  const Table<ResourceId, ResourceId> circles = circles_of(config);
  std::set<ResourceId> loops, losing;
  for (const Correction& proposal : placement.proposals) loops.insert(circles[proposal.resource]);
  Table<DefinitionId, Role> reached(config.definitions.size(), Role::kStopped);
  for (const ResourceId id : placement.sequence)
    reached[config[id].definition] = std::max(reached[config[id].definition], placement[id].role);
  std::vector<Correction> corrections;
  for (const ResourceId id : placement.sequence) {
    const ResourceState& state = cluster.observed[id];
    if (!loops.contains(circles[id]) || state.failed || state.active.size() != 1) continue;
    const Term stay{.kind = Term::Kind::kNoGain, .node = state.active.front().node, .score = kInfinity};
    if (!placement.usable.contains(stay.node)) continue;
    const Role role = reached[config[id].definition];
    const bool promoted = state.role == Role::kPromoted;
    if (role == Role::kStopped || (promoted && role != Role::kPromoted)) losing.insert(circles[id]);
    corrections.push_back({id, stay});
    if (!config.promotable(id)) continue;
    corrections.push_back({id, {stay.kind, stay.node, promoted ? kInfinity : -kInfinity}, true});
  }
  std::erase_if(corrections,
                [&](const Correction& each) { return !losing.contains(circles[each.resource]); });
  if (corrections.empty()) return {};
  std::vector<Correction> lenient = corrections;
  if (std::erase_if(lenient, [](const Correction& each) { return each.term.score < 0; }) == 0)
    return {lenient};
  return {lenient, corrections};
}

std::vector<Correction> worth_staying(const Cluster& cluster, const Placement& moving,
                                      const Placement& staying, std::vector<Correction> corrections) {
  const PlacementOptions options;
  const placing::Board standing(cluster, options);
  const Table<ResourceId, ResourceId> circles = circles_of(cluster.config);
  auto moved = placing::satisfaction(standing, moving, circles),
       stayed = placing::satisfaction(standing, staying, circles);
  // A tie is no reason for a switchover.
  for (const Correction& correction : corrections)
    if (const ResourceId circle = circles[correction.resource];
        correction.promotion && stayed[circle] == moved[circle])
      ++stayed[circle];
  std::erase_if(corrections, [&](const Correction& each) {
    return stayed[circles[each.resource]] <= moved[circles[each.resource]];
  });
  return corrections;
}

}  // namespace systole::pengine::engine
