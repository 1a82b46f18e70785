// For `crm cluster health`: what fails in this node's daemon beside the cluster's own work.
#pragma once

#include "admin/findings/health.h"

namespace systole::cli {

// Alert agents whose last call failed, and files that cannot be saved. Older daemons report none.
std::vector<Finding> daemon_warning_findings(Session& session);

}  // namespace systole::cli
