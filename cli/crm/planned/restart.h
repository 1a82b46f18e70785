// `crm resource restart`, also with --rolling.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_restart(Shell& shell, const Invocation& call);

}  // namespace systole::crm
