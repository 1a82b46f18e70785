// Findings of `crm cluster health` about work that the DC has left undone, or has yet to do. Pure.
#pragma once

#include <vector>

#include "admin/findings/health.h"

namespace systole::cli {

// One finding in the area "plans" for each holdup, and one for each restart and rollout.
std::vector<Finding> holdup_findings(const cib::Document& document);

}  // namespace systole::cli
