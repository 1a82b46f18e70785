// H1 to H3: health and its alerts say what is true. The nodes then send more messages, so a seed has another
// story with these checkers than without them.
#pragma once

#include "sim/health/monitored_life.h"
#include "sim/run_seed.h"

namespace systole::sim {

void judge_health(SeedOptions& options, const Distortion& distortion = {});

}  // namespace systole::sim
