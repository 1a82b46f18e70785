// Notes on the alerts that are disabled or silent, so that nobody forgets them. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "base/local_time.h"
#include "cib/document.h"

namespace systole::cli {

Findings silenced_alert_findings(const cib::Document& document, LocalTime now);
// A `silent-until` that is no date silences nothing.
Findings bad_silence_findings(const cib::Document& document, LocalTime now);

}  // namespace systole::cli
