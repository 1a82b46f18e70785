// The routes about the past: availability, history, incidents and decisions (docs/reference/web-api.md).
#pragma once

#include "web/http/route.h"

namespace systole::web {

void add_history_routes(RouteTable& routes);

}  // namespace systole::web
