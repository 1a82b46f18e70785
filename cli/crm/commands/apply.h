// configure apply: makes the configuration equal to a file, and says whether that changed it.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_apply(Shell& shell, const Invocation& call);

}  // namespace systole::crm
