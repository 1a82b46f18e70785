#include "pengine/analysis/verdict/left_services.h"

#include <fmt/format.h>

#include <algorithm>

#include "pengine/analysis/reasons.h"

namespace systole::pengine {

// A fencing device and a connection end with their node's daemon.
bool has_left_services(const ClusterStatus& status, const NodeStatus& node) {
  if (node.kind != NodeStatus::Kind::kMember || node.reachable || node.lost) return false;
  for (const ResourceStatus& top : status.resources)
    for (const ResourceStatus* each : top.primitives())
      if (!each->managed && std::ranges::contains(each->nodes, node.name) &&
          !each->agent.starts_with("stonith:") && each->agent != "ocf:pacemaker:remote")
        return true;
  return false;
}

std::string left_services_text(const std::string& node) {
  return fmt::format(
      "the node has left resources running, which were not managed when it was stopped. Start the cluster "
      "there "
      "again. Or make sure that the node is off, then run: {}",
      start_without({node}));
}

}  // namespace systole::pengine
