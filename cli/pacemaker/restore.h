// `cibadmin --replace` with a backup, on a running cluster.
#pragma once

#include "admin/session/context.h"
#include "cib/ops/ops.h"

namespace systole::cli {

// If `op` replaces the node list, fits that list to the cluster (node_list.h). Returns a warning for each
// difference. Input that is not XML is left for the operation to refuse.
Result<std::vector<std::string>> fit_backup(Session& session, cib::Op& op);

// Sends `op`, and appends to `warnings` the agents' state that it has replaced, and the entries of their
// record that it has removed. The daemon replaces only such state as was edited on purpose.
Result<std::string> send_and_warn(Session& session, cib::Op op, bool dry_run,
                                  std::vector<std::string>& warnings);

}  // namespace systole::cli
