// Whether a corosync.conf lets two partitions have quorum, which rules out watchdog fencing.
#pragma once

#include "membership/config/config.h"

namespace systole::membership {

// Null if at most one partition can have quorum.
inline const char* why_quorum_is_ambiguous(const ClusterConfig& config) {
  const QuorumOptions& quorum = config.quorum;
  if (!quorum.enabled) return "corosync.conf has no quorum provider, so every partition has quorum";
  if (quorum.two_node && config.nodes.size() == 2 && !quorum.device_votes)
    return "with two_node both nodes keep quorum in a split; add a quorum device, or use a fencing device";
  if (quorum.device_votes && quorum.device.master_wins)
    return "with master_wins two partitions can have quorum";
  if (config.provider == Provider::kCorosync && (quorum.last_man_standing || quorum.allow_downscale))
    return "with last_man_standing or allow_downscale, Corosync can give quorum to two partitions";
  return nullptr;
}

}  // namespace systole::membership
