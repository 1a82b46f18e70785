#include "admin/edit/put_objects.h"

#include "admin/edit/follow.h"
#include "admin/edit/select.h"
#include "admin/language/attributes.h"
#include "admin/language/text.h"
#include "admin/language/xml.h"

namespace systole::crm {
namespace {

// Members that the new definitions have elsewhere leave their old container first, for that may be defined
// after the new one.
void free_members(const Configuration& configuration, const std::vector<Object>& objects,
                  const std::set<std::string>& replaced) {
  std::map<std::string, std::string> homes;  // Of resources: their container; empty: none.
  for (const auto& object : objects) {
    if (!object.kind->resource) continue;
    const auto id = object_id(object.node());
    homes.try_emplace(id);
    for (const auto part : elements(object.node()))
      if (name_of(part) == kMember) homes[object_id(part)] = id;
  }
  for (const auto member : configuration.objects()) {
    const auto container = member.parent();
    const auto home = homes.find(object_id(member));
    if (!is_resource(container) || home == homes.end()) continue;
    const auto id = object_id(container);
    if (home->second != id && (homes.contains(id) || replaced.contains(id)))
      configuration.section("resources").append_move(member);
  }
}

Error at_line(const Object& object, Error error) {
  if (object.line > 0) error.message = fmt::format("{}: {}", line_of(object), error.message);
  return error;
}

// An id that the text gives may still be that of a part of an object which the text replaces.
void release_given_ids(const Object& object, const std::set<std::string>& replaced, IdIndex& ids) {
  for (const auto& id : object.given_ids) {
    const auto part = ids.holder(id);
    auto owner = part;
    while (owner && kind_of(owner) == nullptr) owner = owner.parent();
    if (owner == part || object_id(owner) == object_id(object.node()) || !replaced.contains(object_id(owner)))
      continue;
    ids.remove(part);
    set_attr(part, "id", id + "-replaced");
    ids.add(part);
  }
}

// How constraints follow when `objects` are put and `replaced` ones that are not among them go.
struct Moves {
  Successors into, out_of;
  std::set<std::string> defined;
};

Moves container_moves(const std::vector<Object>& objects, const std::set<std::string>& replaced,
                      const IdIndex& ids) {
  Moves moves;
  for (const auto& object : objects) {
    if (has_unique_id(object.node())) moves.defined.insert(object_id(object.node()));
    if (!ids.holder(attr(object.node(), "id"))) add_members(object.node(), moves.into);
  }
  std::set<std::string> deleted;
  std::ranges::set_difference(replaced, moves.defined, std::inserter(deleted, deleted.end()));
  for (const auto& id : deleted)
    if (const auto heir = heir_of(ids.resource(id), deleted); !heir.empty())
      moves.out_of.emplace(id, last_successor(heir, moves.into));
  return moves;
}

// Of those that were to be replaced and are not among `objects`: resources, and all others.
Result<std::pair<Words, Words>> left_out(const Configuration& configuration,
                                         const std::vector<Object>& objects,
                                         const std::set<std::string>& replaced) {
  std::set<std::pair<const Kind*, std::string>> named;
  for (const auto& object : objects) named.emplace(object.kind, object_id(object.node()));
  const auto is_named = [&](pugi::xml_node object) {
    return named.contains({kind_of(object), object_id(object)});
  };
  std::pair<Words, Words> gone;
  for (const auto object : replaced.empty() ? std::vector<pugi::xml_node>{} : configuration.objects()) {
    const auto id = object_id(object);
    // A node or a user may have the name of another object, which is what that name means.
    const bool meant = replaced.contains(replacement_key(object)) ||
                       (replaced.contains(id) && configuration.find(id) == object);
    if (!meant || is_named(object)) continue;
    if (is_resource(object) && is_resource(object.parent()) && is_named(object.parent()))
      return fail(Errc::kNotFound, "{}: object {} does not exist", object_id(object.parent()), id);
    (kind_of(object)->section == "resources" ? gone.first : gone.second).push_back(describe(object));
  }
  return gone;
}

}  // namespace

std::string line_of(const Object& object) {
  return object.line > 0 ? fmt::format("line {}", object.line) : "";
}

Result<std::vector<std::string>> put_objects(Configuration& configuration, const std::vector<Object>& objects,
                                             Configuration::Put how, const std::vector<std::string>* only,
                                             const Fit& fit) {
  // Members stand before their containers, and what is left out goes last, when nothing needs it any more.
  std::vector<const Object*> order;
  order.reserve(objects.size());
  for (const auto& object : objects) order.push_back(&object);
  std::stable_sort(order.begin(), order.end(),
                   [](auto a, auto b) { return a->kind->place < b->kind->place; });
  std::set<std::string> replaced;
  if (only != nullptr) replaced.insert(only->begin(), only->end());
  IdIndex ids(configuration.node());
  const Moves moves = container_moves(objects, replaced, ids);
  free_members(configuration, objects, replaced);
  std::set<std::pair<const Kind*, std::string>> done;
  for (const auto* object : order) {
    const auto wanted = fit ? fit(*object, ids) : true;
    if (!wanted) return fail(at_line(*object, wanted.error()));
    if (!*wanted) continue;
    release_given_ids(*object, replaced, ids);
    // Several lines may add to one set of properties, or to one node.
    const bool again = !done.emplace(object->kind, object_id(object->node())).second;
    if (auto put = configuration.put(*object, again ? Configuration::Put::kUpdate : how, ids); !put)
      return fail(at_line(*object, put.error()));
  }
  resolve_shared_parts(configuration.node(), ids);
  const auto gone = left_out(configuration, objects, replaced);
  if (!gone) return fail(gone.error());
  auto notes = configuration.remove(gone->second);
  if (!notes) return notes;
  const auto add_notes = [&](const Words& more) { notes->insert(notes->end(), more.begin(), more.end()); };
  add_notes(redirect_all(configuration.section("constraints"), moves.into, moves.defined));
  add_notes(redirect_all(configuration.section("constraints"), moves.out_of));
  const auto removed = configuration.remove(gone->first);
  if (!removed) return fail(removed.error());
  add_notes(*removed);
  return notes;
}

std::string replacement_key(pugi::xml_node object) {
  return has_unique_id(object) ? object_id(object) : describe(object);
}

}  // namespace systole::crm
