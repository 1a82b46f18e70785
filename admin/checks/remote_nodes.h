// What a change does to remote nodes and to the control ports of bundles. These are only warnings.
#pragma once

#include "admin/edit/note.h"
#include "admin/language/words.h"
#include "admin/session/workspace.h"
#include "base/local_time.h"
#include "cib/document.h"

namespace systole::crm {

// Tries the remote nodes to which the cluster would begin to connect, or connect at another address. Nothing
// is contacted for a file or a shadow, nor for a change that the cluster would refuse to this user.
Notes try_new_remote_nodes(Workspace& workspace, const cib::Document& before, const cib::Document& after);

// Those of the remote nodes `names` whose daemon takes no connection from this host, or could not be tried.
Words silent_remote_nodes(const cli::Context& context, const cib::Document& document, const Words& names);

// The bundles whose control port may be taken on one of their hosts, unless that was so before. Pure.
Notes new_port_collisions(const cib::Document& before, const cib::Document& after, LocalTime now);

}  // namespace systole::crm
