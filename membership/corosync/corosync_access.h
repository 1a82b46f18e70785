// Lets a user other than root use the Corosync that runs on this host; see "uidgid" in corosync.conf(5).
#pragma once

#include <string>

#include "base/log.h"
#include "base/ports.h"
#include "base/result.h"

namespace systole::membership {

// For good by a file in uidgid.d beside `conf` (corosync.conf), and at once in the Corosync that runs. That
// is tried for 2 s, or for 30 s if the file is new and Corosync is starting. Call it as root. Errors: those
// of writing the file; kUnavailable, when no Corosync answers. One that starts later reads the file.
Result<void> admit_to_corosync(Files& files, const std::string& conf, unsigned uid, const Logger& log);

}  // namespace systole::membership
