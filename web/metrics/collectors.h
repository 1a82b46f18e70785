// The metrics of docs/reference/metrics.md, by their source. Pure.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "admin/findings/finding.h"
#include "base/local_time.h"
#include "pengine/analysis/cluster_status.h"
#include "report/status/cluster_info.h"
#include "web/metrics/exposition.h"

namespace systole::ipc {
class Availability;  // ipc/systole.pb.h
}

namespace systole::web {

// ha_cluster_exporter passes on the names that Pacemaker uses, which changed in version 2.1.
enum class RoleNames { kMaster, kPromoted };

void collect_cib(Exposition& out, const cib::Document& document, const pengine::ClusterStatus& status,
                 RoleNames roles = RoleNames::kMaster);
void collect_quorum(Exposition& out, const cli::ClusterInfo& info);
void collect_ring(Exposition& out, const cli::ClusterInfo& info);
void collect_fencing(Exposition& out, const std::vector<cli::FenceEvent>& history);
void collect_availability(Exposition& out, const ipc::Availability& record);
void collect_findings(Exposition& out, const cli::Findings& findings);
void collect_lvs(Exposition& out, const nlohmann::json& directors);  // As in GET /api/v1/lvs.

}  // namespace systole::web
