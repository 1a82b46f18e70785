// The keeper: a small process that is the parent of a resource's program. It logs the program's output,
// adopts its orphans, and records how it ends. It needs no daemon, and ends with the last of its descendants.
#pragma once

#include <string>

#include "agents/process/family.h"
#include "agents/process/program.h"

namespace systole::agents::process {

// Starts a keeper and the program, and waits for the program's start_wait. The error says why the program
// could not be started, or how it has ended. `name` is the resource's, and `record` the path of its record.
Result<void> launch(const Program& program, const Family& family, const std::string& name,
                    const std::string& record);

}  // namespace systole::agents::process
