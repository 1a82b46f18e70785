// What the examination of standbys, and the database servers, say about a start or a promotion. Pure.
#pragma once

#include "pengine/analysis/whatif.h"

namespace systole::pengine {

// A configured primitive is started or promoted on a node.
struct Arrival {
  std::string resource, node;
  bool promoted = false;

  auto operator<=>(const Arrival&) const = default;
};
using Arrivals = std::set<Arrival>;

Arrivals arrivals_of(const std::vector<SimulatedStep>& steps);
Arrivals arrivals_of(const Plan& plan);

// The starts that fail because their nodes are not ready.
std::vector<InjectedOp> unready_starts(const Memory& memory);
// Adds what is known about its `steps` to the assumptions and the dead ends. It needs the services' outcomes.
void explain_arrivals(const Memory& memory, WhatIf& outcome);

std::string lack_text(const ServerCopy& copy);  // "does not replicate (its link to the primary is down)"

}  // namespace systole::pengine
