// The transition summary: one decision for each node that is fenced and each primitive that changes.
#pragma once

#include "pengine/graph/plan.h"

namespace systole::pengine::engine {

std::vector<Decision> decisions_of(const Stages& stages);
// Of a step that fences or unfences a node.
std::string fencing_reason(const Stages& stages, StepId id);

}  // namespace systole::pengine::engine
