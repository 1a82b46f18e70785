// Which changes of corosync.conf a running ring may make without risking two quorate partitions. Pure.
#pragma once

#include <functional>
#include <optional>

#include "membership/config/config.h"
#include "membership/quorum/quorum.h"

namespace systole::membership {

// `others`: nodes outside the view are heard.
Result<void> may_change(const ClusterConfig& now, const ClusterConfig& next, const QuorumJudge& judge,
                        NodeId self, bool others);
// How to get from `now` to `next`. Nothing: in one change. Several nodes are removed one after the other,
// and then this is `now` without one of them. It fails unless may_change() allows every step.
Result<std::optional<ClusterConfig>> first_step(const ClusterConfig& now, const ClusterConfig& next,
                                                QuorumJudge judge, NodeId self, bool others);
// The part of may_change() about another section quorum.device that needs no votes to be counted.
Result<void> may_change_device(const ClusterConfig& now, const ClusterConfig& next, const View& view);
// A configured node that is not a member; null: all are.
const ConfiguredNode* first_absent(const ClusterConfig& config, const View& view);
// Whether a working link to each member stays unchanged, for a member that misses the change.
Result<void> keeps_links(const ClusterConfig& now, const ClusterConfig& next, const View& view, NodeId self,
                         const std::function<bool(NodeId, unsigned link)>& is_up);
// Whether the tie breaker must be suspended during the change.
bool ties_must_rest(const ClusterConfig& next, const QuorumJudge& judge);

}  // namespace systole::membership
