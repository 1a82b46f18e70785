// Keeps the present state of agents (record.h) when a configuration is restored. An old value of such state
// can make stale data promotable. The daemon and the tools share these rules. Pure.
#pragma once

#include <functional>

#include "cib/agents/agents_part.h"
#include "cib/document.h"

namespace systole::cib {

// Whether a part, as the wanted configuration has it, was set or deleted on purpose. It then stays so.
using IsMeant = std::function<bool(const PlacedPart&)>;
inline bool nothing_is_meant(const PlacedPart&) { return false; }

// Gives `wanted` the agents' state that `present` has, both values and absences, and the entries of both
// records. If `present` lacks an agent's resource, the saved state stays (kRestored). Returns each part in
// which the two differed. `wanted` must not track its digest, and is not validated.
AgentsParts keep_agents_state(const Document& present, Document& wanted,
                              const IsMeant& is_meant = nothing_is_meant);

// Stands in for put_object() of parts.h. The tools' editor also mends the sets, tags and ACLs that name an
// object.
using PutObject = std::function<Result<void>(const PlacedPart&)>;
Result<AgentsParts> keep_agents_state(const tree::Objects& present, tree::Objects wanted,
                                      const IsMeant& is_meant, const PutObject& put_object);
// The same within a transaction that has made `edited` of `present`. The parts that it has set or deleted by
// themselves are kept as edited. Those that went with their resource, as by `erase`, are kept as present.
Result<AgentsParts> keep_agents_state_after_edits(const tree::Objects& present, const tree::Objects& edited,
                                                  tree::Objects restored, const PutObject& put_object);

// The parts in which `a` and `b` differ, and that are agents' state by any of the three configurations.
AgentsParts differing_agent_state(const tree::Objects& present, const tree::Objects& a,
                                  const tree::Objects& b);
// The parts in which `a` and `b` differ, and that have become agents' state between `a` and `present`.
AgentsParts newly_agents(const tree::Objects& present, const tree::Objects& a, const tree::Objects& b);

}  // namespace systole::cib
