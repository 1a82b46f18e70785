// Findings about a roll or a drill that is under way. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "cib/document.h"

namespace systole::cli {

// A drill keeps this transient attribute of its own node set to the Unix time until which it holds.
inline constexpr const char* kDrillAttribute = "systole-drill";

Findings planned_work_findings(const cib::Document& document, WallTime now);

}  // namespace systole::cli
