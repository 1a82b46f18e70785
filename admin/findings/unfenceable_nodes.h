// Findings of `crm cluster health` about nodes that no configured device can fence. Pure.
#pragma once

#include <vector>

#include "admin/findings/health.h"

namespace systole::cli {

// One finding in the area "fencing" for each such node, by host lists, host maps and the topology. None if
// there is no enabled device or armed watchdog at all, or only one node. An armed watchdog counts as a
// device; with stonith-watchdog-timeout, the finding says why a member has none.
std::vector<Finding> unfenceable_node_findings(const cib::Document& document);

}  // namespace systole::cli
