#include "cli/crm/takeover/primaries.h"

#include <algorithm>
#include <set>
#include <string>

#include "base/local_time.h"
#include "cli/crm/takeover/conversion.h"
#include "pengine/observed/observed.h"

namespace systole::crm::takeover {
namespace {

namespace engine = pengine::engine;

// Above the replicas' scores, as far as their probes have set any.
int leading_score(const engine::Cluster& cluster, engine::ResourceId primitive) {
  constexpr int kUsualScore = 100;
  int score = kUsualScore;
  for (const engine::NodeId node : cluster.config.nodes.ids())
    score = std::max(
        score, pengine::add_scores(engine::promotion_attribute(cluster, primitive, node).value_or(0), 1));
  return score;
}

int count_primaries(const engine::Cluster& cluster, engine::ResourceId clone) {
  const auto is_promoted = [&](engine::ResourceId id) {
    return cluster.observed[id].role == engine::Role::kPromoted;
  };
  return static_cast<int>(
      std::ranges::count_if(cluster.config[clone].children, [&](engine::ResourceId instance) {
        return std::ranges::any_of(cluster.config.primitives(instance), is_promoted);
      }));
}

}  // namespace

std::vector<cli::AttributeValue> scores_for_primaries(const cib::Document& probed, WallTime now) {
  std::set<std::string> disturbed;
  for (const pengine::Decision& decision : plan_after_maintenance(probed, now).decisions)
    disturbed.insert(decision.resource);
  const engine::Cluster cluster = engine::read_cluster(probed, local_time(now));
  const engine::Configuration& config = cluster.config;
  std::vector<cli::AttributeValue> scores;
  for (const engine::ResourceId id : config.resources.ids()) {
    const engine::ResourceState& state = cluster.observed[id];
    if (state.role != engine::Role::kPromoted || state.failed || state.active.size() != 1 ||
        !config.promotable(id) || !disturbed.contains(config[id].id))
      continue;
    const engine::NodeId node = state.active.front().node;
    const engine::ResourceId clone = config[id].clone;
    if (engine::promotion_attribute(cluster, id, node) ||
        count_primaries(cluster, clone) > config.arrangement(clone).promoted_max)
      continue;
    scores.push_back({config[node].name,
                      "master-" + (config.anonymous(id) ? config.definition(id).id : config[id].id),
                      std::to_string(leading_score(cluster, id))});
  }
  return scores;
}

}  // namespace systole::crm::takeover
