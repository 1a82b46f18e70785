#include "admin/edit/parts.h"

#include <algorithm>

#include "admin/edit/put_objects.h"
#include "admin/language/xml.h"
#include "cib/document.h"

namespace systole::crm {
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
pugi::xml_node holder_of(const Configuration& configuration, const Part& part) {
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

Result<void> put_whole_object(Configuration configuration, const PlacedPart& placed) {
  if (placed.elements.empty())
    return configuration.remove({describe(elements_of(configuration, placed.part).front())}).map([](auto&&) {
    });
  const pugi::xml_node original = placed.elements.front();
  const bool is_new = elements_of(configuration, placed.part).empty();
  ReadObjects read = read_objects(cib::to_xml(original), true);
  if (!read.errors.empty()) return fail(Errc::kInvalidConfig, "{}", read.errors.front());
  // Members are parts of their own.
  std::erase_if(read.objects, [&](const Object& object) {
    const std::string id = object_id(object.node());
    return id != placed.part.name && configuration.find_resource(id);
  });
  if (auto put = put_objects(configuration, read.objects, Configuration::Put::kReplace, nullptr); !put)
    return fail(put.error());
  // At its old place, so that an unchanged configuration is equal in its order too.
  for (const pugi::xml_node put :
       is_new ? elements_of(configuration, placed.part) : std::vector<pugi::xml_node>()) {
    const pugi::xml_node place = insert_in_place(put.parent(), original);
    put.parent().insert_move_after(put, place);
    put.parent().remove_child(place);
  }
  return {};
}

void put_value(Configuration configuration, const PlacedPart& placed) {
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

Parts parts_of(const Configuration& configuration) {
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

std::vector<pugi::xml_node> elements_of(const Configuration& configuration, const Part& part) {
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

bool has_room_for(const Configuration& configuration, const PlacedPart& placed) {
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

Result<void> put_part(Configuration configuration, const PlacedPart& placed) {
  if (placed.part.of == Part::Of::kObject) return put_whole_object(configuration, placed);
  put_value(configuration, placed);
  return {};
}

pugi::xml_node counterpart(pugi::xml_node parent, pugi::xml_node old) {
  return parent.find_child_by_attribute(old.name(), "id", old.attribute("id").value());
}

pugi::xml_node insert_in_place(pugi::xml_node parent, pugi::xml_node old) {
  for (pugi::xml_node earlier = old.previous_sibling(); earlier; earlier = earlier.previous_sibling())
    if (const pugi::xml_node there = counterpart(parent, earlier))
      return parent.insert_copy_after(old, there);
  return parent.prepend_copy(old);
}

}  // namespace systole::crm
