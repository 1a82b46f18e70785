#include "admin/findings/unfenceable_nodes.h"

#include <fmt/format.h>

#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/watchdogs.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

// Empty if the node does not say that it has no watchdog.
std::string_view why_unarmed(pugi::xml_node node_state) {
  const std::string_view report = pengine::watchdog_report(node_state);
  return report.starts_with(pengine::kUnarmed) ? report.substr(pengine::kUnarmed.size()) : std::string_view();
}

}  // namespace

std::vector<Finding> unfenceable_node_findings(const cib::Document& document) {
  const pengine::FencingPaths paths(document);
  const auto nodes = document.section("nodes").children("node");
  const pugi::xml_node status = document.section("status");
  const bool watchdogs =
      status.find_child([](pugi::xml_node state) { return pengine::has_armed_watchdog(state); });
  if ((paths.devices().empty() && !watchdogs) || std::distance(nodes.begin(), nodes.end()) < 2) return {};
  std::vector<Finding> findings;
  for (const pugi::xml_node node : nodes) {
    const std::string name = node.attribute("uname").value();
    if (paths.possible(name, {})) continue;
    const pugi::xml_node state = status.find_child_by_attribute("node_state", "uname", name.c_str());
    if (watchdogs && std::string_view(state.attribute("expected").value()) == "down") continue;
    if (const std::string_view why = why_unarmed(state); !why.empty()) {
      findings.push_back({Finding::Grade::kWrong, "fencing",
                          fmt::format("neither a device nor its watchdog can fence {}: {}", printable(name),
                                      printable(std::string(why))),
                          "correct that, or configure a fencing device for the node"});
      continue;
    }
    findings.push_back(
        {Finding::Grade::kWrong, "fencing",
         fmt::format("no device can fence {}: if it fails, its resources are not recovered", printable(name)),
         "name the node in a device's pcmk_host_list or pcmk_host_map, and use that device in its "
         "fencing_topology if it has one"});
  }
  return findings;
}

}  // namespace systole::cli
