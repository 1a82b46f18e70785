// A cluster-glue plugin's description as a fence agent's metadata. Pure.
#pragma once

#include <string>

#include "base/result.h"

namespace systole::fence::glue {

// From the output of `stonith -m`. There is no action "status": no plugin can read a node's power state.
Result<std::string> agent_metadata(const std::string& described);

}  // namespace systole::fence::glue
