#include "cib/agents/parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "cib/reading/agent_record.h"
#include "cib/tree/elements.h"
#include "cib/tree/kinds.h"

namespace systole::cib {

using namespace tree;

namespace {

std::string_view noun_of(const Part& part) {
  if (part.of == Part::Of::kObject) return part.owner;
  if (part.of == Part::Of::kSection)
    return part.owner == "crm_config" ? "property" : std::string_view(part.owner);
  if (part.set == "utilization") return "utilization";
  if (part.set == "meta_attributes") return "meta";
  return part.of == Part::Of::kNode ? "attribute" : "parameter";
}

// The element whose sets hold a value.
pugi::xml_node holder_of(const Objects& configuration, const Part& part) {
  if (part.of == Part::Of::kNode) return configuration.find_node(part.owner);
  if (part.of == Part::Of::kResource) return configuration.find_resource(part.owner);
  return configuration.section(part.owner);
}

void add_values(pugi::xml_node set, Part::Of of, const std::string& owner, Parts& parts) {
  if (set.child("rule")) return;
  for (const pugi::xml_node pair : set.children("nvpair")) {
    if (!pair.attribute("name")) continue;
    const Part part{of, owner, std::string(name_of(set)), std::string(attr(pair, "name"))};
    parts.try_emplace(part.key(), PlacedPart{part, {}}).first->second.elements.push_back(pair);
  }
}

// Puts a copy of `original` beside `old`, which may be null. Members are parts of their own, so those that
// the configuration has are moved into the copy as they are.
void put_copy(Objects configuration, pugi::xml_node original, pugi::xml_node old) {
  std::map<std::string, pugi::xml_node, std::less<>> members;
  for (const pugi::xml_node member : elements(original))
    if (is_resource(member))
      members.emplace(attr(member, "id"), configuration.find_resource(attr(member, "id")));
  pugi::xml_node copy =
      old ? old.parent().insert_copy_before(original, old)
          : insert_in_place(configuration.make_section(kind_of(original)->section), original);
  for (const pugi::xml_node copied : elements(copy))
    if (const auto member = members.find(attr(copied, "id"));
        member != members.end() && copy.insert_move_before(member->second, copied))
      copy.remove_child(copied);
}

}  // namespace

std::string Part::key() const {
  if (of == Of::kObject || of == Of::kSection) return fmt::format("{}/{}", noun_of(*this), name);
  return fmt::format("{}/{}/{}/{}", of == Of::kNode ? "node" : "resource", owner, noun_of(*this), name);
}

std::string Part::description() const {
  if (of == Of::kObject)
    return fmt::format("{} {}", kind_named(owner)->constraint ? "constraint" : owner, name);
  if (of == Of::kSection) return fmt::format("{} {}", noun_of(*this), name);
  return fmt::format("{} {} of {}{}", set == "meta_attributes" ? "meta attribute" : noun_of(*this), name,
                     of == Of::kNode ? "node " : "", owner);
}

Parts parts_of(const Objects& configuration) {
  Parts parts;
  for (const pugi::xml_node object : configuration.objects()) {
    const Kind* kind = kind_of(object);
    if (kind == nullptr) continue;
    if (kind->attribute_set) {
      add_values(object, Part::Of::kSection, std::string(kind->section), parts);
      continue;
    }
    const bool is_node = name_of(object) == "node";
    if (is_node || is_resource(object))
      for (const pugi::xml_node set : elements(object))
        add_values(set, is_node ? Part::Of::kNode : Part::Of::kResource, object_id(object), parts);
    if (is_node) continue;
    const Part part{Part::Of::kObject, std::string(kind->keyword), "", object_id(object)};
    parts.emplace(part.key(), PlacedPart{part, {object}});
  }
  return parts;
}

std::vector<pugi::xml_node> elements_of(const Objects& configuration, const Part& part) {
  std::vector<pugi::xml_node> found;
  if (part.of == Part::Of::kObject) {
    if (const pugi::xml_node object = configuration.find(part.owner + ':' + part.name))
      found.push_back(object);
    return found;
  }
  for (const pugi::xml_node set : holder_of(configuration, part).children(part.set.c_str()))
    for (const pugi::xml_node pair : set.children("nvpair"))
      if (attr(pair, "name") == part.name && !set.child("rule")) found.push_back(pair);
  return found;
}

bool same_part(const std::vector<pugi::xml_node>& a, const std::vector<pugi::xml_node>& b) {
  return std::ranges::equal(a, b, [](pugi::xml_node x, pugi::xml_node y) {
    return name_of(x) == "nvpair" ? attr(x, "value") == attr(y, "value") : same_definition(x, y);
  });
}

std::vector<PartDifference> differing_parts(const Objects& a, const Objects& b) {
  std::map<std::string, PartDifference> all;
  for (auto& [key, placed] : parts_of(a))
    all.emplace(key, PartDifference{placed.part, std::move(placed.elements), {}});
  for (auto& [key, placed] : parts_of(b))
    all.try_emplace(key, PartDifference{placed.part, {}, {}}).first->second.b = std::move(placed.elements);
  std::vector<PartDifference> differences;
  for (auto& [key, each] : all)
    if (attr((each.a.empty() ? each.b : each.a).front().parent(), "id") != kAgentRecord &&
        !same_part(each.a, each.b))
      differences.push_back(std::move(each));
  std::ranges::stable_sort(differences, {}, [](const PartDifference& each) {
    return each.part.of == Part::Of::kObject ? kind_named(each.part.owner)->place
                                             : std::numeric_limits<int>::max();
  });
  return differences;
}

bool has_room_for(const Objects& configuration, const PlacedPart& placed) {
  if (placed.part.of != Part::Of::kObject)
    return placed.part.of == Part::Of::kSection || holder_of(configuration, placed.part);
  bool complete = true;
  const auto need = [&](std::string_view id) {
    complete = complete && (id.empty() || configuration.find(id));
  };
  for (const pugi::xml_node object : placed.elements)
    walk(object, [&](pugi::xml_node element) {
      for (const char* name : kRscAttributes) need(attr(element, name));
      need(attr(element, names_object(element) ? "id" : "template"));
    });
  return complete;
}

void put_value(Objects configuration, const PlacedPart& placed) {
  if (placed.part.of == Part::Of::kSection) configuration.make_section(placed.part.owner);
  pugi::xml_node holder = holder_of(configuration, placed.part);
  const std::vector<pugi::xml_node> old = elements_of(configuration, placed.part);
  if (old.size() == 1 && placed.elements.size() == 1 && old.front().attribute("value"))
    return set_attr(old.front(), "value", attr(placed.elements.front(), "value"));
  for (const pugi::xml_node pair : old) {
    pugi::xml_node set = pair.parent();
    set.remove_child(pair);
    if (!set.first_child()) holder.remove_child(set);
  }
  for (const pugi::xml_node pair : placed.elements) {
    pugi::xml_node set = counterpart(holder, pair.parent());
    if (!set) {
      set = insert_in_place(holder, pair.parent());
      set.remove_children();
    }
    insert_in_place(set, pair);
  }
}

void put_object(Objects configuration, const PlacedPart& placed) {
  const std::vector<pugi::xml_node> there = elements_of(configuration, placed.part);
  const pugi::xml_node old = there.empty() ? pugi::xml_node() : there.front();
  if (!placed.elements.empty()) put_copy(configuration, placed.elements.front(), old);
  if (!old) return;
  // What is in a bundle runs in its containers, and nowhere without them.
  for (const pugi::xml_node member : elements(old))
    if (is_resource(member) && name_of(old) != "bundle")
      configuration.section("resources").append_move(member);
  old.parent().remove_child(old);
  if (!placed.elements.empty()) return;
  for (const pugi::xml_node constraint : elements(configuration.section("constraints")))
    if (std::ranges::any_of(kRscAttributes,
                            [&](const char* name) { return attr(constraint, name) == placed.part.name; }) &&
        !configuration.find(placed.part.name))
      constraint.parent().remove_child(constraint);
}

pugi::xml_node counterpart(pugi::xml_node parent, pugi::xml_node old) {
  return parent.find_child([&](pugi::xml_node child) {
    return child.type() == pugi::node_element && name_of(child) == name_of(old) &&
           attr(child, "id") == attr(old, "id") && attr(child, "id-ref") == attr(old, "id-ref");
  });
}

pugi::xml_node insert_in_place(pugi::xml_node parent, pugi::xml_node old) {
  for (pugi::xml_node earlier = old.previous_sibling(); earlier; earlier = earlier.previous_sibling())
    if (const pugi::xml_node there = counterpart(parent, earlier))
      return parent.insert_copy_after(old, there);
  return parent.prepend_copy(old);
}

}  // namespace systole::cib
