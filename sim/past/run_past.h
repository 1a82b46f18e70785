// run_past(): plays the story of a seed (story.h). Each chapter is a Run of its own, with all checkers.
// Only the hosts' stored state, the cluster's settings and the judge's memory pass from one to the next.
#pragma once

#include "sim/run_seed.h"

namespace systole::sim {

SeedResult run_past(std::uint64_t seed, const SeedOptions& options);

}  // namespace systole::sim
