// crm cluster test-alert: the daemons call the alert agents, and say how that went.
#pragma once

#include "cli/crm/command.h"

namespace systole::crm {

bool run_test_alert(Shell& shell, const Invocation& call);

}  // namespace systole::crm
