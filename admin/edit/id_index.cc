#include "admin/edit/id_index.h"

#include "admin/language/kinds.h"
#include "admin/language/xml.h"

namespace systole::crm {

IdIndex::IdIndex(pugi::xml_node configuration) {
  walk(configuration, [&](pugi::xml_node element) {
    if (has_unique_id(element)) holders_.emplace(attr(element, "id"), element);
  });
}

pugi::xml_node IdIndex::holder(std::string_view id) const {
  const auto found = holders_.find(std::string(id));
  return found == holders_.end() ? pugi::xml_node{} : found->second;
}

pugi::xml_node IdIndex::resource(std::string_view id) const {
  const auto element = holder(id);
  return is_resource(element) ? element : pugi::xml_node{};
}

void IdIndex::add(pugi::xml_node tree) {
  walk(tree, [&](pugi::xml_node part) {
    if (!has_unique_id(part)) return;
    const std::string base(attr(part, "id"));
    // A resource is never renamed: the schema refuses one that is there twice.
    if (holders_.emplace(base, part).first->second == part || is_resource(part)) return;
    std::string id;
    for (int number = 0; id.empty() || !holders_.emplace(id, part).second; ++number)
      id = base + '-' + std::to_string(number);
    set_attr(part, "id", id);
  });
}

void IdIndex::forget(pugi::xml_node element) {
  const auto found = holders_.find(std::string(attr(element, "id")));
  if (found != holders_.end() && found->second == element) holders_.erase(found);
}

void IdIndex::remove(pugi::xml_node tree) {
  walk(tree, [&](pugi::xml_node part) { forget(part); });
}

void IdIndex::remove_own_parts(pugi::xml_node object) {
  forget(object);
  for (const auto part : elements(object))
    if (!is_resource(part)) remove(part);
}

}  // namespace systole::crm
