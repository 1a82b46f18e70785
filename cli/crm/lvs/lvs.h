// `crm lvs`: the load balancer's real servers.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

const Level& lvs_level();

bool run_lvs_status(Shell& shell, const Invocation& call);
// These show the progress. Without a timeout, they wait for as long as it takes.
bool wait_until_drained(Shell& shell, const Drain& drain, std::optional<Milliseconds> timeout);
bool wait_until_serving(Shell& shell, const Drain& drain, std::optional<Milliseconds> timeout);
// Waits for the cluster, and says what became of the reload on each node.
bool confirm_reload(Shell& shell, const Words& ids);

}  // namespace systole::crm
