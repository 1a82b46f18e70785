// Asks the agent of a running resource whether it accepts new parameters, before they are committed.
#pragma once

#include "admin/session/workspace.h"

namespace systole::crm {

// Runs validate-all on this host. Its refusal is an error where it can be trusted, and else a warning.
// Parameters can make an agent run anything, so none is run unless the cluster would allow the change.
Notes validate_changes(Workspace& workspace, const cib::Document& before, const cib::Document& after);

// Warnings about the first OCF resources that are new, or about those of one agent. Without an agent, call it
// only for a change that the cluster would accept.
Notes validate_new_resources(Workspace& workspace, const cib::Document& before, const cib::Document& after,
                             std::string_view only_agent = {});

}  // namespace systole::crm
