// Findings of `crm cluster health` about the keys of remote nodes, guests and bundles' replicas.
#pragma once

#include "admin/findings/finding.h"
#include "admin/session/session.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::cli {

// Has every member report its keys, and try them on the nodes whose connections it holds. With `renew`, the
// members then also open again the connections that were opened with a replaced key.
Result<ipc::Response> ask_for_remote_keys(Session& session, bool renew = false);

// Of such an answer. Wrong is whatever would make a member fail to connect to a node.
Findings remote_key_findings(const ipc::Response& answer);
// None if the cluster has no such nodes.
Findings remote_key_findings(Session& session, const pengine::ClusterStatus& status);

}  // namespace systole::cli
