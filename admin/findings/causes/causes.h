// Which findings have the same cause: what fills Finding::follows. Pure.
//
// A check sets `follows` to the nearest cause that it knows of. trace_causes() then replaces that with the
// finding at the end of the chain.
#pragma once

#include <string>
#include <vector>

#include "admin/findings/finding.h"
#include "pengine/analysis/service_review.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

inline constexpr const char* kRollIdentity = "roll/roll/";
// Stands for the finding that a resource is down, whichever kind that has.
std::string outage_identity(const std::string& resource);

// Empty if the outage has a cause of its own.
std::string nearest_cause(const pengine::Outage& outage, const pengine::Reasons& reasons);

// If a cause has no finding, as a resource that was stopped on purpose, its first effect stands for it.
void trace_causes(Findings& findings, const std::vector<FenceEvent>& fencing);

}  // namespace systole::cli
