// Findings about the databases that the agent ocf:systole:PostgreSQL replicates. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/replication_status.h"
#include "pengine/analysis/service_review.h"

namespace systole::cli {

struct DatabaseSituation {
  bool wants_primary = false;
  bool rolls = false;  // A node has its turn in a roll that has neither halted nor become overdue.
};

// `findings` are those of `review`. Where the agent knows more, this gives them its cause and a remedy that
// fits it. It adds what only the agent knows, so that each fault has one finding.
void join_replication_findings(const pengine::ReplicatedDatabase& database,
                               const pengine::ServiceReview& review, DatabaseSituation situation,
                               Findings& findings);

}  // namespace systole::cli
