// `crm resource reload`.
#pragma once

#include "cli/crm/command.h"

namespace systole::crm {

bool run_resource_reload(Shell& shell, const Invocation& call);

}  // namespace systole::crm
