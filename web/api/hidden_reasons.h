// Takes what a user's ACLs hide out of an explanation. Pure.
#pragma once

#include "pengine/analysis/explain.h"
#include "web/api/sight.h"

namespace systole::web {

void hide_reasons(const Sight& sight, pengine::Explanation& explanation);

}  // namespace systole::web
