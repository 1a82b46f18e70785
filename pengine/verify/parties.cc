#include "pengine/verify/parties.h"

namespace systole::pengine::engine::verifier {

bool is_replicated(const Resource& resource) {
  return resource.kind == Resource::Kind::kClone || resource.kind == Resource::Kind::kBundle;
}

std::vector<Members> instances_of(const Configuration& config, ResourceId id) {
  const Resource& resource = config[id];
  if (!is_replicated(resource)) return {config.primitives(id)};
  std::vector<Members> instances;
  if (resource.kind == Resource::Kind::kClone)
    for (const ResourceId child : resource.children) instances.push_back(config.primitives(child));
  for (const Replica& replica : resource.replicas) {
    instances.push_back({replica.container});
    if (replica.inner) instances.back().push_back(replica.inner);
  }
  return instances;
}

NodeId host_of(const Timeline& timeline, NodeId node, bool later) {
  if (!timeline.config[node].bundle) return node;
  const ResourceId container = timeline.config[node].container;
  for (const Deed& deed : timeline.deeds(container))
    if (later && (deed.task == Task::kStart || deed.task == Task::kMigrateFrom)) return deed.node;
  const std::vector<Activity>& active = timeline.observed[container].active;
  return active.empty() ? node : active.front().node;
}

bool is_within_reach(const Timeline& timeline, const Tenure& tenure) {
  const NodeState& node = timeline.observed[tenure.node];
  return timeline.observed[tenure.resource].managed && node.online && !node.unclean;
}

}  // namespace systole::pengine::engine::verifier
