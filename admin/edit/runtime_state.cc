#include "admin/edit/runtime_state.h"

#include "admin/edit/agent_state.h"
#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "cib/document/options.h"
#include "cib/rules/properties.h"

namespace systole::crm {
namespace {

// Of the sets of `old`, into `owner`.
template <typename Wanted>
std::vector<std::string> keep_pairs(pugi::xml_node old, pugi::xml_node owner, const Wanted& wanted) {
  std::vector<std::string> kept;
  for (const pugi::xml_node old_set : elements(old)) {
    // A set with a rule is somebody's design, and not a program's state.
    if (old_set.child("rule")) continue;
    for (const pugi::xml_node pair : old_set.children("nvpair")) {
      const auto has_it = [&](pugi::xml_node set) {
        return name_of(set) == name_of(old_set) && !set.child("rule") && find_nvpair(set, attr(pair, "name"));
      };
      if (!wanted(attr(pair, "name")) || owner.find_child(has_it)) continue;
      pugi::xml_node set = cib::counterpart(owner, old_set);
      if (!set) {
        set = cib::insert_in_place(owner, old_set);
        set.remove_children();
      }
      cib::insert_in_place(set, pair);
      kept.emplace_back(attr(pair, "name"));
    }
  }
  return kept;
}

}  // namespace

bool is_foreign_set(pugi::xml_node object) {
  return name_of(object) == "cluster_property_set" && attr(object, "id") != kAgentRecord &&
         object.child("nvpair") && !object.find_child([](pugi::xml_node pair) {
           return cib::find_option(cib::OptionScope::kCluster, attr(pair, "name")) != nullptr;
         });
}

std::vector<std::string> keep_node_attributes(const Configuration& before, const Configuration& after) {
  std::vector<std::string> kept;
  for (const pugi::xml_node old : before.section("nodes").children("node")) {
    const pugi::xml_node node = cib::counterpart(after.section("nodes"), old);
    if (!node) continue;
    for (const std::string& name : keep_pairs(old, node, [](std::string_view) { return true; }))
      kept.push_back(fmt::format("attribute {} of node {}", name, attr(old, "uname")));
  }
  return kept;
}

std::vector<std::string> keep_parameters(pugi::xml_node resource, const Configuration& after,
                                         const std::set<std::string_view>& names) {
  const pugi::xml_node now = after.find_resource(attr(resource, "id"));
  if (!now || attr(now, "type") != attr(resource, "type")) return {};
  auto kept = keep_pairs(resource, now, [&](std::string_view name) { return names.contains(name); });
  for (std::string& name : kept) name = fmt::format("parameter {} of {}", name, attr(resource, "id"));
  return kept;
}

void keep_cluster_properties(const Configuration& before, const Configuration& after) {
  const auto is_clusters = [](std::string_view name) {
    const cib::Option* option = cib::find_option(cib::OptionScope::kCluster, name);
    return option != nullptr && option->support == cib::OptionSupport::kSetByCluster;
  };
  const cib::ClusterProperties old(before.cib(), {});
  for (const pugi::xml_node set : elements(after.section("crm_config")))
    for (const pugi::xml_node pair : set.children("nvpair"))
      if (const std::string_view name = attr(pair, "name"); is_clusters(name) && old.configured(name))
        set_attr(pair, "value", old.text(name));
  keep_pairs(before.section("crm_config"), after.section("crm_config"),
             [&](std::string_view name) { return name == "cluster-name" || is_clusters(name); });
}

}  // namespace systole::crm
