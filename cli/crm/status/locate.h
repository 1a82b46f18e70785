// `resource locate` and `resource status`: where resources are, and whether they work there.
#pragma once

#include "cli/crm/command.h"

namespace systole::crm {

bool run_locate(Shell& shell, const Invocation& call);
// Without names, its text is the list of resources that `crm status` has. Otherwise it is run_locate().
bool run_resource_status(Shell& shell, const Invocation& call);

}  // namespace systole::crm
