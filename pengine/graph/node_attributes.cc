// The attributes of what the controller does with a node: fencing, unfencing and shutdown.
#include <fmt/format.h>

#include "pengine/graph/attributes.h"

namespace systole::pengine::engine {
namespace {

// The sum of the priorities of what is active on each node. A cluster node also counts what runs on the
// remote nodes that it connects.
Table<NodeId, std::int64_t> node_priorities(const Cluster& cluster) {
  Table<NodeId, std::int64_t> sums(cluster.config.nodes.size());
  for (const ResourceId resource : cluster.config.resources.ids()) {
    const int priority = cluster.config.settings(resource).priority;
    if (priority == 0) continue;
    for (const Activity& activity : cluster.observed[resource].active) {
      const int worth = priority + (activity.role == Role::kPromoted ? 1 : 0);
      sums[activity.node] += worth;
      if (const ResourceId connection = cluster.config[activity.node].connection)
        for (const Activity& host : cluster.observed[connection].active) sums[host.node] += worth;
    }
  }
  return sums;
}

// Without a majority, the lost node that matters most gets a head start in the race to fence.
Milliseconds head_start(const Cluster& cluster, NodeId target) {
  if (cluster.config[target].kind != Node::Kind::kCluster || cluster.observed[target].online) return {};
  const Table<NodeId, std::int64_t> sums = node_priorities(cluster);
  int members = 0, online = 0;
  bool above_another = false;
  for (const NodeId node : cluster.config.nodes.ids()) {
    if (cluster.config[node].kind != Node::Kind::kCluster) continue;
    if (sums[node] > sums[target]) return {};
    above_another = above_another || sums[node] < sums[target];
    ++members;
    if (cluster.observed[node].online) ++online;
  }
  return above_another && online * 2 <= members ? cluster.config.policy.fencing.priority_delay
                                                : Milliseconds(0);
}

// The controller records them with the node, so that a change of a device is noticed.
void add_device_digests(const Configuration& config, NodeId node, AttributeMap& out) {
  std::string all, secure;
  for (const ResourceId device : config.resources.ids()) {
    const Definition& definition = config.definition(device);
    if (!config[device].is_primitive() || !definition.unfences) continue;
    const DeviceDigests digests = device_digests(config, device, node);
    all += fmt::format("{}:{}:{},", config[device].id, definition.agent.type, digests.all);
    secure += fmt::format("{}:{}:{},", config[device].id, definition.agent.type, digests.secure);
  }
  out["CRM_meta_digests_all"] = std::move(all);
  out["CRM_meta_digests_secure"] = std::move(secure);
}

}  // namespace

AttributeMap node_attributes(const Cluster& cluster, const Step& step) {
  const Configuration& config = cluster.config;
  AttributeMap out{{"CRM_meta_on_node", config[step.node].name},
                   {"CRM_meta_on_node_uuid", config[step.node].id}};
  if (step.verb == Verb::kShutdown) {
    out["CRM_meta_op_no_wait"] = "true";
    return out;
  }
  out["CRM_meta_stonith_action"] = step.name;
  if (config.policy.fencing.unfencing && config[step.node].kind != Node::Kind::kGuest)
    add_device_digests(config, step.node, out);
  if (step.verb == Verb::kFence && config[step.node].kind != Node::Kind::kGuest &&
      config.policy.fencing.priority_delay > Milliseconds(0))
    out["CRM_meta_priority_fencing_delay"] =
        std::to_string(std::chrono::duration_cast<Seconds>(head_start(cluster, step.node)).count());
  return out;
}

// The lost node plans with the same priorities. In its plan a member that outranks all others is the lost
// one.
Milliseconds rival_delay(const Cluster& cluster, const Step& step) {
  const Milliseconds delay = cluster.config.policy.fencing.priority_delay;
  if (step.verb != Verb::kFence || delay <= Milliseconds(0) || cluster.observed[step.node].online) return {};
  const Table<NodeId, std::int64_t> sums = node_priorities(cluster);
  for (const NodeId node : cluster.config.nodes.ids()) {
    const bool member = cluster.config[node].kind == Node::Kind::kCluster && cluster.observed[node].online;
    if (member && sums[node] > sums[step.node]) return std::chrono::floor<Seconds>(delay);
  }
  return {};
}

}  // namespace systole::pengine::engine
