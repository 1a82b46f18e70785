#include "cib/reading/used_secrets.h"

#include <set>

#include "base/monitor_options.h"
#include "cib/document/configuration_index.h"

namespace systole::cib {

std::vector<UsedSecret> used_secrets(const Document& document, std::string_view reference) {
  const pugi::xml_node configuration = document.root().child("configuration");
  // Most configurations have none, and need no index.
  if (!configuration.find_node(
          [&](pugi::xml_node each) { return reference == each.attribute("value").value(); }))
    return {};
  std::vector<UsedSecret> secrets;
  ConfigurationIndex index(configuration);
  for (const pugi::xml_node resource : index.resources()) {
    if (std::string_view(resource.name()) != "primitive") continue;
    std::set<std::string_view> seen;
    for (const pugi::xml_node owner : {resource, index.template_of(resource)}) {
      for (const ConfigurationIndex::Pair& pair : index.pairs(owner, "instance_attributes")) {
        if (!seen.insert(pair.name).second || pair.value != reference) continue;
        secrets.push_back({resource.attribute("id").value(), std::string(pair.name),
                           index.agent_part(resource, "class") == "stonith"});
      }
      for (const ConfigurationIndex::Pair& pair : index.pairs(owner, "meta_attributes"))
        if (is_health_check_secret(pair.name) && seen.insert(pair.name).second && pair.value == reference)
          secrets.push_back({resource.attribute("id").value(), std::string(pair.name), false});
    }
  }
  return secrets;
}

}  // namespace systole::cib
