// The forms of a group's members and of a constraint, on top of what others have changed meanwhile. Pure.
#pragma once

#include "cib/document.h"
#include "web/api/json.h"

namespace systole::web {

// The request as if its member "before" were the present state. Other requests stay as they are. kConflict.
Result<Json> merged_form(Json request, const cib::Document& live);

}  // namespace systole::web
