// `crm cluster examine`: has all standbys examined now, and shows each result.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm::standby {

bool run_examine(Shell& shell, const Invocation& call);

}  // namespace systole::crm::standby
