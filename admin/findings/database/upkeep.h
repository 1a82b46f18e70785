// Findings about the settings, logins and slots of a replicated database's servers. Pure.
#pragma once

#include <set>

#include "admin/findings/finding.h"
#include "pengine/analysis/replication_status.h"

namespace systole::cli {

// Neither string is made safe for a terminal yet.
struct ServerFault {
  std::string text;  // A predicate, which follows the node's name.
  std::string remedy;
};
using ServerFaults = std::vector<ServerFault>;

// For these, the agent does not let a replica take over from a primary.
ServerFaults promotion_faults(const pengine::DatabaseCopy& copy);
// For these, the server would not start again.
ServerFaults start_faults(const pengine::ReplicatedDatabase& database, const pengine::DatabaseCopy& copy);

// It leaves out the promotion_faults() of the nodes in `told`, which another finding has.
Findings upkeep_findings(const pengine::ReplicatedDatabase& database, const std::set<std::string>& told);

}  // namespace systole::cli
