// The edits of Configuration that follow references between objects: remove, rename, groups' members, and the
// checks for references that point at nothing.
#include <algorithm>

#include "admin/edit/configuration.h"
#include "admin/edit/follow.h"
#include "admin/language/cursor.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document/nearest.h"

namespace systole::crm {
namespace {

using std::string_view;

bool is_reference(pugi::xml_node node) {
  return name_of(node) == "resource_ref" || name_of(node) == "obj_ref" || name_of(node) == "role";
}

std::size_t count_references(pugi::xml_node object) {
  std::size_t count = 0;
  walk(object, [&](pugi::xml_node part) { count += is_reference(part) ? 1 : 0; });
  return count;
}

// Takes `id` out of the object's sets; true when what is left of the object says nothing any more.
bool drop_from_sets(pugi::xml_node object, string_view id) {
  std::vector<pugi::xml_node> hits;
  walk(object, [&](pugi::xml_node part) {
    if (is_reference(part) && attr(part, "id") == id) hits.push_back(part);
  });
  if (hits.empty()) return false;
  for (auto hit : hits) {
    auto set = hit.parent();
    set.remove_child(hit);
    if (name_of(set) == "resource_set" && elements(set).empty()) set.parent().remove_child(set);
  }
  const bool pairwise = name_of(object) == "rsc_colocation" || name_of(object) == "rsc_order";
  return count_references(object) < (pairwise ? 2u : 1u);
}

// If its target's levels are numbered 1, 2, 3 and so on, they stay so: the shell's language cannot write a
// gap.
void remove_level(pugi::xml_node level) {
  const auto has_same_target = [level](pugi::xml_node other) {
    return std::ranges::all_of(std::array{"target", "target-pattern", "target-attribute", "target-value"},
                               [&](const char* name) { return attr(other, name) == attr(level, name); });
  };
  std::vector<pugi::xml_node> levels;
  bool counted = true;
  for (const auto other : elements(level.parent())) {
    if (!has_same_target(other)) continue;
    levels.push_back(other);
    counted &= other.attribute("index").as_uint() == levels.size();
  }
  std::erase(levels, level);
  for (std::size_t i = 0; counted && i < levels.size(); ++i)
    set_attr(levels[i], "index", std::to_string(i + 1));
  level.parent().remove_child(level);
}

void drop_device(pugi::xml_node topology, string_view id) {
  for (auto level : elements(topology)) {
    auto devices = split(attr(level, "devices"), ",");
    if (std::erase(devices, std::string(id)) == 0) continue;
    if (devices.empty())
      remove_level(level);
    else
      set_attr(level, "devices", join(devices, ","));
  }
}

// Permissions for the object, and the role's place among those of users.
void drop_from_acls(pugi::xml_node acls, string_view id, std::vector<std::string>& also) {
  for (auto object : elements(acls))
    for (const auto part : elements(object)) {
      if (attr(part, name_of(part) == "role" ? "id" : "reference") != id) continue;
      also.push_back(fmt::format("{} no longer names {}", describe(object), id));
      object.remove_child(part);
    }
}

using Renamed = std::map<std::string, std::string, std::less<>>;

// Parts are named after their object; members of a container are objects of their own.
void rename_parts(pugi::xml_node tree, const std::string& from, const std::string& to, Renamed& renamed) {
  for (auto part : elements(tree)) {
    if (is_resource(part)) continue;
    if (const std::string id(attr(part, "id")); id.starts_with(from + '-') && !is_reference(part))
      set_attr(part, "id", renamed[id] = to + id.substr(from.size()));
    rename_parts(part, from, to, renamed);
  }
}

// `resource clear` finds what `move` and `ban` made by these ids.
void rename_moves(pugi::xml_node constraints, const std::string& from, const std::string& to,
                  Renamed& renamed) {
  for (const auto location : constraints.children("rsc_location"))
    for (const std::string prefix : {"cli-prefer-", "cli-ban-", "cli-standby-"}) {
      const std::string id(attr(location, "id"));
      if (attr(location, "rsc") != from || !id.starts_with(prefix + from)) continue;
      set_attr(location, "id", prefix + to + id.substr(prefix.size() + from.size()));
      rename_parts(location, id, std::string(attr(location, "id")), renamed);
    }
}

void rename_in_xpath(pugi::xml_node permission, const std::string& from, const std::string& to) {
  std::string xpath(attr(permission, "xpath"));
  for (const std::string prefix : {"@id='", "@rsc='", "@id='cli-prefer-"})
    if (const auto at = xpath.find(prefix + from + '\''); at != std::string::npos)
      set_attr(permission, "xpath", xpath.replace(at + prefix.size(), from.size(), to));
}

}  // namespace

bool refers_to(pugi::xml_node object, string_view id) {
  for (const char* name : kRscAttributes)
    if (attr(object, name) == id) return true;
  if (attr(object, "template") == id) return true;
  bool found = false;
  walk(object, [&](pugi::xml_node part) {
    if (is_reference(part) && attr(part, "id") == id) found = true;
    if (name_of(part) == "fencing-level") {
      const auto devices = split(attr(part, "devices"), ",");
      found |= std::find(devices.begin(), devices.end(), id) != devices.end() || attr(part, "target") == id;
    }
  });
  return found || (name_of(object) == "rsc_location" && attr(object, "node") == id);
}

void Configuration::remove_references(string_view id, std::vector<std::string>& also) {
  for (const char* place_name : {"constraints", "tags"}) {
    auto place = section(place_name);
    for (auto object : elements(place)) {
      const bool named = std::any_of(std::begin(kRscAttributes), std::end(kRscAttributes),
                                     [&](const char* name) { return attr(object, name) == id; });
      if (!named && !drop_from_sets(object, id)) continue;
      also.push_back("hanging " + describe(object) + " deleted");
      const std::string gone(attr(object, "id"));
      place.remove_child(object);
      if (string_view(place_name) == "tags") remove_references(gone, also);
    }
  }
  drop_device(section("fencing-topology"), id);
}

void Configuration::remove_object(pugi::xml_node object, std::vector<std::string>& also) {
  const Kind* kind = kind_of(object);
  auto parent = object.parent();
  const std::string id(attr(object, "id"));
  const bool unique = has_unique_id(object);
  if (kind->keyword == "fencing_topology") {
    object.remove_children();
    return;
  }
  if (kind->container && kind->keyword != "bundle")
    for (const auto member : elements(object))
      if (is_resource(member)) section("resources").append_move(member);
  parent.remove_child(object);
  if (kind->resource || kind->keyword == "tag" || kind->keyword == "rsc_template")
    remove_references(id, also);
  if (unique) drop_from_acls(section("acls"), id, also);
  const bool emptied = is_resource(parent) && !parent.find_child(is_resource);
  if (emptied && name_of(parent) != "bundle") {
    also.push_back(describe(parent) + " deleted, because it would be empty");
    remove_object(parent, also);
  }
}

Result<std::vector<std::string>> Configuration::remove(const std::vector<std::string>& ids) {
  std::vector<pugi::xml_node> found;
  std::set<std::string> deleted;
  for (const auto& id : ids) {
    found.push_back(find(id));
    if (!found.back()) return fail(Errc::kNotFound, "{}", missing("object", id));
    if (has_unique_id(found.back())) deleted.emplace(attr(found.back(), "id"));
  }
  Successors heirs;
  Words first, last;  // What names resources goes first: it would be reported as hanging.
  for (const auto object : found) {
    const auto id = attr(object, "id");
    for (const auto user : name_of(object) == "template" ? objects() : std::vector<pugi::xml_node>{})
      if (attr(user, "template") == id && !deleted.contains(object_id(user)))
        return fail(Errc::kInvalidConfig, "template {} is used by {}: delete that first", id, describe(user));
    if (const auto heir = heir_of(object, deleted); !heir.empty()) heirs.emplace(id, heir);
    (kind_of(object)->section == "resources" ? last : first).push_back(describe(object));
  }
  std::vector<std::string> also;
  for (const auto& id : first)
    if (const auto object = find(id)) remove_object(object, also);
  for (auto& note : redirect_all(section("constraints"), heirs)) also.push_back(std::move(note));
  for (const auto& id : last)
    if (const auto object = find(id)) remove_object(object, also);
  return also;
}

Result<void> Configuration::rename(string_view from, string_view to) {
  const auto object = find(from);
  if (!object) return fail(Errc::kNotFound, "{}", missing("object", from));
  if (name_of(object) == "node" || name_of(object) == "fencing-topology")
    return fail(Errc::kInvalidConfig, "{} cannot be renamed", describe(object));
  if (!valid_id(to)) return fail(Errc::kInvalidArgument, "Invalid id '{}'", to);
  const bool unique = has_unique_id(object);
  if (unique ? IdIndex(node()).holder(to) : find(fmt::format("{}:{}", kind_of(object)->keyword, to)))
    return fail(Errc::kExists, "{}: id is already in use", to);
  const std::string old(attr(object, "id")), fresh(to);
  set_attr(object, "id", to);
  if (!unique) return {};
  Renamed renamed = {{old, fresh}};
  rename_parts(object, old, fresh, renamed);
  rename_moves(section("constraints"), old, fresh, renamed);
  walk(node(), [&](pugi::xml_node part) {
    for (const char* name : kRscAttributes)
      if (attr(part, name) == old) set_attr(part, name, to);
    if (attr(part, "template") == old) set_attr(part, "template", to);
    for (const char* name : {"id-ref", "reference"})
      if (const auto target = renamed.find(attr(part, name)); target != renamed.end())
        set_attr(part, name, target->second);
    if (name_of(part.parent()) == "meta_attributes" && attr(part, "name") == "container" &&
        attr(part, "value") == old)
      set_attr(part, "value", to);
    if (name_of(part) == "acl_permission") rename_in_xpath(part, old, fresh);
    if (is_reference(part) && attr(part, "id") == old) set_attr(part, "id", to);
    if (name_of(part) != "fencing-level") return;
    auto devices = split(attr(part, "devices"), ",");
    std::replace(devices.begin(), devices.end(), old, std::string(to));
    set_attr(part, "devices", join(devices, ","));
  });
  return {};
}

Result<void> Configuration::add_to_group(string_view group_id, string_view id, string_view anchor,
                                         bool after) {
  auto group = find_resource(group_id);
  if (!group || name_of(group) != "group") return fail(Errc::kNotFound, "{}", missing("group", group_id));
  const auto member = find_resource(id);
  if (!member || name_of(member) != "primitive") return fail(Errc::kNotFound, "{}", missing("primitive", id));
  if (is_resource(member.parent()) && member.parent() != group)
    return fail(Errc::kInvalidConfig, "{} is already in {}", id, describe(member.parent()));
  if (anchor.empty()) {
    if (member.parent() == group)
      return fail(Errc::kInvalidConfig, "{} is already in group {}", id, group_id);
    group.append_move(member);
    return {};
  }
  const auto beside = find_resource(anchor);
  if (!beside || beside.parent() != group)
    return fail(Errc::kNotFound, "{} is not in group {}", anchor, group_id);
  if (beside == member) return fail(Errc::kInvalidArgument, "Cannot place {} before or after itself", id);
  if (after)
    group.insert_move_after(member, beside);
  else
    group.insert_move_before(member, beside);
  return {};
}

Result<void> Configuration::remove_from_group(string_view group_id, string_view id) {
  auto group = find_resource(group_id);
  if (!group || name_of(group) != "group") return fail(Errc::kNotFound, "{}", missing("group", group_id));
  const auto member = find_resource(id);
  if (!member || member.parent() != group)
    return fail(Errc::kNotFound, "{} is not in group {}", id, group_id);
  std::size_t members = 0;
  for (const auto part : elements(group)) members += is_resource(part) ? 1 : 0;
  if (members == 1)
    return fail(Errc::kInvalidConfig, "{} is the last member of group {}: delete the group instead", id,
                group_id);
  section("resources").append_move(member);
  return {};
}

Notes dangling_references(const Configuration& configuration, bool suggest) {
  constexpr std::size_t kMostSuggestions = 25;  // Each looks at all objects.
  std::set<std::string> known, nodes;
  Notes problems;
  const auto objects = configuration.objects();
  for (const auto object : objects)
    if (has_unique_id(object)) known.insert(std::string(attr(object, "id")));
  const auto ids = ids_in(configuration.node());
  const auto missing = [&](pugi::xml_node object, string_view id) {
    if (id.empty() || known.contains(std::string(id))) return;
    problems.push_back({Note::Severity::kRefusal, Note::Kind::kReference, object_id(object),
                        fmt::format("{}: {}", object_id(object),
                                    suggest && problems.size() < kMostSuggestions
                                        ? configuration.missing("object", id)
                                        : fmt::format("object {} does not exist", id))});
  };
  for (const auto object : objects) {
    const Kind* kind = kind_of(object);
    if (kind->constraint)
      for (const char* name : kRscAttributes) missing(object, attr(object, name));
    if (name_of(object) == "primitive") missing(object, attr(object, "template"));
    if (kind->constraint || name_of(object) == "tag" || name_of(object).starts_with("acl_"))
      walk(object, [&](pugi::xml_node part) {
        if (is_reference(part)) missing(object, attr(part, "id"));
      });
    for (const auto level :
         name_of(object) == "fencing-topology" ? elements(object) : std::vector<pugi::xml_node>{})
      for (const auto& device : split(attr(level, "devices"), ",")) missing(object, device);
  }
  walk(configuration.node(), [&](pugi::xml_node part) {
    const auto id = attr(part, "id-ref");
    if (!id.empty() && !ids.contains(std::string(id)))
      problems.push_back({Note::Severity::kRefusal, Note::Kind::kReference, "",
                          fmt::format("id-ref {} refers to an id that does not exist", id)});
  });
  return problems;
}

Notes unknown_nodes(const Configuration& configuration) {
  Notes problems;
  Words names;
  for (const auto node : configuration.section("nodes").children("node")) names.push_back(object_id(node));
  std::set<string_view> remote;  // Remote and guest nodes go by the name of a resource, or of its attribute.
  walk(configuration.section("resources"), [&](pugi::xml_node part) {
    if (attr(part, "type") == "remote") remote.insert(attr(part, "id"));
    if (attr(part, "name") == "remote-node") remote.insert(attr(part, "value"));
  });
  const auto check = [&](pugi::xml_node object, string_view name) {
    if (!name.empty() && !configuration.find_node(name) && !remote.contains(name))
      problems.push_back({Note::Severity::kWarning, Note::Kind::kReference, object_id(object),
                          fmt::format("{}: node {} is not known in the cluster{}", object_id(object), name,
                                      cib::did_you_mean(name, names))});
  };
  for (const auto location : configuration.section("constraints").children("rsc_location")) {
    check(location, attr(location, "node"));
    walk(location, [&](pugi::xml_node part) {
      if (attr(part, "attribute") == "#uname" && !part.attribute("value-source") &&
          (attr(part, "operation") == "eq" || attr(part, "operation") == "ne"))
        check(location, attr(part, "value"));
    });
  }
  const auto topology = configuration.section("fencing-topology");
  for (const auto level : topology.children("fencing-level")) check(topology, attr(level, "target"));
  return problems;
}

}  // namespace systole::crm
