#include "admin/edit/follow.h"

#include "admin/edit/configuration.h"
#include "admin/language/xml.h"

namespace systole::crm {
namespace {

// Several members of one group have become that group several times.
void drop_repetitions(pugi::xml_node constraint) {
  std::set<std::string> seen;
  for (auto set : elements(constraint)) {
    if (name_of(set) != "resource_set" || set.attribute("id-ref")) continue;
    for (const auto ref : elements(set))
      if (!seen.insert(fmt::format("{}:{}:{}", attr(ref, "id"), attr(set, "role"), attr(set, "action")))
               .second)
        set.remove_child(ref);
    if (elements(set).empty()) constraint.remove_child(set);
  }
}

}  // namespace

void add_members(pugi::xml_node container, Successors& successors) {
  for (const auto member : container.children(kMember))
    successors.emplace(attr(member, "id"), attr(container, "id"));
}

std::string heir_of(pugi::xml_node container, const std::set<std::string>& deleted) {
  if (name_of(container) == "bundle") return {};
  for (const auto member : elements(container)) {
    if (!is_resource(member)) continue;
    std::string id(attr(member, "id"));
    if (deleted.contains(id)) id = heir_of(member, deleted);
    if (!id.empty()) return id;
  }
  return {};
}

std::string last_successor(std::string id, const Successors& successors) {
  // A primitive in a group in a clone takes two steps. The bound ends a circle of definitions.
  for (int step = 0; step < 2; ++step)
    if (const auto next = successors.find(id); next != successors.end()) id = next->second;
  return id;
}

Words redirect(pugi::xml_node constraint, const Successors& successors) {
  Words changes;
  const auto follow = [&](pugi::xml_attribute name) {
    if (!successors.contains(std::string_view(name.value()))) return;
    const std::string successor = last_successor(name.value(), successors);
    changes.push_back(
        fmt::format("{} now names {} instead of {}", describe(constraint), successor, name.value()));
    name.set_value(successor.c_str());
  };
  for (const char* name : kRscAttributes) follow(constraint.attribute(name));
  for (const auto set : constraint.children("resource_set"))
    for (const auto ref : set.children("resource_ref")) follow(ref.attribute("id"));
  if (!changes.empty()) drop_repetitions(constraint);
  return changes;
}

bool is_circular(pugi::xml_node constraint) {
  if (name_of(constraint) != "rsc_colocation" && name_of(constraint) != "rsc_order") return false;
  std::set<std::string_view> named;
  for (const char* name : kRscAttributes)
    if (constraint.attribute(name)) named.insert(attr(constraint, name));
  for (const auto set : constraint.children("resource_set")) {
    if (set.attribute("id-ref")) return false;
    for (const auto ref : set.children("resource_ref")) named.insert(attr(ref, "id"));
  }
  return named.size() < 2;
}

Words redirect_all(pugi::xml_node constraints, const Successors& successors,
                   const std::set<std::string>& kept) {
  Words notes;
  if (successors.empty()) return notes;
  for (const auto constraint : elements(constraints)) {
    if (!kept.empty() && kept.contains(std::string(attr(constraint, "id")))) continue;
    const Words changes = redirect(constraint, successors);
    if (changes.empty()) continue;
    if (is_circular(constraint)) {
      notes.push_back(describe(constraint) + " deleted: all of its resources are in one container now");
      constraints.remove_child(constraint);
    } else {
      notes.insert(notes.end(), changes.begin(), changes.end());
    }
  }
  return notes;
}

}  // namespace systole::crm
