// The neighbourhood of a resource in the graph of constraints, for a picture. Pure.
#pragma once

#include "cib/document.h"
#include "web/api/json.h"

namespace systole::web {

// Everything within `depth` constraints of the resource. kNotFound.
Result<Json> constraint_graph(const cib::Document& document, const std::string& resource, int depth);

}  // namespace systole::web
