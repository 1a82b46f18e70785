// The shell script that `systole agent new` writes. Pure.
#pragma once

#include <string>

namespace systole::cli::agent {

// A complete agent that supervises a foreground program and its workers. `name` has only letters, digits,
// '_', '-' and '.'.
std::string skeleton(const std::string& name, bool promotable);

}  // namespace systole::cli::agent
