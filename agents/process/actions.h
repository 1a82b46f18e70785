// The actions of ocf:systole:Process.
#pragma once

#include <span>

#include "agents/agent.h"

namespace systole::agents::process {

Agent process_agent();

// For lrmd/watch/watch.h: waits until programs have ended, and prints their subjects, which monitors have
// offered.
Ocf watch_programs(std::span<char*> subjects);

}  // namespace systole::agents::process
