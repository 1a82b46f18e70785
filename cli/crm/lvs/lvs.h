// `crm lvs`: the load balancer's real servers.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

const Level& lvs_level();

bool run_lvs_status(Shell& shell, const Invocation& call);

}  // namespace systole::crm
