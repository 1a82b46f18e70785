#include "pengine/analysis/vrrp/placed.h"

#include "pengine/analysis/reasons.h"
#include "pengine/analysis/vrrp/agents.h"
#include "pengine/scheduler.h"

namespace systole::pengine {

PlacedVrrpAgents::PlacedVrrpAgents(const cib::Document& document, LocalTime now) {
  const Plan plan = schedule(document, {.now = now, .reasons = true, .attributes = false});
  if (!plan.reasons) return;
  for (const VrrpAgent& agent : vrrp_agents(document)) {
    std::set<std::string>& nodes = nodes_[agent.name];
    for (const InstancePlacement& instance : plan.reasons->placements)
      if (instance.configured == agent.resource && !instance.to.empty()) nodes.insert(instance.to);
  }
}

const std::set<std::string>& PlacedVrrpAgents::nodes_of(const std::string& agent) const {
  static const std::set<std::string> kNowhere;
  const auto found = nodes_.find(agent);
  return found == nodes_.end() ? kNowhere : found->second;
}

bool PlacedVrrpAgents::is_idle(const std::string& tracker, const std::string& notifier,
                               const std::string& node) const {
  return nodes_.contains(tracker) && !nodes_of(tracker).contains(node) && nodes_of(notifier).contains(node);
}

}  // namespace systole::pengine
