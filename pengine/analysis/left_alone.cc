#include "pengine/analysis/left_alone.h"

#include "cib/document/values.h"
#include "pengine/observed/attribution.h"

namespace systole::pengine {

std::set<std::string> left_alone(const cib::Document& document, LocalTime now, std::string_view node,
                                 const std::vector<std::string>& resources) {
  if (resources.empty()) return {};
  const engine::Configuration config = engine::read_configuration(document, now);
  const engine::NodeId host = config.find_node(node);
  const bool whole_node = host && cib::is_true(config[host].attributes.get("maintenance"));
  std::set<std::string> found;
  for (const std::string& resource : resources) {
    const engine::ResourceId id = engine::configured_owner(config, resource);
    if (id && (whole_node || !config.settings(id).managed)) found.insert(resource);
  }
  return found;
}

}  // namespace systole::pengine
