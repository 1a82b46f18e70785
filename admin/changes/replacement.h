// Replaces the cluster's whole configuration, as the commit of a shadow does, but for agents' state.
#pragma once

#include "admin/edit/agent_state.h"
#include "admin/session/session.h"

namespace systole::crm {

// `origin`, if not null, is what `wanted` was copied from: agents' state that was edited since is replaced
// too.
Result<AgentsParts> replace_configuration(cli::Session& session, const cib::Document& wanted,
                                          const cib::Document* origin);

}  // namespace systole::crm
