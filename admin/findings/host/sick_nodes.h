// Members that say that they cannot store or execute.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::cli {

Findings sick_node_findings(const pengine::ClusterStatus& status);
bool has_sick_disk(const pengine::ClusterStatus& status, const std::string& node);

}  // namespace systole::cli
