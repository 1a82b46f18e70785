// The shell script that `systole agent new` writes. Pure.
#pragma once

#include <string>

namespace systole::cli::agent {

// A complete agent that has ocf:systole:Process run a foreground program. `name` has only letters, digits,
// '_', '-' and '.'. `own_agents` is the directory of our agents.
std::string skeleton(const std::string& name, bool promotable, const std::string& own_agents);

}  // namespace systole::cli::agent
