// Findings about what agents on remote nodes, in guests and in bundles may not do. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "base/local_time.h"
#include "cib/document.h"

namespace systole::cli {

// The calls that members have refused.
Findings refusal_findings(const cib::Document& document, WallTime now);
// Resources whose agents will be refused a write that they need. It is wrong if they are active on such a
// node.
Findings lacking_rights_findings(const cib::Document& document, LocalTime now);

}  // namespace systole::cli
