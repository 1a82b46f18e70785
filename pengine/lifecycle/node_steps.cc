// Fencing, unfencing and shutdown of nodes.
#include <algorithm>

#include "pengine/lifecycle/parts.h"

namespace systole::pengine::engine {
namespace {

// Nothing is fenced in maintenance mode. Without quorum a partition fences only its own members.
bool may_fence(const Cluster& cluster, NodeId node) {
  const Policy& policy = cluster.config.policy;
  if (!policy.fencing.enabled || !policy.fencing.has_device || policy.maintenance) return false;
  if (policy.quorate || policy.no_quorum == NoQuorum::kIgnore) return true;
  if (cluster.config[node].kind == Node::Kind::kRemote) return policy.fencing.remote_without_quorum;
  return cluster.observed[node].online;
}

// Nothing can be stopped or probed on a remote node whose connection is lost and placed nowhere.
bool is_cut_off(const Cluster& cluster, const Placement& placement, Lifecycles& lifecycles, NodeId node) {
  const ResourceId connection = cluster.config[node].connection;
  if (!connection || placement[connection].node) return false;
  const ResourceState& state = cluster.observed[connection];
  const auto works = [&](const Activity& at) {
    return cluster.observed[at.node].online && !cluster.observed[at.node].unclean;
  };
  if (!state.managed || (!state.failed && std::ranges::any_of(state.active, works))) return false;
  const NodeState& remote = cluster.observed[node];
  // It has left in good order, with what the cluster does not manage.
  if (remote.keeps_history && remote.was_fenced)
    return std::ranges::any_of(remote.active, [&](ResourceId id) { return cluster.observed[id].managed; });
  if (!remote.active.empty()) return true;
  // It was connected, and a refresh has erased what ran there.
  if (remote.keeps_history && has_unknown_resources(cluster, placement, lifecycles, node)) return true;
  if (remote.was_fenced) return false;
  // It has been connected at some time, and all members have restarted since. It may have run on.
  if (state.active.empty())
    return cluster.config[node].listed && cluster.config.policy.fencing.at_startup &&
           !state.fail_counts.empty() && has_unknown_resources(cluster, placement, lifecycles, node);
  return state.failed || has_unknown_resources(cluster, placement, lifecycles, node);
}

// A guest is fenced by the stop of its container, or with its host.
bool can_fence_guest(const Cluster& cluster, NodeId guest) {
  const ResourceId container = cluster.config[guest].container;
  return !container || std::ranges::all_of(cluster.observed[container].active, [&](const Activity& at) {
    const NodeState& host = cluster.observed[at.node];
    return host.online && !host.unclean ? cluster.observed[container].managed : may_fence(cluster, at.node);
  });
}

// Nothing can be stopped in a guest that has no connection and whose container leaves. It all ends with that.
bool ends_unconnected(const Cluster& cluster, const Placement& placement, NodeId guest) {
  const ResourceId container = cluster.config[guest].container;
  const NodeState& state = cluster.observed[guest];
  if (!container || (!state.out_of_touch && !state.holder_lost) || !cluster.observed[container].managed)
    return false;
  const NodeId next = placement[container].node;
  return std::ranges::any_of(cluster.observed[container].active, [&](const Activity& at) {
    return at.node != next && !(next && cluster.config.settings(container).allow_migrate);
  });
}

// The same for one whose host is a remote node that is fenced because it cannot be reached.
bool loses_host(const Cluster& cluster, const Placement& placement, Lifecycles& lifecycles, NodeId guest) {
  const ResourceId container = cluster.config[guest].container;
  return container && std::ranges::any_of(cluster.observed[container].active, [&](const Activity& at) {
           return cluster.observed[at.node].unclean || is_cut_off(cluster, placement, lifecycles, at.node);
         });
}

void add_fencing(const Cluster& cluster, const Placement& placement, NodeId id, Lifecycles& out) {
  const Node& node = cluster.config[id];
  const bool unclean = cluster.observed[id].unclean;
  Step step{.verb = Verb::kFence, .node = id, .name = cluster.config.policy.fencing.action};
  if (cluster.observed[id].switch_off) step.name = "off";
  if (node.kind == Node::Kind::kGuest) {
    const bool ends = unclean || ends_unconnected(cluster, placement, id) ||
                      (cluster.observed[id].keeps_history && loses_host(cluster, placement, out, id));
    if (!ends || cluster.config.policy.maintenance || !can_fence_guest(cluster, id)) return;
    step.name = node.container && !placement[node.container].node ? "off" : "reboot";
    out.nodes[id].fence = out.add(step, {.due = Motive::Kind::kNone, .if_taken = Fate::kImplied});
  } else if ((unclean || is_cut_off(cluster, placement, out, id)) && may_fence(cluster, id)) {
    out.nodes[id].fence = out.add(step, {.due = unclean ? Motive::Kind::kNone : Motive::Kind::kUnreachable});
  }
}

// Unless a device has changed, it is due only once a probe or start needs it.
void add_unfencing(const Cluster& cluster, NodeId id, Lifecycles& out) {
  const NodeState& state = cluster.observed[id];
  if (!cluster.config.policy.fencing.unfencing || cluster.config[id].kind == Node::Kind::kGuest) return;
  const bool changed =
      !state.stale_unfencing.empty() || std::ranges::any_of(state.active, [&](ResourceId device) {
        const Activity* at = cluster.observed[device].on(id);
        return cluster.config.definition(device).unfences && at != nullptr && at->change != Change::kNone;
      });
  if (state.unclean || (state.unfenced && !changed)) return;
  Demand demand;
  if (changed && state.online && !state.shutting_down) demand.due = Motive::Kind::kChanged;
  out.nodes[id].unfence = out.add({.verb = Verb::kUnfence, .node = id, .name = "on"}, demand);
}

}  // namespace

bool needs_unfencing(const Configuration& config, ResourceId id) {
  const Definition& definition = config.definition(id);
  return config.policy.fencing.unfencing &&
         (definition.fence_device || definition.settings.needs == Requires::kUnfencing);
}

bool is_reachable(const Cluster& cluster, const Placement& placement, const Lifecycles& lifecycles,
                  NodeId node) {
  const NodeState& state = cluster.observed[node];
  const ResourceId connection = cluster.config[node].connection;
  const bool connects = connection && placement[connection].node;
  if (cluster.config[node].kind == Node::Kind::kGuest) return connects || (state.online && !state.unclean);
  return !state.unclean && !lifecycles.nodes[node].fence && (state.online || connects);
}

void add_node_steps(const Cluster& cluster, const Placement& placement, Lifecycles& out) {
  for (const NodeId id : cluster.config.nodes.ids()) {
    const NodeState& state = cluster.observed[id];
    add_fencing(cluster, placement, id, out);
    if (out.nodes[id].fence) continue;
    add_unfencing(cluster, id, out);
    if (state.online && state.shutting_down && cluster.config[id].kind == Node::Kind::kCluster)
      out.nodes[id].shutdown = out.add({.verb = Verb::kShutdown, .node = id}, {.due = Motive::Kind::kNone});
  }
}

}  // namespace systole::pengine::engine
