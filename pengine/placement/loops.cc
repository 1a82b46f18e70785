#include "pengine/placement/loops.h"

#include "pengine/placement/board.h"
#include "pengine/placement/corrections.h"
#include "pengine/placement/tree.h"

namespace systole::pengine::engine {
namespace placing {

void close_loops(const Cluster& cluster, const Links& links, Placement& placement) {
  const Configuration& config = cluster.config;
  for (const ResourceId id : placement.sequence) {
    if (!placement[id].node || !cluster.observed[id].active.empty()) continue;
    for (const Link* link : links.primaries(id)) {
      const bool whole = config[link->primary].is_primitive() || config.arrangement(link->primary).colocated;
      if (!link->binds() || !whole || link->dependent_role != Role::kUnknown ||
          link->primary_role != Role::kUnknown)
        continue;
      each_primitive(config, link->primary, [&](ResourceId primary) {
        if (placement[primary].node) return;
        Assignment& assignment = placement.resources[id];
        assignment.node = {};
        assignment.role = Role::kStopped;
        assignment.obstacle = Obstacle::kPrimary;
        assignment.blocker = placement[primary].blocker ? placement[primary].blocker : primary;
      });
    }
  }
}

}  // namespace placing

std::vector<Correction> against_broken_colocations(const Cluster& cluster, const Placement& placement) {
  const Configuration& config = cluster.config;
  const auto is_plain = [&](ResourceId id) {
    return config[id].is_primitive() && !placing::has_instances(config[config[id].top]) && placement[id].node;
  };
  const auto stays = [&](ResourceId id) { return cluster.observed[id].on(placement[id].node) != nullptr; };
  std::vector<Correction> corrections;
  const PlacementOptions options;
  std::optional<placing::Board> standing;
  for (const Colocation& colocation : config.colocations) {
    const ResourceId dependent = placing::head_of(config, colocation.dependent);
    const ResourceId primary = placing::head_of(config, colocation.primary);
    if (std::abs(colocation.score) < kInfinity || !colocation.attribute.empty() || !is_plain(dependent) ||
        !is_plain(primary) || config[dependent].top == config[primary].top)
      continue;
    NodeId there = placement[primary].node;
    const auto allows = [&](NodeId node) { return (node == there) == (colocation.score > 0); };
    if (allows(placement[dependent].node) || !cluster.observed[dependent].managed ||
        (stays(dependent) && stays(primary)))
      continue;
    // The primary was placed against the dependent's guess, which is no reason for it to move.
    if (!standing) standing.emplace(cluster, options);
    if (const NodeId home = placing::home_of(cluster, primary); home && standing->usable(home) &&
                                                                standing->sheet(primary)[home] >= 0 &&
                                                                standing->sheet(dependent)[home] > -kInfinity)
      there = home;
    corrections.push_back({primary, {Term::Kind::kDependent, there, kInfinity, colocation.id, dependent}});
    for (const NodeId node : config.nodes.ids())
      if (!allows(node))
        corrections.push_back({dependent, {Term::Kind::kPrimary, node, -kInfinity, colocation.id, primary}});
  }
  return corrections;
}

}  // namespace systole::pengine::engine
