#include "pengine/verify/timeline.h"

#include "pengine/verify/wording.h"

namespace systole::pengine::engine::verifier {
namespace {

bool changes_role(Task task) {
  return task == Task::kStart || task == Task::kStop || task == Task::kPromote || task == Task::kDemote ||
         task == Task::kMigrateTo || task == Task::kMigrateFrom;
}

}  // namespace

ResourceId resource_of(const Configuration& config, const Action& action) {
  // The key of an anonymous instance has the name from its history; the internal key has its own.
  std::string_view id = action.resource;
  if (!action.long_id.empty()) {
    id = action.internal_key.empty() ? action.key : action.internal_key;
    id = id.substr(0, id.find('_', id.rfind(':')));
  }
  const auto found = config.resource_ids.find(id);
  if (found == config.resource_ids.end() || !config[found->second].is_primitive()) return {};
  return found->second;
}

Timeline::Timeline(const Cluster& cluster, const Graph& judged)
    : config(cluster.config),
      observed(cluster.observed),
      graph(judged),
      ancestry_(judged),
      deeds_(config.resources.size()),
      fencings_(config.nodes.size()) {
  for (std::size_t i = 0; i < graph.actions.size(); ++i) {
    const Action& action = graph.actions[i];
    const std::string_view operation = action.task;
    if (action.kind == Action::Kind::kCluster && operation == "stonith" && !action.key.ends_with("-on")) {
      if (const NodeId node = config.find_node(action.node)) fencings_[node] = ActionId(i);
    }
    // Most actions of a large graph are probes.
    if (action.kind != Action::Kind::kResource || operation == "monitor") continue;
    const Task task = task_from(operation);
    if (!changes_role(task)) continue;
    const ResourceId id = resource_of(config, action);
    const NodeId node = config.find_node(action.node);
    if (id && node) deeds_[id].push_back({ActionId(i), task, node});
  }
}

ActionId Timeline::find(ResourceId id, Task task, NodeId node) const {
  for (const Deed& deed : deeds_[id])
    if (deed.task == task && deed.node == node) return deed.action;
  return {};
}

bool Timeline::migrates(ResourceId id) const {
  return std::ranges::count(deeds_[id], Task::kMigrateFrom, &Deed::task) > 0;
}

bool Timeline::counts(ResourceId id, NodeId node) const {
  // A guest is gone with its container.
  if (const ResourceId container = config[node].container) return !observed[container].active.empty();
  const bool lost = !observed[node].online && (observed[node].unclean || fencings_[node]);
  return !lost || config.settings(id).needs >= Requires::kFencing;
}

bool Timeline::is_held(ResourceId id, NodeId node, Level level) const {
  const Activity* at = observed[id].on(node);
  if (at == nullptr || !counts(id, node)) return false;
  if (level == Level::kActive || at->role == Role::kPromoted) return true;
  return at->failure && observed.failures[at->failure].operation == "demote";
}

bool Timeline::is_reset(NodeId node) const {
  const ResourceId container = config[node].container;
  if (!container || migrates(container)) return static_cast<bool>(fencings_[node]);
  return std::ranges::any_of(observed[container].active, [&](const Activity& at) {
    return fencings_[at.node] || find(container, Task::kStop, at.node);
  });
}

void Timeline::add_tenures(ResourceId id, Level level, std::vector<Tenure>& out) const {
  for (const Activity& at : observed[id].active)
    if (is_held(id, at.node, level)) out.push_back({id, at.node, level, {}, {}});
  for (const Deed& deed : deeds_[id]) {
    if (deed.task == Task::kMigrateFrom && level == Level::kActive) add_arrival(id, deed, out);
    if (deed.task != (level == Level::kActive ? Task::kStart : Task::kPromote)) continue;
    // To ask again for what is under way begins nothing.
    const bool repeats = is_held(id, deed.node, level) && !find(id, Task::kStop, deed.node) &&
                         !find(id, opposite(deed.task), deed.node) && !is_reset(deed.node);
    if (!repeats) out.push_back({id, deed.node, level, deed.action, {}});
  }
}

// Some agents bring the resource up on the target with the first half already.
void Timeline::add_arrival(ResourceId id, const Deed& arrival, std::vector<Tenure>& out) const {
  if (is_held(id, arrival.node, Level::kActive)) return;
  const auto departure = std::ranges::find(deeds_[id], Task::kMigrateTo, &Deed::task);
  if (departure == deeds_[id].end())
    out.push_back({id, arrival.node, Level::kActive, arrival.action, {}});
  else
    out.push_back({id, arrival.node, Level::kActive, departure->action, departure->node});
}

bool Timeline::is_done_before(ActionId first, ActionId action) {
  return first && (!action || ancestry_.precedes(first, action));
}

bool Timeline::is_fenced_before(NodeId node, ActionId action) {
  return fencings_[node] && (!action || ancestry_.followers(fencings_[node])[action]);
}

bool Timeline::ends_before(const Tenure& tenure, ActionId action) {
  if (tenure.begin) return false;
  if (tenure.level == Level::kPromoted &&
      is_done_before(find(tenure.resource, Task::kDemote, tenure.node), action))
    return true;
  // What is in a guest also ends with the container, wherever that may be. Containers can be nested, and a
  // faulty configuration can nest one in itself.
  std::vector<std::pair<ResourceId, NodeId>> open{{tenure.resource, tenure.node}};
  NodeSet entered;
  while (!open.empty()) {
    const auto [id, node] = open.back();
    open.pop_back();
    if (is_fenced_before(node, action) || is_done_before(find(id, Task::kStop, node), action)) continue;
    const ResourceId container = config[node].container;
    if (!container || migrates(container) || entered.contains(node)) return false;
    entered.insert(node);
    for (const Activity& at : observed[container].active)
      if (counts(tenure.resource, at.node)) open.emplace_back(container, at.node);
  }
  return true;
}

Offence Timeline::offence(Violation::Kind kind, ActionId action, const Tenure& other,
                          std::string harm) const {
  const Action& offending = graph.actions[action.index()];
  const ResourceId id = resource_of(config, offending);
  Offence out{action, {}, std::move(harm)};
  out.violation.kind = kind;
  out.violation.task = offending.task;
  out.violation.resource = id ? config[id].id : offending.resource;
  out.violation.node = offending.node;
  if (other.resource) out.violation.other_resource = config[other.resource].id;
  if (other.node) out.violation.other_node = config[other.node].name;
  out.violation.text = sentence(out.violation, out.harm);
  return out;
}

}  // namespace systole::pengine::engine::verifier
