// Findings about which host is which node: twins, and nodes that only the CIB still has.
#pragma once

#include <optional>

#include "admin/findings/health.h"

namespace systole::cli {

// This host is a twin of a running node. Nothing else that it knows of the cluster is worth telling then.
std::optional<Finding> own_twin_finding(const ClusterInfo& info);

// Nodes that have a twin, and entries of the nodes section that corosync.conf lacks.
Findings node_identity_findings(const HealthInput& input);

}  // namespace systole::cli
