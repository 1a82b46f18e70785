#include "pengine/graph/routes.h"

namespace systole::pengine::engine {
namespace {

NodeId host_of(const Stages& stages, ResourceId resource, bool before) {
  const std::vector<Activity>& active = stages.cluster.observed[resource].active;
  const NodeId now = active.empty() ? NodeId() : active.front().node, next = stages.placement[resource].node;
  return (before && now) || !next ? now : next;
}

}  // namespace

bool uses_old_connection(const Stages& stages, NodeId node, bool downward) {
  const ResourceId connection = stages.cluster.config[node].connection;
  const ResourceState& state = stages.cluster.observed[connection];
  if (!downward || state.active.empty() || state.migration) return false;
  // One that is lost has to be made anew first.
  const NodeState& host = stages.cluster.observed[state.active.front().node];
  return (host.online && !host.unclean && !state.failed) || !stages.placement[connection].node;
}

NodeId connection_host(const Stages& stages, NodeId node, bool downward) {
  const ResourceId connection = stages.cluster.config[node].connection;
  return connection ? host_of(stages, connection, uses_old_connection(stages, node, downward)) : NodeId();
}

NodeId container_host(const Stages& stages, NodeId node, bool downward) {
  const ResourceId container = stages.cluster.config[node].container;
  return container ? host_of(stages, container, downward) : NodeId();
}

}  // namespace systole::pengine::engine
