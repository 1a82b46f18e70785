// The parts of plan_lifecycles(), in the order in which they run.
#pragma once

#include "pengine/lifecycle/lifecycles.h"

namespace systole::pengine::engine {

void add_node_steps(const Cluster& cluster, const Placement& placement, Lifecycles& out);
void add_role_steps(const Cluster& cluster, const Placement& placement, Lifecycles& out);
void add_probes(const Cluster& cluster, const Placement& placement, Lifecycles& out);

// With fencing enabled but no device, every resource is left alone as if it were unmanaged.
inline bool may_act(const Cluster& cluster, ResourceId id) {
  const FencingPolicy& fencing = cluster.config.policy.fencing;
  return cluster.observed[id].managed && (!fencing.enabled || fencing.has_device);
}
// Whether something has yet to be probed on the node.
bool has_unknown_resources(const Cluster& cluster, const Placement& placement, Lifecycles& lifecycles,
                           NodeId node);
// Whether an agent can be run on the node in this transition, if need be once it is connected.
bool is_reachable(const Cluster& cluster, const Placement& placement, const Lifecycles& lifecycles,
                  NodeId node);

}  // namespace systole::pengine::engine
