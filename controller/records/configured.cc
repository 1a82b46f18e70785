#include "controller/records/configured.h"

#include <algorithm>

#include "base/text.h"
#include "cib/document/values.h"

namespace systole::controller {
namespace {

// "ip-10.0.0.1", "podman-0", or of the connection to what is inside only "0".
bool is_part(std::string_view name) {
  if (name.starts_with("ip-")) return true;
  for (const std::string_view agent : {"docker-", "podman-", "rkt-"})
    if (name.starts_with(agent)) return all_digits(name.substr(agent.size()));
  return all_digits(name);
}

}  // namespace

bool skips_probes(pugi::xml_node cib) {
  const pugi::xml_node configuration = cib.child("configuration");
  const auto switched_off = [](const pugi::xpath_node& pair) {
    return cib::parse_boolean(pair.node().attribute("value").value()) == false;
  };
  return std::ranges::any_of(configuration.select_nodes("crm_config//nvpair[@name='enable-startup-probes']"),
                             switched_off) ||
         configuration.select_node(
             "constraints/rsc_location[@resource-discovery='never']"
             "[not(@score='-INFINITY' or rule[@score='-INFINITY'])]");
}

ConfiguredResources::ConfiguredResources(pugi::xml_node element) {
  for (const pugi::xpath_node& found : element.select_nodes("descendant-or-self::primitive"))
    primitives_.insert(found.node().attribute("id").value());
  for (const pugi::xpath_node& found : element.select_nodes(".//nvpair[@name='remote-node']"))
    primitives_.insert(found.node().attribute("value").value());
  for (const pugi::xpath_node& found : element.select_nodes("descendant-or-self::bundle"))
    bundles_.push_back(std::string(found.node().attribute("id").value()) + "-");
}

bool ConfiguredResources::has(std::string_view history) const {
  return primitives_.contains(history) || primitives_.contains(without_instance(history)) ||
         std::ranges::any_of(bundles_, [&](const std::string& prefix) {
           return history.starts_with(prefix) && is_part(history.substr(prefix.size()));
         });
}

}  // namespace systole::controller
