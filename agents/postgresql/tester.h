// The tester: a process that writes and flushes a small file on the disks of the data and of the WAL, once a
// second. It hangs when they do. Instance::disk() gives what it has found.
#pragma once

#include "agents/postgresql/instance.h"

namespace systole::agents::postgresql {

// It returns when the instance is stopped, or when it cannot note a result, which would look like a hang.
void run_tester(Instance& instance, const Layout& layout);

}  // namespace systole::agents::postgresql
