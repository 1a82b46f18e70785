#include "admin/edit/configuration.h"

#include <algorithm>

#include "admin/edit/agent_state.h"
#include "admin/edit/first_defaults.h"
#include "admin/language/attributes.h"
#include "admin/language/comments.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document/aliases.h"
#include "cib/document/nearest.h"

namespace systole::crm {
namespace {

using std::string_view;

// Merges the pairs of `from` into `into`; rules, when given, take the place of those there.
void merge_pairs(pugi::xml_node into, pugi::xml_node from, const Ids& given, IdIndex& ids) {
  ids.remove(into);
  Ids used = ids_in(into);
  if (from.attribute("score")) set_attr(into, "score", attr(from, "score"));
  while (from.child("rule") && into.child("rule")) into.remove_child("rule");
  for (const auto part : elements(from)) {
    const bool plain = name_of(part) == "nvpair" && part.attribute("value") &&
                       !given.contains(std::string(attr(part, "id")));
    if (plain) {
      set_nvpair(into, attr(part, "name"), attr(part, "value"), used);
      if (cib::pairs_of_option(from, attr(part, "name")).size() == 1)
        for (const auto alias : cib::pairs_of_option(into, attr(part, "name")))
          set_attr(alias, "value", attr(part, "value"));
      continue;
    }
    const auto earlier = part.attribute("name") ? find_nvpair(into, attr(part, "name")) : pugi::xml_node{};
    if (earlier && !part.attribute("value") && !part.attribute("id-ref")) continue;
    into.remove_child(earlier);
    into.append_copy(part);
  }
  ids.add(into);
}

// One set whose pairs can be merged into another.
bool is_plain_set(pugi::xml_node set, const Ids& given) {
  return !set.next_sibling(set.name()) && !set.child("rule") && !set.attribute("score") &&
         !set.attribute("id-ref") && !given.contains(std::string(attr(set, "id")));
}

// The sets named `element` of the node `old` become those of `fresh`, or get their pairs besides.
void put_node_sets(pugi::xml_node old, const Object& fresh, const char* element, bool replace, IdIndex& ids) {
  const auto given = fresh.node().child(element);
  const bool whole = given && !is_plain_set(given, fresh.given_ids);
  for (auto set = old.child(element); set && (replace || whole); set = old.child(element)) {
    ids.remove(set);
    if (given && !whole && is_plain_set(set, {})) {
      set.remove_children();
      break;
    }
    old.remove_child(set);
  }
  if (whole)
    for (const auto set : fresh.node().children(element)) ids.add(old.append_copy(set));
  if (whole || !given) return;
  auto into = old.find_child([&](pugi::xml_node set) {
    return name_of(set) == element && !set.child("rule") && !set.attribute("id-ref");
  });
  const char* suffix = string_view(element) == "utilization" ? "-utilization" : "";
  if (!into) into = add_child(old, element, as_id(fmt::format("nodes-{}{}", attr(old, "id"), suffix)));
  merge_pairs(into, given, fresh.given_ids, ids);
}

bool is_within(pugi::xml_node part, pugi::xml_node object) {
  while (part && part != object) part = part.parent();
  return static_cast<bool>(part);
}

// An id that the text gives is there to be referred to, so another one cannot be put in its place.
Result<void> check_given_ids(const Object& object, pugi::xml_node old, const IdIndex& ids) {
  for (const auto& id : object.given_ids) {
    auto owner = ids.holder(id);
    if (!owner || is_within(owner, old)) continue;
    while (owner.parent() && kind_of(owner) == nullptr) owner = owner.parent();
    return fail(Errc::kExists, "{}: the id {} is already in use by {}", object_id(object.node()), id,
                describe(owner));
  }
  return {};
}

// All that is in them, whatever its ids.
bool same_parts(pugi::xml_node a, pugi::xml_node b) {
  pugi::xml_document document;
  auto first = document.append_child("parts"), second = document.append_child("parts");
  for (const auto part : elements(a)) first.append_copy(part);
  for (const auto part : elements(b)) second.append_copy(part);
  return same_tree(first, second, true);
}

}  // namespace

std::string describe(pugi::xml_node object) {
  const Kind* kind = kind_of(object);
  return fmt::format("{}:{}", kind == nullptr ? name_of(object) : kind->keyword, object_id(object));
}

std::string Configuration::missing(string_view what, string_view id) const {
  std::vector<std::string> ids;
  for (const auto object : objects()) {
    const Kind* kind = kind_of(object);
    if (what == "object" || (what == "resource" ? kind->resource : kind->keyword == what))
      ids.push_back(object_id(object));
  }
  return fmt::format("{} {} does not exist{}", what, id, cib::did_you_mean(id, ids));
}

void resolve_shared_parts(pugi::xml_node tree, IdIndex& ids) {
  walk(tree, [&](pugi::xml_node part) {
    if (!part.attribute("id-ref")) return;
    const auto owner = ids.holder(attr(part, "id-ref"));
    const auto shared = owner.child(part.name());
    if (!shared || shared == part || kind_of(owner) == nullptr || name_of(owner) == name_of(part)) return;
    if (!shared.attribute("id") && !shared.attribute("id-ref")) {
      set_attr(shared, "id", fmt::format("{}-{}", attr(owner, "id"), name_of(shared)));
      ids.add(shared);
    }
    set_attr(part, "id-ref", attr(shared, shared.attribute("id") ? "id" : "id-ref"));
  });
}

Result<void> Configuration::put(const Object& object, Put how) {
  IdIndex ids(node());
  return put(object, how, ids);
}

Result<void> Configuration::put(const Object& object, Put how, IdIndex& ids) {
  if (object.kind->attribute_set) return put_attribute_set(object, how, ids);
  if (object.kind->keyword == "node") return put_node(object, how, ids);
  if (object.kind->keyword == "fencing_topology") return put_topology(object, ids);
  return put_object(object, how, ids);
}

Result<void> Configuration::put_attribute_set(const Object& object, Put how, IdIndex& ids) {
  const auto given = object.node();
  const auto id = attr(given, "id");
  auto place = make_section(object.kind->section);
  auto old = ids.holder(id);
  // Another tool may have called the set something else. Beside that, one of ours might never count.
  const bool plain = !given.child("rule") && !given.attribute("score");
  if (old.parent() != place && how != Put::kReplace && plain && id == default_set_id(object.kind->keyword))
    for (const auto set : elements(place))
      if (old.parent() != place && !set.child("rule") && !set.attribute("id-ref")) old = set;
  if (old && old.parent() != place)
    return fail(Errc::kInvalidConfig, "{}: id is already in use by another object", id);
  const Words comments = comments_of(given);
  if (old && (how != Put::kReplace || same_definition(given, old))) {
    if (how != Put::kReplace) merge_pairs(old, given, object.given_ids, ids);
    if (how == Put::kReplace || !comments.empty()) set_comments(old, comments);
    return {};
  }
  // The stickiness that `crm cluster init` has written would go before that of a later set.
  if (const auto initial = ids.holder(kInitialStickiness);
      !old && plain && initial.parent().parent() == place && attr(initial, "value") == "1" &&
      given.find_child_by_attribute("nvpair", "name", "resource-stickiness")) {
    const auto unwanted = elements(initial.parent()).size() == 1 ? initial.parent() : initial;
    ids.remove(unwanted);
    unwanted.parent().remove_child(unwanted);
  }
  const auto fresh = old ? place.insert_copy_before(given, old) : place.append_copy(given);
  adopt_ids(fresh, old, object.given_ids);
  ids.remove(old);
  place.remove_child(old);
  ids.add(fresh);
  return {};
}

Result<void> Configuration::put_node(const Object& object, Put how, IdIndex& ids) {
  const auto fresh = object.node();
  const auto name = attr(fresh, "uname"), id = attr(fresh, "id");
  auto place = make_section("nodes");
  auto old = find_node(name);
  if (!old) {
    if (const auto other = place.find_child_by_attribute("node", "id", std::string(id).c_str()))
      return fail(Errc::kInvalidConfig, "node {}: the id {} is that of {}", name, id, object_id(other));
    auto added = place.append_copy(fresh);
    if (id.empty()) {
      added.remove_attribute("id");
      added.prepend_attribute("id").set_value(std::string(name).c_str());
    }
    ids.add(added);
    return {};
  }
  if (!id.empty() && id != attr(old, "id"))
    return fail(Errc::kInvalidConfig, "node {} has id {}, not {}", name, attr(old, "id"), id);
  for (const char* attribute : {"description", "type", "score"})
    if (fresh.attribute(attribute)) set_attr(old, attribute, attr(fresh, attribute));
  if (const Words comments = comments_of(fresh); how == Put::kReplace || !comments.empty())
    set_comments(old, comments);
  if (same_parts(fresh, old)) return {};
  for (const char* element : {"instance_attributes", "utilization"})
    put_node_sets(old, object, element, how == Put::kReplace, ids);
  return {};
}

Result<void> Configuration::put_topology(const Object& object, IdIndex& ids) {
  if (!section("fencing-topology") && !object.node().child("fencing-level")) return {};
  auto place = make_section("fencing-topology");
  set_comments(place, comments_of(object.node()));
  if (same_parts(object.node(), place)) return {};
  ids.remove(place);
  for (auto level : elements(place)) place.remove_child(level);
  for (const auto level : elements(object.node())) place.append_copy(level);
  ids.add(place);
  return {};
}

Result<void> Configuration::check_members(pugi::xml_node fresh, pugi::xml_node old,
                                          const IdIndex& ids) const {
  std::set<string_view> seen;
  for (const auto placeholder : elements(fresh)) {
    if (name_of(placeholder) != kMember) continue;
    const auto id = attr(placeholder, "id");
    const auto member = ids.resource(id);
    if (!seen.insert(id).second)
      return fail(Errc::kInvalidConfig, "{}: {} is named twice", attr(fresh, "id"), id);
    if (!member) return fail(Errc::kNotFound, "{}: {}", attr(fresh, "id"), missing("object", id));
    const bool group = name_of(fresh) == "group" || name_of(fresh) == "bundle";
    const bool fits = name_of(member) == "primitive" || (!group && name_of(member) == "group");
    if (!fits)
      return fail(Errc::kInvalidConfig, "{}: {} is a {}; a {} holds {}", attr(fresh, "id"), id,
                  kind_of(member)->keyword, group ? name_of(fresh) : "clone",
                  group ? "primitives" : "a primitive or a group");
    if (member == old) return fail(Errc::kInvalidConfig, "{} cannot be its own member", id);
    const auto parent = member.parent();
    if (is_resource(parent) && parent != old)
      return fail(Errc::kInvalidConfig, "{}: {} is already in {}", attr(fresh, "id"), id, describe(parent));
  }
  return {};
}

void Configuration::take_members(pugi::xml_node fresh, pugi::xml_node old, const IdIndex& ids) {
  for (auto placeholder : elements(fresh)) {
    if (name_of(placeholder) != kMember) continue;
    fresh.insert_move_before(ids.resource(attr(placeholder, "id")), placeholder);
    fresh.remove_child(placeholder);
  }
  // What is in a bundle runs in its containers, and nowhere without them.
  if (!old || name_of(old) == "bundle") return;
  for (const auto left : elements(old))
    if (is_resource(left)) section("resources").append_move(left);
}

Result<void> Configuration::put_object(const Object& object, Put how, IdIndex& ids) {
  const auto given = object.node();
  const auto id = attr(given, "id");
  if (id.empty()) return fail(Errc::kInvalidConfig, "<{}> has no id", name_of(given));
  const auto old = has_unique_id(given) ? ids.holder(id) : find(describe(given));
  if (old && kind_of(old) == nullptr)
    return fail(Errc::kInvalidConfig, "{}: id is already in use by a part of another object", id);
  if (old && how == Put::kCreate)
    return fail(Errc::kExists,
                "{0}: id is already in use by {1}; to change that object: crm configure edit {0}", id,
                describe(old));
  if (old && kind_of(old)->section != object.kind->section)
    return fail(Errc::kInvalidConfig, "{}: id is already in use by {}", id, describe(old));
  if (auto members = check_members(given, old, ids); !members) return members;
  if (auto checked = check_given_ids(object, old, ids); !checked) return checked;
  resolve_shared_parts(given, ids);
  const auto has_it = [&](const std::string& each) { return static_cast<bool>(ids.holder(each)); };
  if (old && same_definition(given, old) && std::ranges::all_of(object.given_ids, has_it)) {
    set_comments(old, comments_of(given));
    return {};
  }
  auto place = old ? old.parent() : make_section(object.kind->section);
  auto fresh = old ? place.insert_copy_before(given, old) : place.append_copy(given);
  if (old) adopt_ids(fresh, old, object.given_ids);
  ids.remove_own_parts(old);
  ids.add(fresh);
  take_members(fresh, old, ids);
  ids.remove(old);
  place.remove_child(old);
  return {};
}

void Configuration::erase(bool nodes_too) {
  for (auto place : elements(node())) {
    const auto name = name_of(place);
    if (name == "nodes" && !nodes_too) continue;
    if (name != "crm_config") {
      for (auto part : elements(place)) place.remove_child(part);
      continue;
    }
    static constexpr string_view kOwn[] = {"dc-version", "cluster-infrastructure", "cluster-name",
                                           "have-watchdog"};
    for (auto set : elements(place)) {
      if (attr(set, "id") == kAgentRecord) continue;  // The nodes keep the attributes that it lists.
      for (auto pair : elements(set))
        if (std::find(std::begin(kOwn), std::end(kOwn), attr(pair, "name")) == std::end(kOwn))
          set.remove_child(pair);
      if (elements(set).empty()) place.remove_child(set);
    }
  }
}

bool is_move_constraint(pugi::xml_node constraint) {
  const auto id = attr(constraint, "id");
  return constraint.attribute("rsc") &&
         (id.starts_with("cli-prefer-") || id.starts_with("cli-ban-") || id.starts_with("cli-standby-"));
}

}  // namespace systole::crm
