#include "cli/findings/failed_resources.h"

#include <fmt/ranges.h>

#include <set>

#include "cli/session/output.h"

namespace systole::cli {
namespace {

std::string without_instance(const std::string& id) { return id.substr(0, id.find(':')); }

}  // namespace

std::vector<Finding> failed_resource_findings(const ClusterView& view, const ClusterInfo& info) {
  std::set<std::string> wanted, working;
  for (const ResourceView& resource : view.resources) {
    for (const ResourceView* primitive : primitives_of(resource)) {
      if (!primitive->disabled && !primitive->orphaned) wanted.insert(without_instance(primitive->id));
      if (primitive->active() && !primitive->failed) working.insert(without_instance(primitive->id));
    }
  }
  std::map<std::string, std::set<std::string>> failed_on;
  std::map<std::string, std::string> reasons;
  for (const OperationView& failure : view.failures) {
    const std::string id = without_instance(failure.resource);
    failed_on[id].insert(failure.node);
    if (!failure.exit_reason.empty()) reasons[id] = ": " + failure.exit_reason;
  }
  std::vector<Finding> findings;
  for (const auto& [id, nodes] : failed_on) {
    if (!wanted.contains(id) || working.contains(id)) continue;
    bool everywhere = true;
    for (const ClusterInfo::Node& node : info.nodes)
      everywhere = everywhere && (!node.member || nodes.contains(node.name));
    findings.push_back(
        {Finding::Grade::kWrong, "resource",
         printable(fmt::format("{} is not running and has failed on {}{}{}", id,
                               everywhere ? "all nodes: " : "", fmt::join(nodes, ", "), reasons[id])),
         printable(fmt::format("crm explain {0}; when the cause is mended: crm resource cleanup {0}", id))});
  }
  return findings;
}

}  // namespace systole::cli
