// What the running cluster says about votes, for predictions and explanations. The CIB does not hold it.
// Pure.
#pragma once

#include "pengine/analysis/reasons.h"
#include "report/status/cluster_votes.h"

namespace systole::cli {

void complete_quorum(pengine::Quorum& quorum, const ClusterInfo& info);

// Whether a host that this node's corosync.conf lacks has just sent to it. Needs `info` with the ring.
bool hears_unlisted(const ClusterInfo& info);

// These are about a node that is not a member, and need `info` with the ring.
// Why this node takes no frames of it; null if none were refused that it needs.
const ClusterInfo::Refused* refused_frames(const ClusterInfo& info, const ClusterInfo::Node& node);
// It is running, so what is meant for nodes that are off would make two clusters of one.
bool is_heard(const ClusterInfo& info, const ClusterInfo::Node& node);
// It has shut down, was fenced or was confirmed to be off, and has not been seen since.
bool is_known_off(const ClusterInfo& info, const cib::Document& document, const ClusterInfo::Node& node);

}  // namespace systole::cli
