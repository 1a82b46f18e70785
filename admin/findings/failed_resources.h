// For `crm cluster health`: resources that a failure blocks, that have failed and run nowhere, or that their
// failures keep off a node.
#pragma once

#include "admin/findings/health.h"
#include "report/status/cluster_view.h"

namespace systole::cli {

std::vector<Finding> failed_resource_findings(const ClusterView& view, const ClusterInfo& info);
// Resources that the record of a failed stop blocks, or keeps off a node.
Findings stop_failure_findings(const cib::Document& document, LocalTime now);
// Resources that work, so that nothing else shows that they have lost a replica or a place to go.
std::vector<Finding> kept_off_findings(const cib::Document& document, const ClusterView& view, LocalTime now);

}  // namespace systole::cli
