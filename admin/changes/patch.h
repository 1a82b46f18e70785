// A changed configuration as a patch that fits one version of the CIB.
#pragma once

#include "admin/edit/note.h"
#include "admin/edit/working_copy.h"
#include "admin/session/session.h"

namespace systole::crm {

// Gives `changed` the version after that of `live`.
cib::Op next_version_patch(const cib::Document& live, cib::Document& changed);
// Asks the cluster whether it would take the change from this user. Returns a warning for each part that the
// cluster would keep as it is.
Result<Notes> would_accept(cli::Session& session, const cib::Document& live, const cib::Document& changed);
// Commits the copy without a merge. kOld, with nothing done, if the configuration is no longer its base.
Result<void> commit_unmerged(cli::Session& session, WorkingCopy& copy);

}  // namespace systole::crm
