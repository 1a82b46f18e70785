// Seats: whether tenures can exceed a limit in any order of the actions. They cannot if each one that begins
// has a seat of its own: a spare one, or that of a tenure which must have ended by then. If there is no such
// matching, then by Hall's theorem some of the beginnings, with all that they wait for, exceed the limit.
#pragma once

#include <span>
#include <vector>

#include "pengine/verify/timeline.h"

namespace systole::pengine::engine::verifier {

struct Excess {
  Tenure tenure;  // It has no seat.
  Tenure rival;   // One that may be held at the same time. Without a resource: the limit is 0.
};

// Tenures that have to be left out so that no beginning brings the number above the limit. What is held
// already may be above it. What only renews or moves a tenure is given a seat before the others.
std::vector<Excess> find_excess(Timeline& timeline, std::span<const Tenure> tenures, std::size_t limit);

}  // namespace systole::pengine::engine::verifier
