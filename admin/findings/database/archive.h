// Findings about the WAL that a replicated database's archive lacks. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/replication_status.h"

namespace systole::cli {

Findings archive_findings(const pengine::ReplicatedDatabase& database);

}  // namespace systole::cli
