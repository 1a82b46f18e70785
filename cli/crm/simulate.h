// What the scheduler would do, and whether a resource runs: the shell's views on the other modules.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_simulate(Shell& shell, const Invocation& call);
// Shows what would happen in `document`. `words`: scores, utilization, actions, nograph, v...
bool simulate_document(Shell& shell, const Invocation& call, cib::Document document, bool execute);
bool run_scores(Shell& shell, const Invocation& call);

}  // namespace systole::crm
