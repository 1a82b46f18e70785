// The lists that tell a notified agent which instances are active and which change.
#include <fmt/format.h>

#include "pengine/graph/notifications.h"
#include "pengine/graph/routes.h"

namespace systole::pengine::engine {
namespace {

// An empty list is one blank, which agents rely on.
std::string blank_separated(const std::vector<std::string_view>& words) {
  return words.empty() ? " " : fmt::format("{}", fmt::join(words, " "));
}

using InstanceList = std::vector<std::pair<std::string_view, std::string_view>>;  // Instance and node.

// Each instance once, sorted by name, and its node at the same position of the second variable.
void put_list(AttributeMap& variables, std::string_view name, InstanceList list) {
  std::ranges::sort(list);
  std::vector<std::string_view> instances, nodes;
  for (const auto& [instance, node] : list) {
    if (!instances.empty() && instances.back() == instance) continue;
    instances.push_back(instance);
    nodes.push_back(node);
  }
  variables.emplace(fmt::format("CRM_meta_notify_{}_resource", name), blank_separated(instances));
  if (name != "inactive")
    variables.emplace(fmt::format("CRM_meta_notify_{}_uname", name), blank_separated(nodes));
}

struct InstanceState {
  std::string_view node;
  Role role = Role::kStopped;
};

std::map<std::string_view, InstanceState> states_before(const Cluster& cluster, ResourceId clone,
                                                        const std::vector<RoleChange>& undone) {
  const Configuration& config = cluster.config;
  std::map<std::string_view, InstanceState> states;
  for (const ResourceId instance : config.primitives(clone)) {
    const ResourceState& state = cluster.observed[instance];
    InstanceState& entry = states[config[instance].id];
    if (!state.active.empty()) entry = {config[state.active.front().node].name, state.role};
  }
  const Role started = config.arrangement(clone).promotable ? Role::kUnpromoted : Role::kStarted;
  for (const auto& [task, role] :
       {std::pair(Task::kPromote, started), std::pair(Task::kStart, Role::kStopped),
        std::pair(Task::kStop, started), std::pair(Task::kDemote, Role::kPromoted)})
    for (const RoleChange& change : undone)
      if (change.task == task)
        states[change.instance] = {role == Role::kStopped ? std::string_view() : config[change.node].name,
                                   role};
  return states;
}

void put_states(const std::map<std::string_view, InstanceState>& states, AttributeMap& variables) {
  InstanceList active, inactive, promoted, unpromoted;
  for (const auto& [id, state] : states) {
    (state.node.empty() ? inactive : active).emplace_back(id, state.node);
    if (state.role == Role::kPromoted) promoted.emplace_back(id, state.node);
    if (state.role == Role::kUnpromoted) unpromoted.emplace_back(id, state.node);
  }
  put_list(variables, "active", active);
  put_list(variables, "inactive", inactive);
  for (const char* name : {"promoted", "master"}) put_list(variables, name, promoted);
  for (const char* name : {"unpromoted", "slave"}) put_list(variables, name, unpromoted);
}

// The nodes that the clone is meant for, whatever their scores: in an opt-in cluster, those that are named.
NodeSet open_nodes(const Configuration& config, ResourceId clone) {
  NodeSet open;
  for (const Location& location : config.locations)
    if (location.resource == clone || location.resource == config[clone].top)
      for (const NodeScore& entry : location.scores)
        if (!config[entry.node].bundle) open.insert(entry.node);
  for (const NodeId node : config.nodes.ids()) {
    const ResourceId bundle = config[node].bundle;
    if (bundle ? bundle == config[clone].top : config.policy.symmetric) open.insert(node);
  }
  return open;
}

void put_nodes(const Stages& stages, ResourceId clone, AttributeMap& variables) {
  const Configuration& config = stages.cluster.config;
  std::vector<NodeId> nodes;
  for (const NodeId node : config.nodes.ids()) nodes.push_back(node);
  std::ranges::stable_sort(
      nodes, [&](NodeId a, NodeId b) { return compare_numeric(config[a].name, config[b].name) < 0; });
  const NodeSet open = open_nodes(config, clone);
  std::vector<std::string_view> all, available, hosts;
  for (const NodeId node : nodes) {
    all.push_back(config[node].name);
    if (open.contains(node)) available.push_back(config[node].name);
    const NodeId host = container_host(stages, node, true);
    hosts.push_back(config[host ? host : node].name);
  }
  variables.emplace("CRM_meta_notify_all_uname", blank_separated(all));
  variables.emplace("CRM_meta_notify_available_uname", blank_separated(available));
  const auto uses_host = [&](ResourceId instance) { return config.settings(instance).attributes_of_host; };
  if (std::ranges::any_of(config.primitives(clone), uses_host))
    variables.emplace("CRM_meta_notify_all_hosts", blank_separated(hosts));
}

}  // namespace

AttributeMap notify_variables(const Stages& stages, ResourceId clone, const std::vector<RoleChange>& changes,
                              const std::vector<RoleChange>& undone) {
  const Configuration& config = stages.cluster.config;
  AttributeMap variables;
  put_states(states_before(stages.cluster, clone, undone), variables);
  put_nodes(stages, clone, variables);
  for (const Task task : {Task::kDemote, Task::kStop, Task::kStart, Task::kPromote}) {
    InstanceList list;
    for (const RoleChange& change : changes)
      if (change.task == task) list.emplace_back(change.instance, config[change.node].name);
    put_list(variables, task_name(task), std::move(list));
  }
  return variables;
}

}  // namespace systole::pengine::engine
