#include "report/status/selection.h"

#include <algorithm>
#include <set>

#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

using Names = std::set<std::string, std::less<>>;

// The name itself, and the members of a tag of that name.
Names names_for(const cib::Document& document, const std::string& name) {
  Names names{name};
  const pugi::xml_node tag = document.section("tags").find_child_by_attribute("tag", "id", name.c_str());
  for (const pugi::xml_node member : tag.children("obj_ref")) names.emplace(member.attribute("id").value());
  return names;
}

bool names_resource(const Names& names, std::string_view id) {
  return names.contains(id) || names.contains(cib::without_instance(id));
}

// These two say whether anything of the resource is left.
bool keep_named(ResourceStatus& resource, const Names& names) {
  if (names_resource(names, resource.name()) || (!resource.is_replica() && names.contains(resource.id)))
    return true;
  std::erase_if(resource.children, [&](ResourceStatus& child) { return !keep_named(child, names); });
  return !resource.children.empty();
}

bool keep_on(ResourceStatus& resource, const Names& nodes) {
  const auto elsewhere = [&](const std::string& node) { return !nodes.contains(node); };
  std::erase_if(resource.promoted_on, elsewhere);
  std::erase_if(resource.started_on, elsewhere);
  std::erase_if(resource.stopped_on, [&](const auto& each) { return elsewhere(each.first); });
  if (resource.children.empty())
    return resource.nodes.empty() || !std::ranges::all_of(resource.nodes, elsewhere);
  std::erase_if(resource.children, [&](ResourceStatus& child) { return !keep_on(child, nodes); });
  return !resource.children.empty();
}

template <typename Keep>
void keep_resources(ClusterView& view, const Keep& keep) {
  const auto drop = [&](auto& resource) { return !keep(resource); };
  std::erase_if(view.status.connections, drop);
  std::erase_if(view.status.resources, drop);
}

template <typename Keep>
void keep_history(ClusterView& view, const Keep& keep) {
  const auto drop = [&](const auto& entry) { return !keep(entry); };
  std::erase_if(view.history, drop);
  std::erase_if(view.failures, drop);
}

}  // namespace

void narrow_view(ClusterView& view, const cib::Document& document, const std::string& node,
                 const std::string& resource) {
  if (!resource.empty() && resource != "*") {
    Names names = names_for(document, resource);
    keep_resources(view, [&](auto& each) { return keep_named(each, names); });
    for (const ResourceStatus& top : view.status.resources)
      for (const ResourceStatus* primitive : top.primitives()) names.insert(primitive->name());
    keep_history(view, [&](const auto& entry) { return names_resource(names, entry.resource); });
  }
  if (node.empty() || node == "*") return;
  const Names given = names_for(document, node);
  std::erase_if(view.status.nodes, [&](const NodeStatus& each) {
    return !given.contains(each.name) && !given.contains(each.id);
  });
  Names nodes;
  for (const NodeStatus& each : view.status.nodes) nodes.insert(each.name);
  keep_resources(view, [&](auto& each) { return keep_on(each, nodes); });
  keep_history(view, [&](const auto& entry) { return nodes.contains(entry.node); });
}

}  // namespace systole::cli
