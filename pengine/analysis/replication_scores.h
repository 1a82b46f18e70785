// What the agent ocf:systole:PostgreSQL would do to its promotion scores and its record while a cluster is
// simulated. Unlike other agents' scores, they follow from known rules: docs/design/postgresql.md. Pure.
#pragma once

#include "pengine/analysis/whatif.h"

namespace systole::pengine {

// Call it before the first transition, and after each with its steps. Returns the resources that it follows.
std::set<std::string> follow_replication(Situation& situation, const std::vector<SimulatedStep>& previous,
                                         LocalTime now, const Votes& votes);

// The databases whose agent lets commits wait, or promotes no copy because a node is lost. By id, with a
// sentence that says why.
std::map<std::string, std::string> waiting_databases(const cib::Document& document, LocalTime now,
                                                     const Votes& votes);

}  // namespace systole::pengine
