// The profile sbd: clusters that have no power switch, and fence through shared disks
// (docs/design/simulator.md).
#pragma once

#include "sim/run_seed.h"

namespace systole::sim {

SeedResult run_sbd(std::uint64_t seed, const SeedOptions& options);

}  // namespace systole::sim
