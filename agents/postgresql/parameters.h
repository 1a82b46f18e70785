// The agent's parameters, apart from those that say where PostgreSQL is.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agents/agent.h"
#include "agents/postgresql/decision/decision.h"
#include "agents/variables/variables.h"

namespace systole::agents::postgresql {

struct Parameters {
  Policy policy;
  std::string replication_user = "replicator";
  std::vector<std::string> hosts;          // Empty: the node's addresses in corosync.conf.
  std::uint64_t wal_limit = 0;             // 0: a tenth of the file system.
  std::map<std::string, std::string> tls;  // By libpq's names.
  Variables environment;
  std::string problem;  // Of the first invalid parameter.
};
// For a server that runs already. An invalid parameter has its default, and the others have their values.
Parameters usable_parameters();
Result<Parameters> read_parameters();  // kInvalidArgument
std::vector<AgentParameter> described_parameters();

// The agent's processes outlive a reload, and its archiver a restart, so they take these values from a file.
std::string changeable_values();
void use_values(std::string_view text);  // From now on, the functions above give them.

}  // namespace systole::agents::postgresql
