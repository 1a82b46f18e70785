// What the forms for properties, nodes, constraints and fencing levels begin with. Pure.
#pragma once

#include "cib/document.h"
#include "web/api/json.h"

namespace systole::web {

// The answer of GET /api/v1/settings.
Json settings(const cib::Document& document);

}  // namespace systole::web
