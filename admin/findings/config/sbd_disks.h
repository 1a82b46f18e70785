// What the members have reported about their SBD disks (cib/fencing/sbd_report.h). Pure.
#pragma once

#include "admin/findings/finding.h"
#include "base/local_time.h"
#include "cib/document.h"

namespace systole::cli {

// One finding for each disk on each of `members`, and one for each setting that defeats fencing through them.
// None in a cluster that uses neither Systole's reader nor the device stonith:sbd.
Findings sbd_disk_findings(const cib::Document& document, LocalTime now,
                           const std::vector<std::string>& members);

}  // namespace systole::cli
