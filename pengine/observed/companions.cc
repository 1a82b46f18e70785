#include "pengine/observed/companions.h"

#include <algorithm>
#include <set>

#include "pengine/observed/attribution.h"
#include "pengine/observed/consequences.h"

namespace systole::pengine::engine {

std::vector<ResourceId> companions_of(const Configuration& config, const StopFailureRecord& record) {
  const ResourceId failed = configured_owner(config, record.failure.resource);
  if (!failed) return {};
  std::set<ResourceId> tops{config[failed].top};
  for (std::size_t before = 0; before != tops.size();) {
    before = tops.size();
    for (const Colocation& tie : config.colocations) {
      const ResourceId dependent = config[tie.dependent].top, primary = config[tie.primary].top;
      if (tie.score >= kInfinity && (tops.contains(dependent) || tops.contains(primary)))
        tops.insert({dependent, primary});
    }
  }
  std::vector<ResourceId> companions;
  for (const ResourceId top : tops)
    for (const ResourceId id : config.primitives(top))
      if (!config.anonymous(id) || id == config.find_resource(config.definition(id).id))
        companions.push_back(id);
  return companions;
}

std::vector<ResourceId> held_for_probes(const Configuration& config, const Observed& observed,
                                        const StopFailureRecord& record) {
  const NodeId node = config.find_node(record.failure.node);
  if (!node || !config.policy.probes || config[node].kind != Node::Kind::kCluster || !observed[node].online)
    return {};
  std::vector<ResourceId> held = companions_of(config, record);
  const auto unsought = never_sought(config, node);
  const auto is_unprobed = [&](ResourceId id) {
    const bool in_bundle = config[id].clone && config[config[id].top].kind == Resource::Kind::kBundle;
    return !in_bundle && !config[id].removed && !config[id].container && !unsought[id.index()] &&
           !observed[id].known.contains(node);
  };
  if (std::ranges::none_of(held, is_unprobed)) return {};
  const auto is_there = [&](ResourceId id) {
    return std::ranges::any_of(config.primitives(config[id].top),
                               [&](ResourceId part) { return observed[part].on(node) != nullptr; });
  };
  // A ban must drive nothing away that is there already, as that of a clone beneath it would.
  const bool in_use = std::ranges::any_of(held, is_there);
  std::erase_if(held, [&](ResourceId id) {
    return config.anonymous(id) ? in_use : observed[id].active.empty() || is_there(id);
  });
  return held;
}

}  // namespace systole::pengine::engine
