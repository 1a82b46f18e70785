// Asks Systole's own agents whether they accept the parameters that an import has written.
#pragma once

#include "admin/edit/note.h"
#include "admin/session/context.h"
#include "cib/document.h"

namespace systole::crm {

// Runs validate-all on this host with each node's parameters. This host need not be a node, so only the exit
// code for "wrong on every node" is an error. An agent that cannot be asked gives a warning.
Notes ask_own_agents(const cli::Context& context, const cib::Document& loaded);

}  // namespace systole::crm
