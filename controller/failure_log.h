// The DC's log of operations that failed on other nodes, so that it shows why a resource is recovered.
#pragma once

#include <string>

#include "base/log.h"

namespace systole::controller {

// `results`: the XML of a node's change of its operation history. The node `self` logs its own failures.
void log_failures_of_others(const Logger& log, const std::string& results, const std::string& self);

}  // namespace systole::controller
