// In a loop of colocations one resource has to be placed before its primary. These rules look at the
// colocation that was skipped for that.
#pragma once

#include "pengine/placement/links.h"
#include "pengine/placement/placement.h"

namespace systole::pengine::engine::placing {

// If it is mandatory and its primary has turned out to be stopped, its dependent is not started, nor what
// follows that. What is active stays.
void close_loops(const Cluster& cluster, const Links& links, Placement& placement);

}  // namespace systole::pengine::engine::placing
