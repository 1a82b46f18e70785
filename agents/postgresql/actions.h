// ocf:systole:PostgreSQL: the actions that the cluster calls.
#pragma once

#include "agents/agent.h"
#include "agents/postgresql/instance.h"

namespace systole::agents::postgresql {

Agent postgresql_agent();
int run_in_background(Process process);  // The main function of each.

}  // namespace systole::agents::postgresql
