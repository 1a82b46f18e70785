// Findings about the membership: the ring, the nodes and their releases, quorum, links and clocks. Pure.
#pragma once

#include "admin/findings/health.h"

namespace systole::cli {

Findings membership_findings(const HealthInput& input);

}  // namespace systole::cli
