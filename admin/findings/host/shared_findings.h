// What the members' daemons have found on their hosts, as part of this node's health.
#pragma once

#include "admin/findings/finding.h"
#include "admin/session/session.h"

namespace systole::cli {

constexpr Seconds kOldestReport{120};

// With a note on each member that has shared nothing lately. Empty if the daemon or the user's ACLs give
// none.
Findings read_shared_findings(Session& session, const ClusterInfo& info);
Findings shared_findings(const ipc::Response& reports, const ClusterInfo& info);

// Names `local` in the findings of its host, and puts each shared one at the end of its area. What `findings`
// have already is not repeated.
void join_shared_findings(Findings& findings, Findings shared, const std::string& local);

}  // namespace systole::cli
