#include "cli/findings/unfenceable_nodes.h"

#include <fmt/format.h>

#include "cli/output.h"
#include "pengine/fencing_paths.h"

namespace systole::cli {

std::vector<Finding> unfenceable_node_findings(const cib::Document& document) {
  const pengine::FencingPaths paths(document);
  const auto nodes = document.section("nodes").children("node");
  if (paths.devices().empty() || std::distance(nodes.begin(), nodes.end()) < 2) return {};
  std::vector<Finding> findings;
  for (const pugi::xml_node node : nodes) {
    const std::string name = node.attribute("uname").value();
    if (paths.possible(name, {})) continue;
    findings.push_back(
        {Finding::Grade::kWrong, "fencing",
         fmt::format("no device can fence {}: if it fails, its resources are not recovered", printable(name)),
         "name the node in a device's pcmk_host_list or pcmk_host_map, and use that device in its "
         "fencing_topology if it has one"});
  }
  return findings;
}

}  // namespace systole::cli
