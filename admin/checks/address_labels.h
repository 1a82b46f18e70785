// Labels with which ocf:systole:IPaddr2 would not start.
#pragma once

#include "admin/session/workspace.h"
#include "base/local_time.h"

namespace systole::crm {

// Errors for those that the configuration alone shows to be wrong, on any node.
Notes label_mistakes(const cib::Document& document, LocalTime now, const Paths& paths);

// Errors for new or changed addresses with iflabel and without nic. Their label begins with the name of the
// interface that the agent chooses, so it is asked on this member.
Notes validate_new_labels(Workspace& workspace, const cib::Document& before, const cib::Document& after);

}  // namespace systole::crm
