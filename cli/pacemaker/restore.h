// `cibadmin --replace` with a backup, on a running cluster.
#pragma once

#include "admin/session/context.h"
#include "cib/ops/ops.h"

namespace systole::cli {

// If `op` replaces the node list, fits that list to the cluster (node_list.h). Returns a warning for each
// difference. Input that is not XML is left for the operation to refuse.
Result<std::vector<std::string>> fit_backup(Session& session, cib::Op& op);

// A replacement or a patch is literal, as in Pacemaker. These warnings name the agents' state that it
// changes, and the entries of their record that it, or a deletion, removes.
std::vector<std::string> replaced_agent_state(Session& session, const cib::Op& op);

}  // namespace systole::cli
