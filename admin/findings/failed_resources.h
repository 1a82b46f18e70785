// For `crm cluster health`: resources that a failure blocks, that have failed and run nowhere, or that their
// failures keep off a node.
#pragma once

#include <map>

#include "admin/findings/health.h"
#include "report/status/cluster_view.h"

namespace systole::cli {

struct FailureWords {
  std::string task, exit_reason;
};
using FailuresByNode = std::map<std::string, FailureWords>;
std::string failures_text(const FailuresByNode& failures);  // "n1, n3 (start: disk full); n2 (monitor)"
// "db is down and has failed on all nodes: ..."
std::string failed_everywhere_text(const std::string& id, const FailuresByNode& failures,
                                   const std::vector<std::string>& members);

Findings blocked_findings(const pengine::ClusterStatus& status);
// For a user who sees only part of the CIB, from which nothing can be planned.
std::vector<Finding> failed_resource_findings(const ClusterView& view, const ClusterInfo& info);
// Resources that the record of a failed stop blocks, or keeps off a node.
Findings stop_failure_findings(const cib::Document& document, LocalTime now);
// Resources that work, so that nothing else shows that they have lost a replica or a place to go.
std::vector<Finding> kept_off_findings(const cib::Document& document, const ClusterView& view, LocalTime now);

}  // namespace systole::cli
