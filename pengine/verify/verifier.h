// The plan verifier: whether any order of a graph's actions, or any prefix of one, does harm. It knows the
// configuration, the observed state and the graph, and nothing of how the graph was made.
#pragma once

#include <string>
#include <vector>

#include "pengine/observed/observed.h"

namespace systole::pengine::engine::verifier {

using ActionId = Id<struct ActionTag>;  // An index into Graph::actions.

struct Offence {
  ActionId action;
  Violation violation;
  std::string harm;  // As a clause: "db:0 may be promoted on n1 at the same time, and promoted-max is 1".
};

// Starts, promotions and migrations that exceed a limit, or come before a fencing. Each is listed once.
std::vector<Offence> check_safety(const Cluster& cluster, const Graph& graph);

// Actions that break a mandatory order or colocation, or touch what is unmanaged.
std::vector<Offence> check_constraints(const Cluster& cluster, const Graph& graph);

// The violations of offences in `graph` that were withheld, so that `rest` is what remains of it.
std::vector<Violation> as_withheld(const std::vector<Offence>& offences, const Graph& graph,
                                   const Graph& rest);

}  // namespace systole::pengine::engine::verifier
