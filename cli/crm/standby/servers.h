// Asks a MariaDB, MySQL or Redis server on this host how it replicates.
#pragma once

#include <optional>

#include "admin/edit/agents.h"
#include "admin/session/agent_call.h"
#include "ipc/examination.pb.h"

namespace systole::crm::standby {

enum class ServerKind { kMysql, kRedis };
std::optional<ServerKind> server_kind(std::string_view provider, std::string_view type);

// Lines NAME:VALUE, as `systole-check replication` prints them. It uses the agent's socket and login.
Result<std::string> ask_server(const Paths& paths, ServerKind kind, const cli::AgentCall& call,
                               const Agent* agent);

// These fill the state, the detail and the lags. They are pure.
void read_primary(ServerKind kind, std::string_view answer, ipc::exam::Server& server);
void read_replica(ServerKind kind, std::string_view answer, ipc::exam::Server& server);

}  // namespace systole::crm::standby
