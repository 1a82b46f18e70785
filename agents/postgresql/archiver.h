// The archiver: a process that archives the backlog with this node's archive_command. It goes on after a stop
// of the instance, so that a node in standby pays what it owes.
#pragma once

#include "agents/postgresql/instance.h"

namespace systole::agents::postgresql {

// It returns when the backlog is empty, or when the daemon is gone.
void run_archiver(Instance& instance, const Layout& layout);
Result<void> keep_archiver(Instance& instance, const Layout& layout);  // Starts it if it is needed.

}  // namespace systole::agents::postgresql
