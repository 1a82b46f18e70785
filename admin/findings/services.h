// Findings about services: those that are down, and those that are at risk. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/whatif.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

// Services that are down or have no primary, that no replica could take over, that fail again and again,
// that run or ran twice, or whose action is stuck. `now` is by the DC's clock.
Findings service_findings(const cib::Document& document, const pengine::ClusterStatus& status, LocalTime now,
                          const std::vector<FenceEvent>& fencing = {}, const pengine::Memory& memory = {});
Findings unmonitored_findings(const pengine::ClusterStatus& status);
// The single failures that a service would not survive, or a note that they were not tried. `most_work` is as
// in SurveyOptions.
Findings survival_findings(const cib::Document& document, LocalTime now, const pengine::Present& present,
                           std::size_t most_work = 0);

}  // namespace systole::cli
