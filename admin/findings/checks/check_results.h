// Findings about what the health checks of resources have found out, other than a failure. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "base/local_time.h"
#include "cib/document.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::cli {

// Adds to the finding of a degraded monitor what its entry in the history says about its health check.
void add_impairment(pugi::xml_node monitor, Finding& degraded);

// Certificates that are about to expire, and the likely causes of starts that pass their checks nowhere.
Findings check_result_findings(const cib::Document& document, const pengine::ClusterStatus& status,
                               LocalTime now);

}  // namespace systole::cli
