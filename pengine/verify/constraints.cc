// The second check: orders, colocations, and what the cluster has to leave alone.
#include <fmt/format.h>

#include "pengine/verify/parties.h"

namespace systole::pengine::engine::verifier {
namespace {

// Probes, recurring operations and the upkeep of records change no resource.
bool changes_resource(const Action& action) {
  if (action.kind != Action::Kind::kResource) return false;
  const Task task = task_from(action.task);
  return action.task == "reload-agent" || (task != Task::kMonitor && task != Task::kOther);
}

void check_unmanaged(const Timeline& timeline, std::vector<Offence>& out) {
  for (std::size_t i = 0; i < timeline.graph.actions.size(); ++i) {
    const Action& action = timeline.graph.actions[i];
    if (!changes_resource(action)) continue;
    const ResourceId id = resource_of(timeline.config, action);
    const NodeId node = timeline.config.find_node(action.node);
    std::string harm;
    if (node && timeline.observed[node].maintenance)
      harm = fmt::format("{} is in maintenance", action.node);
    else if (id && !timeline.observed[id].managed)
      harm = timeline.observed[id].block == Block::kNone ? "it is not managed" : "it is blocked";
    if (!harm.empty())
      out.push_back(timeline.offence(Violation::Kind::kUnmanaged, ActionId(i), {}, std::move(harm)));
  }
}

}  // namespace

std::vector<Offence> check_constraints(const Cluster& cluster, const Graph& graph) {
  if (graph.actions.empty()) return {};
  Timeline timeline(cluster, graph);
  std::vector<Offence> offences;
  check_orders(timeline, offences);
  check_colocations(timeline, offences);
  check_unmanaged(timeline, offences);
  return offences;
}

}  // namespace systole::pengine::engine::verifier
