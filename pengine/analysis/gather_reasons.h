// Collects Reasons from the results of the scheduler's stages.
#pragma once

#include "pengine/analysis/reasons.h"
#include "pengine/graph/plan.h"

namespace systole::pengine {

// The placement must have been made with its reasons. `sources`: of the graph's actions.
Reasons gather_reasons(const engine::Stages& stages, const std::vector<engine::Source>& sources);

std::vector<Need> gather_needs(const engine::Stages& stages);

// Fills Reasons::blocked, Reasons::unfenced and Reasons::actions; Reasons::quorum is read.
void gather_step_reasons(const engine::Stages& stages, const std::vector<engine::Source>& sources,
                         Reasons& reasons);

}  // namespace systole::pengine
