// Findings of `crm cluster health` about the host on which it runs. Pure.
#pragma once

#include "admin/findings/health.h"

namespace systole::cli {

// The area "disk": the free space where the daemon writes.
Findings disk_findings(const HealthInput& input);
// The area "files": whether corosync.conf and the key would let this node start again.
Findings file_findings(const HealthInput& input);

}  // namespace systole::cli
