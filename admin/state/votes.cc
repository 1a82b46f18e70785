#include "admin/state/votes.h"

namespace systole::cli {

pengine::Votes votes_of(const ClusterInfo& info) {
  pengine::Votes votes{static_cast<int>(info.expected_votes), info.two_node, false};
  for (const ClusterInfo::Node& node : info.nodes) votes.of_node[node.name] = static_cast<int>(node.votes);
  votes.device = info.device_casts ? static_cast<int>(info.device_votes) : 0;
  votes.tie_breaker = info.auto_tie_breaker;
  return votes;
}

void complete_quorum(pengine::Quorum& quorum, const ClusterInfo& info) {
  quorum = {.held = info.quorate,
            .policy = quorum.policy,
            .two_node = info.two_node,
            .waits_for_all = info.waiting_for_all};
  for (const ClusterInfo::Node& node : info.nodes)
    (node.member ? quorum.present : quorum.absent).push_back(node.name);
}

}  // namespace systole::cli
