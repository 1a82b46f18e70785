// The finding of `crm cluster health` about pauses and cuts: how long one may last, and how long one has.
// Pure.
#pragma once

#include "admin/findings/finding.h"
#include "cib/document.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

// In the area "timers". Empty for a single node, and if the daemon is too old to tell. `document` may be
// null.
Findings silence_findings(const ClusterInfo& info, const cib::Document* document);

}  // namespace systole::cli
