// The transition summary: one decision for each node that is fenced and each primitive that changes.
#pragma once

#include "pengine/graph/plan.h"

namespace systole::pengine::engine {

std::vector<Decision> decisions_of(const Stages& stages);

}  // namespace systole::pengine::engine
