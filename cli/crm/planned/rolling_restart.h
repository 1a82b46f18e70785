// resource restart --rolling
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_rolling_restart(Shell& shell, const std::string& resource);

}  // namespace systole::crm
