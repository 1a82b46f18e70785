#include "cib/document/aliases.h"

#include "cib/document/options.h"

namespace systole::cib {

std::vector<pugi::xml_node> pairs_of_option(pugi::xml_node set, std::string_view name) {
  const std::string_view tag = set.name();
  const Option* option = tag == "cluster_property_set" ? find_option(OptionScope::kCluster, name)
                         : tag == "meta_attributes"    ? find_option(OptionScope::kResource, name)
                                                       : nullptr;
  std::vector<pugi::xml_node> pairs;
  for (const std::string_view each : option ? option->names() : std::array<std::string_view, 3>{name})
    for (const pugi::xml_node pair : set.children("nvpair"))
      if (!each.empty() && each == pair.attribute("name").value()) pairs.push_back(pair);
  return pairs;
}

}  // namespace systole::cib
