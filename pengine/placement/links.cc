#include "pengine/placement/links.h"

#include <tuple>

#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {

Links::Links(const Cluster& cluster)
    : config_(cluster.config), observed_(cluster.observed), lists_(config_.resources.size()) {
  const Configuration& config = config_;
  for (const Colocation& colocation : config.colocations)
    add({.id = colocation.id,
         .dependent = constrained(config, colocation.dependent),
         .primary = constrained(config, colocation.primary),
         .score = colocation.score,
         .dependent_role = colocation.dependent_role,
         .primary_role = colocation.primary_role,
         .attribute = colocation.attribute,
         .influence = colocation.influence});
  for (const ResourceId id : config.resources.ids()) {
    if (is_group(config[id])) share_with_group(id);
    if (is_group(config[id])) add_group(id);
    if (config[id].container) add_container(id);
    for (const Replica& replica : config[id].replicas)
      if (replica.ip) add({.id = config[id].id, .dependent = replica.ip, .primary = replica.container});
  }
  for (const ResourceId id : config.resources.ids()) {
    inherit(id);
    sort(lists_[id].primaries, &Link::primary);
    sort(lists_[id].dependents, &Link::dependent);
  }
}

void Links::add(const Link& link) {
  if (link.dependent == link.primary) return;
  const Link* stored = &links_.emplace_back(link);
  lists_[link.dependent].primaries.push_back(stored);
  lists_[link.primary].dependents.push_back(stored);
}

void Links::add_group(ResourceId group) {
  if (!config_.arrangement(group).colocated) return;
  const auto& members = config_[group].children;
  for (std::size_t i = 1; i < members.size(); ++i) {
    add({.id = config_.definition(group).id,
         .dependent = members[i],
         .primary = members[i - 1],
         .influence = config_.settings(members[i]).critical,
         .in_group = true});
  }
}

void Links::add_container(ResourceId id) {
  const Resource& resource = config_[id];
  if (resource.container == id || node_around(config_, id) || runs_in_bundle(config_, id)) return;
  const bool of_bundle = resource.connects && config_[resource.connects].bundle;
  add({.id = config_[resource.container].id,
       .dependent = id,
       .primary = resource.container,
       .score = of_bundle ? kConnectionWithContainer : kInfinity});
  // The container does not care where its connection would like to be.
  if (resource.connects) lists_[resource.container].dependents.pop_back();
}

// A group moves as a whole, so a colocation with a later member concerns the group.
void Links::share_with_group(ResourceId group) {
  if (!config_.arrangement(group).colocated) return;
  const auto& members = config_[group].children;
  const auto outside = [&](ResourceId other) { return !config_.contains(group, other); };
  for (const ResourceId member : members) {
    if (member != members.front())
      for (const Link* link : lists_[member].primaries)
        if (outside(link->primary)) lists_[members.front()].primaries.push_back(link);
    if (member != members.back())
      for (const Link* link : lists_[member].dependents)
        if (outside(link->dependent)) lists_[group].dependents.push_back(link);
  }
}

// Parents come first, so theirs are complete.
void Links::inherit(ResourceId id) {
  const Resource& resource = config_[id];
  if (!resource.parent) return;
  const Resource& parent = config_[resource.parent];
  if (is_bundle(parent)) {
    const bool container =
        resource.replica >= 0 && parent.replicas[static_cast<std::size_t>(resource.replica)].container == id;
    if (!container) return;
  }
  const Lists& from = lists_[resource.parent];
  Lists& to = lists_[id];
  // A later member has its node from the one before it. If that is left where it is, the mandatory ones still
  // hold.
  const bool follows = follows_in_group(config_, id);
  const bool adrift = follows && !observed_[*std::prev(std::ranges::find(parent.children, id))].managed;
  for (const Link* link : from.primaries)
    if (!follows || (adrift && link->mandatory())) to.primaries.push_back(link);
  // The wishes of a group's dependents reach the other members through the last one.
  if (is_group(parent) && config_.arrangement(resource.parent).colocated && id != parent.children.back())
    return;
  to.dependents.insert(to.dependents.end(), from.dependents.begin(), from.dependents.end());
}

void Links::sort(List& list, ResourceId Link::*other) const {
  if (list.size() < 2) return;
  const auto key = [&](const Link* link) {
    const ResourceId id = link->*other;
    return std::tuple(-config_.settings(id).priority, -static_cast<int>(config_[id].kind),
                      !config_.arrangement(id).promotable, std::string_view(config_[id].id), link->id);
  };
  std::stable_sort(list.begin(), list.end(), [&](const Link* a, const Link* b) { return key(a) < key(b); });
}

}  // namespace systole::pengine::engine::placing
