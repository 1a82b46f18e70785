// Installed agents and their metadata, for forms.
#pragma once

#include "admin/edit/agents.h"
#include "admin/session/session.h"
#include "web/api/json.h"

namespace systole::web {

Result<Json> agent_list(cli::Session& cluster);
// `name` is "ocf:heartbeat:IPaddr2" or "systemd:nginx". kInvalidArgument, kNotFound.
Result<Json> agent_description(cli::Session& cluster, const std::string& name);

Json parameters_json(const std::vector<crm::AgentParameter>& parameters);

}  // namespace systole::web
