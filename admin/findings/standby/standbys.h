// Findings about nodes that are not ready for a service, and about MariaDB, MySQL and Redis replicas. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/standby/arrivals.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

// For health.
Findings standby_findings(const cib::Document& document, LocalTime now, const ClusterInfo& info);
Findings server_copy_findings(const cib::Document& document, LocalTime now, const pengine::Memory& memory);

// For the check before a disruption, which leads to these arrivals. `before` is the CIB without it.
// The kind kReplication says that a primary would be replaced by a copy that lacks its data.
Findings arrival_findings(const cib::Document& before, LocalTime now, const pengine::Arrivals& arrivals,
                          const pengine::Memory& memory);

}  // namespace systole::cli
