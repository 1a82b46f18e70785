// Findings about a roll or a drill that is under way. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "cib/document.h"
#include "cib/reading/roll.h"

namespace systole::cli {

Findings planned_work_findings(const cib::Document& document, WallTime now);

// Nothing if there is no roll, or if it has halted or is overdue.
std::optional<cib::roll::Record> proceeding_roll(const cib::Document& document, WallTime now);
// Makes a note of a wrong finding that such a roll alone explains. The roll itself still waits for its end.
void excuse_by_roll(Finding& finding);
inline constexpr const char* kFollowRoll = "crm cluster roll --follow shows its progress";

}  // namespace systole::cli
