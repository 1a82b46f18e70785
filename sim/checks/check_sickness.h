// The checkers of the profile `sick`.
#pragma once

#include "sim/checks/checkers.h"

namespace systole::sim {

inline constexpr Seconds kSicknessKnown{15};

// Whether `node` has been in a steady view with `member`, and as sick or well as now, for kSicknessKnown.
bool must_know_condition(Bench& bench, const Cluster::Machine& member, const Cluster::Machine& node);

std::unique_ptr<Checker> check_sickness(Bench&);      // L16, L18 and L19. It keeps Bench::steady_since.
std::unique_ptr<Checker> check_sick_changes(Bench&);  // check_sick_changes.cc: L17, S8.

}  // namespace systole::sim
