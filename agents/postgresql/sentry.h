// The sentry: a process beside the keeper that never touches the database's disk, and so goes on when that
// hangs. It publishes the node's pulse, and does what decide() says of a sick disk.
#pragma once

#include "agents/postgresql/instance.h"

namespace systole::agents::postgresql {

// It returns when the instance is stopped.
void run_sentry(Instance& instance);

}  // namespace systole::agents::postgresql
