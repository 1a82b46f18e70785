#include "admin/changes/change_summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <map>
#include <set>
#include <span>

#include "base/text.h"

namespace systole::crm {
namespace {

constexpr std::size_t kNamedObjects = 3;
constexpr std::string_view kCreated = "created", kChanged = "changed", kDeleted = "deleted";

// The shell's word for an element that it shows as an object; empty for any other.
std::string_view object_kind(std::string_view element) {
  static const std::map<std::string_view, std::string_view> kKinds = {
      {"primitive", "primitive"},
      {"group", "group"},
      {"clone", "clone"},
      {"master", "ms"},
      {"bundle", "bundle"},
      {"template", "rsc_template"},
      {"rsc_location", "location"},
      {"rsc_colocation", "colocation"},
      {"rsc_order", "order"},
      {"rsc_ticket", "rsc_ticket"},
      {"node", "node"},
      {"cluster_property_set", "property"},
      {"tag", "tag"},
      {"alert", "alert"},
      {"acl_role", "role"},
      {"acl_target", "acl_target"},
      {"acl_group", "acl_group"},
      {"rsc_defaults", "rsc_defaults"},
      {"op_defaults", "op_defaults"},
      {"fencing-topology", "fencing_topology"}};
  const auto found = kKinds.find(element);
  return found == kKinds.end() ? std::string_view() : found->second;
}

struct PathEnd {
  std::string object;  // The innermost on the path.
  bool whole = false;  // The path ends at it.
};

// Of a path such as /cib/configuration/resources/group[@id='g']/primitive[@id='p']/operations.
PathEnd end_of_path(std::string_view path) {
  PathEnd end;
  while (!path.empty()) {
    const std::string_view step = take_until(path, '/');
    const std::size_t open = step.find('\''), close = step.rfind('\'');
    std::string name = object_name(step.substr(0, step.find('[')),
                                   open == close ? "" : step.substr(open + 1, close - open - 1));
    end.whole = !name.empty();
    if (end.whole) end.object = std::move(name);
  }
  return end;
}

// An object that is deleted in one place and created in another has changed.
void add_patched(std::vector<PatchedObject>& objects, std::string name, std::string_view verb) {
  const auto known = std::ranges::find(objects, name, &PatchedObject::name);
  if (known == objects.end()) {
    objects.push_back({std::move(name), verb});
  } else if (known->verb != verb) {
    known->verb = kChanged;
  }
}

void add_created(pugi::xml_node parent, std::vector<PatchedObject>& objects) {
  for (const pugi::xml_node element : parent.children()) {
    if (std::string name = object_name(element.name(), element.attribute("id").value()); !name.empty())
      add_patched(objects, std::move(name), kCreated);
    add_created(element, objects);
  }
}

bool is_kind(const std::string& object, std::initializer_list<std::string_view> kinds) {
  return std::ranges::count(kinds, std::string_view(object).substr(0, object.find(':'))) > 0;
}

}  // namespace

std::string object_name(std::string_view element, std::string_view id) {
  const std::string kind(object_kind(element));
  return kind.empty() || id.empty() ? kind : kind + ":" + std::string(id);
}

std::string objects_text(const std::vector<PatchedObject>& objects) {
  std::vector<std::string> clauses;
  for (const std::string_view verb : {kCreated, kChanged, kDeleted}) {
    std::vector<std::string_view> names;
    for (const PatchedObject& object : objects)
      if (object.verb == verb) names.emplace_back(object.name);
    const std::size_t named = std::min(names.size(), kNamedObjects);
    if (named > 0)
      clauses.push_back(
          fmt::format("{} {}{}", verb, fmt::join(std::span(names).first(named), ", "),
                      names.size() > named ? fmt::format(" and {} more", names.size() - named) : ""));
  }
  return fmt::format("{}", fmt::join(clauses, "; "));
}

std::vector<PatchedObject> patched_objects(const std::string& patch, pugi::xml_node nodes) {
  pugi::xml_document diff;
  diff.load_buffer(patch.data(), patch.size());
  std::vector<PatchedObject> objects;
  bool frees_members = false;
  for (const pugi::xml_node change : diff.child("diff").children("change")) {
    const std::string_view path = change.attribute("path").value();
    const std::string_view operation = change.attribute("operation").value();
    if (!path.starts_with("/cib/configuration")) continue;
    const PathEnd end = end_of_path(path);
    const bool deletes = operation == "delete" && end.whole;
    frees_members |= deletes && is_kind(end.object, {"group", "clone", "ms", "bundle"});
    if (!end.object.empty()) add_patched(objects, end.object, deletes ? kDeleted : kChanged);
    if (operation == "create") add_created(change, objects);
  }
  // A patch does not list the members of a container that it deletes, so these may have been among them.
  for (PatchedObject& object : objects)
    if (frees_members && object.verb == kCreated && is_kind(object.name, {"primitive", "group"}))
      object.verb = kChanged;
  for (const pugi::xml_node node : nodes.children("node"))
    if (const auto found = std::ranges::find(objects, object_name("node", node.attribute("id").value()),
                                             &PatchedObject::name);
        found != objects.end())
      found->name = object_name("node", node.attribute("uname").value());
  return objects;
}

std::string switches_text(const std::string& patch) {
  constexpr std::string_view kSwitches[] = {"target-role",       "is-managed",       "maintenance",
                                            "standby",           "maintenance-mode", "stonith-enabled",
                                            "stop-all-resources"};
  pugi::xml_document diff;
  diff.load_buffer(patch.data(), patch.size());
  std::set<std::string> settings;
  for (const pugi::xpath_node& pair : diff.select_nodes("//nvpair"))
    if (const std::string_view name = pair.node().attribute("name").value();
        std::ranges::count(kSwitches, name) > 0)
      settings.insert(fmt::format("{}={}", name, pair.node().attribute("value").value()));
  return settings.empty() ? "" : fmt::format(" ({})", fmt::join(settings, ", "));
}

}  // namespace systole::crm
