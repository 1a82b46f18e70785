// Questions about resources that concern a collection and what is in it alike.
#pragma once

#include "pengine/observed/observed.h"

namespace systole::pengine::engine::placing {

inline bool is_group(const Resource& resource) { return resource.kind == Resource::Kind::kGroup; }
inline bool is_bundle(const Resource& resource) { return resource.kind == Resource::Kind::kBundle; }
inline bool has_instances(const Resource& resource) {
  return resource.kind == Resource::Kind::kClone || is_bundle(resource);
}

// The group that the resource is a member of, if any.
inline ResourceId group_of(const Configuration& config, ResourceId id) {
  const ResourceId parent = config[id].parent;
  return parent && is_group(config[parent]) ? parent : ResourceId();
}

// The first member of a group, whose node is the group's; of anything else, itself.
inline ResourceId head_of(const Configuration& config, ResourceId id) {
  return is_group(config[id]) && !config[id].children.empty() ? config[id].children.front() : id;
}

// Whether it is a member of a group that takes its node from the member before it.
inline bool follows_in_group(const Configuration& config, ResourceId id) {
  const ResourceId group = group_of(config, id);
  return group && config.arrangement(group).colocated && head_of(config, group) != id;
}

// The clone of a bundle's primitive, if it has one; of a clone, itself.
inline ResourceId clone_in(const Configuration& config, ResourceId id) {
  const Resource& resource = config[id];
  if (!is_bundle(resource)) return resource.kind == Resource::Kind::kClone ? id : ResourceId();
  const bool has_clone = !resource.children.empty() && has_instances(config[resource.children.front()]);
  return has_clone ? resource.children.front() : ResourceId();
}

// Whether it is a bundle's primitive, or the clone of that.
inline bool runs_in_bundle(const Configuration& config, ResourceId id) {
  const Resource& resource = config[id];
  return resource.top != id && is_bundle(config[resource.top]) && (resource.clone || has_instances(resource));
}

// If the resource's container is a node (a guest, or a remote connection), the resource runs on that node.
inline NodeId node_around(const Configuration& config, ResourceId id) {
  const Resource& resource = config[id];
  if (!resource.container || resource.connects) return {};
  const Resource& container = config[resource.container];
  return container.connects ? container.connects : container.hosts;
}

// What a constraint that names the resource applies to: instances of an anonymous clone cannot be told apart.
inline ResourceId constrained(const Configuration& config, ResourceId id) {
  return config.anonymous(id) ? config[id].clone : id;
}

// Whether the test holds for one of the primitives in a resource. Collections nest three deep at most.
template <class Test>
bool any_primitive(const Configuration& config, ResourceId id, const Test& test) {
  const Resource& resource = config[id];
  if (resource.is_primitive()) return test(id);
  return std::ranges::any_of(resource.children,
                             [&](ResourceId child) { return any_primitive(config, child, test); });
}

template <class Visit>
void each_primitive(const Configuration& config, ResourceId id, const Visit& visit) {
  any_primitive(config, id, [&](ResourceId primitive) {
    visit(primitive);
    return false;
  });
}

// The node on which the first active primitive of a resource is; none if it is stopped. Of several, a lost
// one counts if the resource has to be fenced there, and else a sound one.
inline NodeId home_of(const Cluster& cluster, ResourceId id) {
  NodeId home;
  any_primitive(cluster.config, id, [&](ResourceId primitive) {
    const auto& active = cluster.observed[primitive].active;
    if (active.empty()) return false;
    const bool fenced = cluster.config.settings(primitive).needs >= Requires::kFencing;
    const auto found = std::ranges::find(
        active, fenced, [&](const Activity& on) { return cluster.observed[on.node].unclean; });
    home = (found == active.end() ? active.front() : *found).node;
    return true;
  });
  return home;
}

}  // namespace systole::pengine::engine::placing
