// Why a resource runs where it does, and what single failures would cost. Pure.
#pragma once

#include "base/local_time.h"
#include "cib/document.h"
#include "report/status/cluster_info.h"
#include "web/api/json.h"

namespace systole::web {

// With a node, only why it does or does not run there. kNotFound.
Result<Json> explanation(cib::Document document, const cli::ClusterInfo& info, LocalTime now,
                         const std::string& resource, const std::string& node);

Json single_failures(const cib::Document& document, LocalTime now, const cli::ClusterInfo& info);

}  // namespace systole::web
