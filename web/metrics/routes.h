// GET /metrics, for Prometheus (docs/reference/metrics.md).
#pragma once

#include "web/http/route.h"

namespace systole::web {

void add_metrics_routes(RouteTable& routes, const Connect& connect);

}  // namespace systole::web
