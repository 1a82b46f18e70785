// The overview's member `resources`: one row for each configured resource. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "cib/reading/restarts.h"
#include "pengine/analysis/cluster_status.h"
#include "web/api/json.h"

namespace systole::web {

// `masked` supplies the descriptions and the constraints of `move` and `ban`.
Json resource_rows(const pengine::ClusterStatus& status, const cib::Document& masked,
                   const cib::restarts::Notes& restarts, const cli::Findings& findings);

}  // namespace systole::web
