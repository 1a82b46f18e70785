// The file quorum-NODEID.cluster says which cluster the quorum state in quorum-NODEID was stored for. That
// state can give a single node quorum, so a reused host must not apply it to its new cluster.
#pragma once

#include "base/log.h"
#include "base/ports.h"
#include "membership/config/config.h"

namespace systole::membership {

// Before RingState::begin_life(). Sets the quorum state aside if it was stored under another cluster_name.
// With another cluster_uuid or other nodes the cluster may still be the same, so the state stays, but this
// node also needs a majority of the configured nodes until it has met them. Errors: those of Files.
Result<void> claim_quorum_state(Files& files, const std::string& directory, NodeId self,
                                const ClusterConfig& config, const Logger& log);
// When corosync.conf has been reloaded.
void record_quorum_owner(Files& files, const std::string& directory, NodeId self, const ClusterConfig& config,
                         const Logger& log);

}  // namespace systole::membership
