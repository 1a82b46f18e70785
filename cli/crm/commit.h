// Commits of the shell, with their messages and questions.
#pragma once

#include "admin/checks/commit.h"
#include "admin/operations/disruption/disruption.h"
#include "cli/crm/shell.h"

namespace systole::crm {

// True: it is in the cluster, and `copy` begins anew from there. False: said why; `copy` is as it was.
// `besides` is what happens together with the change.
bool commit_copy(Shell& shell, WorkingCopy& copy, bool force, bool deep, const Disruption& besides = {});
// The same for an operation's change, which may have only orders. Those are checked, and not sent.
bool commit_change(Shell& shell, Change& change);
// What the change, which is not made yet, would do to the data of replicated databases.
Words remarks_on_switchovers(Shell& shell, const Change& change);
// Makes the checks of commit_copy(), prints the difference and the transition, and commits nothing. False:
// the commit would fail.
bool rehearse_commit(Shell& shell, const WorkingCopy& copy, bool force, bool deep);
// Prints the difference and the transition.
void show_preview(Shell& shell, const WorkingCopy& copy);

}  // namespace systole::crm
