// Findings of `crm cluster health` about resources that are blocked to prevent a fencing loop. Pure.
#pragma once

#include <vector>

#include "admin/findings/health.h"

namespace systole::cli {

// One finding in the area "fencing" for each resource and node; none if nothing is blocked.
std::vector<Finding> blocked_resource_findings(const cib::Document& document, WallTime now);

}  // namespace systole::cli
