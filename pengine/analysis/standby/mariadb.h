// How the agent ocf:heartbeat:mariadb chooses a primary. Only the primary has a promotion score. When it has
// none any more, the copies compare their positions, provided that at most one instance of the clone is
// missing. Pure.
#pragma once

#include "pengine/analysis/whatif.h"

namespace systole::pengine {

inline bool is_mariadb_agent(std::string_view provider, std::string_view type) {
  return provider == "heartbeat" && type == "mariadb";
}
inline int mariadb_voters(int clone_max) { return clone_max - 1; }

// The primitives with that agent that have had a primary, and are not known to fail at finding another.
std::vector<std::string> replicated_mariadbs(const cib::Document& document, const Memory& memory);
// Sets their promotion scores on paper. Call it before the first transition, and after each with its steps.
void follow_mariadb(Situation& situation, const std::vector<std::string>& databases,
                    const std::vector<SimulatedStep>& previous, LocalTime now, const Memory& memory);

}  // namespace systole::pengine
