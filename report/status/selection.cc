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
  return names.contains(id) || names.contains(id.substr(0, id.find(':')));
}

// These two take a ResourceView or a pengine::ResourceStatus, and say whether anything of it is left.
template <typename Resource>
bool keep_named(Resource& resource, const Names& names) {
  if (names_resource(names, resource.id)) return true;
  std::erase_if(resource.children, [&](Resource& child) { return !keep_named(child, names); });
  return !resource.children.empty();
}

template <typename Resource>
bool keep_on(Resource& resource, const Names& nodes) {
  const auto elsewhere = [&](const std::string& node) { return !nodes.contains(node); };
  if constexpr (requires { resource.started_on; }) {
    std::erase_if(resource.promoted_on, elsewhere);
    std::erase_if(resource.started_on, elsewhere);
    std::erase_if(resource.stopped_on, [&](const auto& each) { return elsewhere(each.first); });
  }
  if (resource.children.empty())
    return resource.nodes.empty() || !std::ranges::all_of(resource.nodes, elsewhere);
  std::erase_if(resource.children, [&](Resource& child) { return !keep_on(child, nodes); });
  return !resource.children.empty();
}

template <typename Keep>
void keep_resources(ClusterView& view, const Keep& keep) {
  const auto drop = [&](auto& resource) { return !keep(resource); };
  std::erase_if(view.resources, drop);
  std::erase_if(view.connections, drop);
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
    for (const ResourceView& top : view.resources)
      for (const ResourceView* primitive : primitives_of(top)) names.insert(primitive->id);
    keep_history(view, [&](const auto& entry) { return names_resource(names, entry.resource); });
  }
  if (node.empty() || node == "*") return;
  const Names given = names_for(document, node);
  std::erase_if(view.nodes,
                [&](const NodeView& each) { return !given.contains(each.name) && !given.contains(each.id); });
  Names nodes;
  for (const NodeView& each : view.nodes) nodes.insert(each.name);
  keep_resources(view, [&](auto& each) { return keep_on(each, nodes); });
  keep_history(view, [&](const auto& entry) { return nodes.contains(entry.node); });
}

}  // namespace systole::cli
