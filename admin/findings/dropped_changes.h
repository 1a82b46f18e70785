// The findings of `crm cluster health` about configuration changes that were dropped at a merge.
#pragma once

#include <vector>

#include "admin/findings/health.h"

namespace systole::cli {

// One finding for each change, up to a limit; none if there are no changes.
std::vector<Finding> dropped_change_findings(const std::vector<DroppedChange>& changes);

}  // namespace systole::cli
