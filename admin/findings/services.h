// Findings about services: those that are down, those that are at risk, and those that a change would stop.
// Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/whatif.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

// Services that are down or have no primary, that no replica could take over, that fail again and again, or
// whose action is stuck. `now` is by the DC's clock.
Findings service_findings(const cib::Document& document, const pengine::ClusterStatus& status, LocalTime now,
                          const std::vector<FenceEvent>& fencing = {});
// The outages that would come about through the change, although it does not ask for them.
Findings side_effect_findings(const cib::Document& before, const cib::Document& after, LocalTime now,
                              const pengine::Votes& votes);
// The single failures that a service would not survive. In a large cluster, a note that they were not tried.
Findings survival_findings(const cib::Document& document, LocalTime now, const pengine::Votes& votes);

}  // namespace systole::cli
