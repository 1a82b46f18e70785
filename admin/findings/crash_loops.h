// Findings of `crm cluster health` about members whose daemon crashes again and again. Pure.
#pragma once

#include <vector>

#include "admin/findings/health.h"

namespace systole::cli {

// One finding in the area "nodes" for each such member.
std::vector<Finding> crash_loop_findings(const cib::Document& document, WallTime now);

}  // namespace systole::cli
