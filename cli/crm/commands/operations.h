// Commands that change single attributes and operations of a resource.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_set(Shell& shell, const Invocation& call);               // configure
bool run_default_timeouts(Shell& shell, const Invocation& call);  // configure
bool run_trace(Shell& shell, const Invocation& call);             // resource
bool run_untrace(Shell& shell, const Invocation& call);           // resource

}  // namespace systole::crm
