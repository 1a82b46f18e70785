// What the configuration shows to be wrong with the health checks of resources (base/monitor_options.h).
// Pure.
#pragma once

#include "admin/edit/note.h"
#include "admin/findings/finding.h"
#include "base/local_time.h"
#include "cib/document.h"

namespace systole::crm {

Note check_note(Note::Severity severity, std::string_view id, std::string_view text);

// Checks that are invalid, that are set where they have no effect, that no monitor repeats, that no start can
// pass, or that a member's release cannot run.
Notes health_check_mistakes(const cib::Document& document, LocalTime now);
cli::Findings check_mistake_findings(const cib::Document& document, LocalTime now);  // The same, for health.

}  // namespace systole::crm
