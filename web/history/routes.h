// GET /api/v1/availability, /api/v1/history and /api/v1/history/change (docs/reference/web-api.md).
#pragma once

#include "web/http/route.h"

namespace systole::web {

void add_history_routes(RouteTable& routes);

}  // namespace systole::web
