// Findings about an upgrade that is not finished: members of different releases, or a daemon that was not
// restarted after its package was installed. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "report/status/releases.h"

namespace systole::cli {

Findings release_findings(const Releases& releases);

}  // namespace systole::cli
