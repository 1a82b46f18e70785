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
  if (node.holder_lost && std::ranges::count(timeline.deeds(timeline.config[tenure.node].connection),
                                             Task::kStart, &Deed::task) == 0)
    return false;
  return timeline.observed[tenure.resource].managed && node.online && !node.unclean;
}

Table<ResourceId, bool> held_in_place(const Configuration& config, const Observed& observed) {
  Table<ResourceId, std::vector<ResourceId>> follows(config.resources.size());
  for (const Order& order : config.orders)
    if (order.kind == OrderKind::kMandatory && order.symmetrical) follows[order.then].push_back(order.first);
  std::vector<ResourceId> open;
  for (const ResourceId id : config.resources.ids()) {
    const Resource& resource = config[id];
    if (resource.container) follows[id].push_back(resource.container);
    if (observed[id].block != Block::kNone) open.push_back(id);
    if (resource.kind != Resource::Kind::kGroup || !config.arrangement(id).ordered) continue;
    for (std::size_t i = 1; i < resource.children.size(); ++i) {
      const ResourceId before = resource.children[i - 1], member = resource.children[i];
      follows[member].push_back(before);
      if (!observed[member].managed && !observed[member].active.empty()) open.push_back(before);
    }
  }
  Table<ResourceId, bool> held(config.resources.size());
  while (!open.empty()) {
    const ResourceId id = open.back();
    open.pop_back();
    if (held[id]) continue;
    held[id] = true;
    for (ResourceId at = id; at; at = config[at].parent)
      for (const ResourceId first : std::exchange(follows[at], {}))
        for (const ResourceId member : config.primitives(first)) open.push_back(member);
  }
  return held;
}

}  // namespace systole::pengine::engine::verifier
