// Ending the processes of one resource, and proving that none is left.
//
// The program is told first, because it may wait for its workers. The others are told when it has ended, or
// when most of the time has passed. What is left near the end of the time is killed.
#pragma once

#include <string>

#include "agents/process/family.h"

namespace systole::agents::process {

// Succeeds when no process is left, and then removes the record, whose path is `record`.
Result<void> end_all(Family& family, const std::string& record, Duration time);

}  // namespace systole::agents::process
