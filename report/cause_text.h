// The causes that an explanation puts first: the cluster's state, failures, missing dependencies, and blocked
// actions. Functions that return whole lines end each with a newline.
#pragma once

#include <string>
#include <vector>

#include "pengine/analysis/explain.h"

namespace systole::report {

// Clauses.
const char* node_state_text(pengine::NodeVerdict::State state);  // "the node is offline"; usable: empty
// "start of web on n2 failed with exit code 6, 'not configured' (no such interface)"
std::string failure_text(const pengine::FailedOperation& failure);
std::string failure_remedy(const pengine::FailedOperation& failure);      // Empty if a cleanup may be enough.
std::string why_left_alone(const pengine::InstancePlacement& placement);  // "it is blocked"

// What keeps the whole cluster from running resources.
struct ClusterConditions {
  pengine::Quorum quorum;
  bool maintenance_mode = false, stop_all = false, fencing_without_device = false;
};
// Why an instance does not run on a node that no score excludes.
std::string why_not_started(const pengine::InstancePlacement& placement, const ClusterConditions& cluster);

// Lines.
std::string conditions_text(const ClusterConditions& cluster);
std::string root_cause_text(const pengine::RootCause& cause, const ClusterConditions& cluster);
std::string blocked_text(const std::vector<pengine::BlockedAction>& blocked);
// What the cluster is about to do, after what it cannot do and why.
std::string transition_text(const pengine::Reasons& reasons,
                            const std::vector<pengine::ActionExplanation>& actions);

}  // namespace systole::report
