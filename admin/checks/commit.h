// The way of a change into the cluster: it is merged into what the cluster has by now, reviewed, and sent as
// a patch, again from the start if somebody else was faster.
#pragma once

#include "admin/checks/judge.h"
#include "admin/edit/working_copy.h"

namespace systole::crm {

struct Scrutiny {
  bool force = false;  // Errors become warnings.
  bool deep = false;   // As for judge().
};

// All checks of a commit: judge(), the agents' validation, and remote nodes. Its effect on the services is
// for assess().
Notes review(Workspace& workspace, const cib::Document& live, const cib::Document& changed,
             Scrutiny scrutiny);

// The copy's changes on top of the present CIB. Conflicts are added to `notes`.
Result<WorkingCopy> rebased(Workspace& workspace, const WorkingCopy& copy, Notes& notes);

// `approve` is shown conflicts, the review, and the change as it would be sent. If it says no, the result is
// false and `copy` is as it was. After a commit, `copy` begins anew from there.
Result<bool> commit(Workspace& workspace, WorkingCopy& copy, Scrutiny scrutiny,
                    const std::function<bool(const Notes&, const WorkingCopy& merged)>& approve);

}  // namespace systole::crm
