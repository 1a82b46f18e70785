// The archiver: a process that archives the backlog with this node's archive_command. It goes on after a stop
// of the instance, so that a node in standby pays what it owes. On the primary it also closes the gaps among
// the archive's history files, because PostgreSQL would archive nothing more after a file that is refused.
// And it looks in the archive for the segments that the record counts as missing.
#pragma once

#include "agents/postgresql/instance.h"

namespace systole::agents::postgresql {

// It returns when it has nothing left to archive, or when the daemon is gone.
void run_archiver(Instance& instance, const Layout& layout);
// Starts it if it is needed. `own` is this node's report.
Result<void> keep_archiver(Instance& instance, const Layout& layout, const ClusterFacts& cluster = {},
                           const Report& own = {});

}  // namespace systole::agents::postgresql
