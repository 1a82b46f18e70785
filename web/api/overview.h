// The cluster's state as one JSON object. See docs/reference/web-api.md.
#pragma once

#include "admin/session/context.h"
#include "admin/session/notices.h"
#include "pengine/analysis/replication_status.h"
#include "web/api/json.h"
#include "web/api/sight.h"

namespace systole::web {

struct OverviewInput {
  Sight sight;                           // With the ring.
  std::vector<cli::FenceEvent> fencing;  // In any order.
  std::vector<cli::DroppedChange> dropped;
  cli::Findings outages;
  std::vector<cib::Notice> notices = {};
  cli::Findings of_hosts = {};
};
Result<OverviewInput> read_overview_input(cli::Session& cluster, Sight sight);

// All members but `user`. Asks the load balancer's directors, as load_balancers() does.
Json overview(const cli::Context& context, cli::Session* cluster, const OverviewInput& input);

// With the slow checks. `most_work` is as in HealthChecks.
cli::Findings health(const cli::Context& context, cli::Session& cluster, const Sight& sight,
                     std::size_t most_work);
// Without those of which the user's ACLs hide the resource or a report.
pengine::ReplicatedDatabases visible_databases(const Sight& sight, LocalTime now);
// Without `cluster`, only this node's directors are asked.
Json load_balancers(const cli::Context& context, cli::Session* cluster, const Sight& sight);

}  // namespace systole::web
