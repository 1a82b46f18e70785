#include "cib/document/references.h"

#include <fmt/format.h>

namespace systole::cib {

pugi::xml_node References::resolve(pugi::xml_node element) {
  const std::string_view id = element.attribute("id-ref").value();
  return id.empty() ? element : find(element, element.name(), id);
}

pugi::xml_node References::template_of(pugi::xml_node primitive) {
  const std::string_view id = primitive.attribute("template").value();
  return id.empty() ? pugi::xml_node() : find(primitive, "template", id);
}

pugi::xml_node References::find(pugi::xml_node element, std::string_view tag, std::string_view id) {
  if (by_id_.empty()) {
    const pugi::xml_node configuration = element.root().child("cib").child("configuration");
    (configuration ? configuration : element.root()).find_node([this](pugi::xml_node each) {
      const pugi::xml_attribute own = each.attribute("id");
      if (own && !each.attribute("id-ref")) by_id_.emplace(own.value(), each);
      return false;
    });
  }
  const auto [first, last] = by_id_.equal_range(id);
  for (auto at = first; at != last; ++at)
    if (at->second.name() == tag) return at->second;
  note(fmt::format("The reference to {} '{}' is ignored: there is no such element", tag, id));
  return {};
}

}  // namespace systole::cib
