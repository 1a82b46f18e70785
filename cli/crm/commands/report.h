// `crm report`: an archive of this node's view of the cluster, for whoever is to find a fault.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_report(Shell& shell, const Invocation& call);

}  // namespace systole::crm
