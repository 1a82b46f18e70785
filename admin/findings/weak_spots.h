// Findings about what runs now, and stands in the way of a recovery. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::cli {

// Monitors that report a degraded service, and nodes on which an agent or its software is not installed.
Findings agent_findings(const cib::Document& document, LocalTime now);
// Maintenance, unmanaged resources, nodes in standby, and the constraints that a move or a ban has left.
Findings intervention_findings(const cib::Document& document, const pengine::ClusterStatus& status);

}  // namespace systole::cli
