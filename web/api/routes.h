// The JSON API of docs/reference/web-api.md, except for login, events, history and availability.
#pragma once

#include "base/paths.h"
#include "web/http/route.h"

namespace systole::web {

void add_api_routes(RouteTable& routes, const Paths& paths, const Connect& connect);

}  // namespace systole::web
