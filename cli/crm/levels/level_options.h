// The shell's options by name, for `options set` and `crm -o`.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

// False: said why.
bool set_option(Shell& shell, std::string name, const std::string& value);

}  // namespace systole::crm
