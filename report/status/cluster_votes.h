// The votes and the memory of the running cluster, for predictions. The CIB does not hold them. Pure.
#pragma once

#include <algorithm>

#include "pengine/analysis/whatif.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

inline pengine::Present present_of(const ClusterInfo& info) {
  pengine::Votes votes{static_cast<int>(info.expected_votes), info.two_node, false};
  for (const ClusterInfo::Node& node : info.nodes) votes.of_node[node.name] = static_cast<int>(node.votes);
  votes.device = info.device_casts ? static_cast<int>(info.device_votes) : 0;
  // Only an answer with the ring says who gets the vote. Any node that reaches a disk can take its vote over.
  if (std::ranges::any_of(info.nodes, &ClusterInfo::Node::device_casts))
    for (const ClusterInfo::Node& node : info.nodes)
      if (node.member && !(info.device_is_disk ? node.device_alive : node.device_casts))
        votes.without_device.insert(node.name);
  votes.tie_breaker = info.auto_tie_breaker;
  votes.without_majority = info.engine || info.last_man_standing || info.allow_downscale;
  for (const ClusterInfo::Node& node : info.nodes)
    if (node.member && node.lacks_two_node) votes.without_two_node.insert(node.name);
  return {std::move(votes), info.memory};
}

}  // namespace systole::cli
