// What the running cluster says about votes, for predictions and explanations. The CIB does not hold it.
// Pure.
#pragma once

#include "pengine/analysis/reasons.h"
#include "pengine/analysis/whatif.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

pengine::Votes votes_of(const ClusterInfo& info);
void complete_quorum(pengine::Quorum& quorum, const ClusterInfo& info);

}  // namespace systole::cli
