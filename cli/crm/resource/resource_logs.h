// `crm resource logs`.
#pragma once

#include "cli/crm/command.h"

namespace systole::crm {

bool run_resource_logs(Shell& shell, const Invocation& call);

}  // namespace systole::crm
