// Findings of `crm cluster health` about work that the DC has left undone. Pure.
#pragma once

#include <vector>

#include "admin/findings/health.h"

namespace systole::cli {

// One finding in the area "plans" for each holdup.
std::vector<Finding> holdup_findings(const cib::Document& document);

}  // namespace systole::cli
