#include "cib/document/aliases.h"

#include "cib/document/options.h"

namespace systole::cib {

std::array<std::string_view, 3> names_of_option(std::string_view tag, std::string_view name) {
  const Option* option = tag == "cluster_property_set" ? find_option(OptionScope::kCluster, name)
                         : tag == "meta_attributes"    ? find_option(OptionScope::kResource, name)
                                                       : nullptr;
  return option ? option->names() : std::array<std::string_view, 3>{name};
}

std::vector<pugi::xml_node> pairs_of_option(pugi::xml_node set, std::string_view name) {
  std::vector<pugi::xml_node> pairs;
  for (const std::string_view each : names_of_option(set.name(), name))
    for (const pugi::xml_node pair : set.children("nvpair"))
      if (!each.empty() && each == pair.attribute("name").value()) pairs.push_back(pair);
  return pairs;
}

}  // namespace systole::cib
