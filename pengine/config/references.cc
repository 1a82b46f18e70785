#include "pengine/config/references.h"

#include <fmt/format.h>

namespace systole::pengine::engine {

pugi::xml_node References::resolve(pugi::xml_node element) {
  const std::string_view id = element.attribute("id-ref").value();
  if (id.empty()) return element;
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
    if (std::string_view(at->second.name()) == element.name()) return at->second;
  note(fmt::format("The reference to {} '{}' is ignored: there is no such element", element.name(), id));
  return {};
}

}  // namespace systole::pengine::engine
