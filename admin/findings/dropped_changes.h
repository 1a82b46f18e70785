// The findings of `crm cluster health` about configuration changes that were dropped at a merge, and
// about configurations that were set aside.
#pragma once

#include <vector>

#include "admin/findings/health.h"
#include "cib/identity/notice.h"

namespace systole::cli {

// One finding for each change, up to a limit; none if there are no changes.
std::vector<Finding> dropped_change_findings(const std::vector<DroppedChange>& changes);
// `document` is the cluster's whole CIB, or null.
std::vector<Finding> notice_findings(const std::vector<cib::Notice>& notices, const cib::Document* document);

}  // namespace systole::cli
