// Commits of the shell, with their messages and questions.
#pragma once

#include "admin/checks/commit.h"
#include "cli/crm/shell.h"

namespace systole::crm {

// True: it is in the cluster, and `copy` begins anew from there. False: said why; `copy` is as it was.
bool commit_copy(Shell& shell, WorkingCopy& copy, bool force, bool deep);
// Asks a person at a terminal if the change would take down a service that it does not ask to stop, or would
// get a node fenced. True where nobody can be asked.
bool consents(Shell& shell, const WorkingCopy& copy, const std::vector<Order>& orders = {});
// What the change, which is not made yet, would do to the data of replicated databases.
Words remarks_on_switchovers(Shell& shell, const Change& change);
// Makes the checks of commit_copy(), prints the difference and the transition, and commits nothing. False:
// the commit would fail.
bool rehearse_commit(Shell& shell, const WorkingCopy& copy, bool force, bool deep);
// Prints the difference and the transition.
void show_preview(Shell& shell, const WorkingCopy& copy);

}  // namespace systole::crm
