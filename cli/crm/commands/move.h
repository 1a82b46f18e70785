// move, ban and clear: the location constraints cli-prefer-RSC and cli-ban-RSC-on-NODE, as Pacemaker's
// crm_resource makes them.
#pragma once

#include "base/time.h"
#include "cli/crm/shell.h"

namespace systole::crm {

bool run_move(Shell& shell, const Invocation& call);
bool run_ban(Shell& shell, const Invocation& call);
bool run_clear(Shell& shell, const Invocation& call);

}  // namespace systole::crm
