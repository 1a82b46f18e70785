// Virtual routers that the import of release 0.3.0 wrote. Their nodes do not listen before they take the
// addresses. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "cib/document.h"
#include "pengine/analysis/cluster_status.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

// The remedy ends with the command line of the next step: first the parameters, and then the rule.
Findings outdated_import_findings(const cib::Document& document, const pengine::ClusterStatus& status,
                                  const ClusterInfo& info);

}  // namespace systole::cli
