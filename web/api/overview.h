// The cluster's state as one JSON object. See docs/reference/web-api.md.
#pragma once

#include "admin/session/context.h"
#include "web/api/json.h"

namespace systole::web {

struct OverviewInput {
  cib::Document document;
  cli::ClusterInfo info;                 // With the ring.
  std::vector<cli::FenceEvent> fencing;  // In any order.
  std::vector<cli::DroppedChange> dropped;
};
Result<OverviewInput> read_overview_input(cli::Session& cluster);

// All members but `user`. Asks the load balancer's directors on this node, whose sockets `context` locates.
Json overview(const cli::Context& context, const OverviewInput& input);

Result<Json> health(const cli::Context& context, cli::Session& cluster);
Json load_balancers(const cli::Context& context, const cib::Document& document);

}  // namespace systole::web
