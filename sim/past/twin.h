// A twin: a copy of a running node that boots with the same id and addresses.
#pragma once

#include "sim/past/administrator.h"

namespace systole::sim {

// Runs a twin of `original` for that long, judges it (P5), and switches it off. Both hosts receive what is
// sent to their addresses.
void run_twin(Bench& bench, const Cluster::Machine& original, Duration lasts, std::uint64_t seed);

}  // namespace systole::sim
