#include "importers/cman/shared_resources.h"
#include "base/text.h"

namespace systole::importers {

SharedResources::SharedResources(ClusterFile& file, const std::vector<Service>& services)
    : file_(file), translation_(file.translation()) {
  for (const Service& service : services) {
    for (std::size_t position = 0; position < service.tree.members.size(); ++position) {
      const TreeMember& member = service.tree.members[position];
      Resource& resource = resources_[identity(member)];
      resource.uses.push_back({&service, position});
      resource.nodes.insert(service.nodes.begin(), service.nodes.end());
      resource.mount = is_one_of(member.definition.name(), "clusterfs netfs");
    }
  }
  for (const Service& service : services) {
    for (const TreeMember& member : service.tree.members) {  // Each depends on those before it.
      Resource& resource = resources_.at(identity(member));
      const bool single =
          is_one_of(member.definition.name(), "ip fs lvm vm");  // Their agents are not for clones.
      resource.cloned =
          resource.uses.size() > 1 && (resource.mount || (!single && runs_alike_on_each_node(resource)));
    }
  }
}

bool SharedResources::never_meet(const std::vector<Use>& uses) {
  std::set<std::string> taken;
  for (const Use& use : uses) {
    for (const std::string& node : use.service->nodes) {
      if (!taken.insert(node).second) return false;
    }
  }
  return true;
}

// An instance of a clone cannot wait for a group or for capacity, and has no settings of its own.
bool SharedResources::runs_alike_on_each_node(const Resource& resource) const {
  const auto start_of = [](const Use& use) {
    return std::span(use.service->tree.members).first(use.position + 1);
  };
  const Use& first = resource.uses[0];
  const auto is_alike = [&](const Use& use) {
    const Service& service = *use.service;
    return service.nodes.size() == 1 && service.needs.empty() && service.utilization.all().empty() &&
           service.meta == first.service->meta &&
           std::ranges::equal(start_of(use), start_of(first), {}, &TreeMember::primitive,
                              &TreeMember::primitive);
  };
  return never_meet(resource.uses) && std::ranges::all_of(resource.uses, is_alike) &&
         std::ranges::all_of(start_of(first).first(first.position),
                             [&](const TreeMember& before) { return is_cloned(before); });
}

bool SharedResources::replace(const Service& service) const {
  const std::vector<TreeMember>& members = service.tree.members;
  return std::ranges::all_of(members, [&](const TreeMember& member) { return is_cloned(member); }) &&
         std::ranges::any_of(members, [&](const TreeMember& member) { return !of(member).mount; });
}

std::vector<std::string> SharedResources::add_clones(const Service& service) {
  std::vector<std::string> ids;
  std::vector<const Resource*> before;  // Since the last script, and with it.
  for (const TreeMember& member : service.tree.members) {
    Resource& resource = resources_.at(identity(member));
    if (!resource.cloned) continue;
    if (resource.clone.empty()) add_clone(service, member, resource);
    for (const Resource* first : before) {
      if (!first->mount || !resource.mount) chain(*first, resource);
    }
    if (!resource.mount) before.clear();
    before.push_back(&resource);
    if (std::ranges::count(ids, resource.clone) == 0) ids.push_back(resource.clone);
  }
  return ids;
}

void SharedResources::add_clone(const Service& service, const TreeMember& member, Resource& resource) {
  CrmText& crm = translation_.crm();
  const std::string place = file_.place(member.definition);
  Pairs meta{{"interleave", "true"}};
  for (const auto& [name, value] : service.meta.all()) {
    if (!resource.mount && name != "resource-stickiness") meta.set(name, value);
  }
  resource.clone =
      at(place, [&] { return crm.add_clone(crm.add_primitive(member.name, member.primitive), meta); });
  if (resource.nodes.size() < translation_.nodes().size()) crm.restrict_to(resource.clone, resource.nodes);
  if (!resource.mount)
    translation_.note(place, "each of {} nodes has a service with this <{}>, so it becomes the clone {}",
                      resource.nodes.size(), member.definition.name(), resource.clone);
}

// A mount may also be used on nodes that do without the script before it.
void SharedResources::chain(const Resource& first, const Resource& then) {
  if (&first == &then || !chained_.insert({first.clone, then.clone}).second) return;
  const bool everywhere = std::ranges::includes(first.nodes, then.nodes);
  if (everywhere) translation_.crm().colocate("inf", then.clone, first.clone);
  translation_.crm().order(everywhere ? "Mandatory" : "Optional", first.clone, then.clone);
}

void SharedResources::keep_apart(const Service& service, const TreeMember& member, const std::string& id) {
  const std::vector<Use>& uses = of(member).uses;
  if (uses.size() == 1) return;
  if (never_meet(uses)) return translation_.crm().probe_only_on(id, service.nodes);
  if (&member == &uses[0].service->tree.members[uses[0].position]) return;
  translation_.warn(
      file_.place(member.element),
      "this <{}> is in use already; the cluster will find it active twice and restart it, so give "
      "each service its own, or restrict the services to different nodes",
      member.definition.name());
}

}  // namespace systole::importers
