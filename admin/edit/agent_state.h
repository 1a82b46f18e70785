// The parts of a configuration that are an agent's state, such as a replica's pgsql-data-status. An old value
// of such a part can make stale data promotable, so whatever restores a configuration keeps the present one.
//
// They are listed in a set of properties, the record: each name there is the key of a part, and its value is
// the agent, as in cib::Author. Being in the CIB, it is the same on all members, and outlasts their journals.
// Some parts are known by name too, because Pacemaker and earlier releases have kept no record. Pure.
#pragma once

#include "admin/edit/parts.h"

namespace systole::crm {

inline constexpr const char* kAgentRecord = "systole-agent-state";  // The id of the set.

struct AgentsPart {
  enum class Fate : unsigned char {
    kKept,         // The restored configuration had another value, or one that is absent now.
    kKeptLacking,  // It had none.
    kRestored,     // The cluster does not have the agent's resource, so there is no present state to keep.
  };
  Part part;
  std::string agent;  // Empty: it is not known.
  Fate fate = Fate::kKept;

  Note note() const;  // Says what became of it.
};
using AgentsParts = std::vector<AgentsPart>;

// Gives `restored` the agents' state that `present` has, and its record. If `restored` is an edited copy of
// `origin`, the parts in which those two differ were set on purpose, and stay as they are.
Result<AgentsParts> keep_agent_state(const Configuration& present, Configuration restored,
                                     const Configuration* origin = nullptr);

// The parts that are agents' state in `present`, and in which `a` and `b` differ.
AgentsParts differing_agent_state(const Configuration& present, const Configuration& a,
                                  const Configuration& b);
// Of those, the ones that were not agents' state in `a` yet.
AgentsParts newly_agents(const Configuration& present, const Configuration& a, const Configuration& b);

// What a change from `before` to `after` does to the record.
struct RecordChange {
  std::string added;  // A <cluster_property_set> with the new entries; empty: there are none.
  Words removed;      // Ids of entries.
};
RecordChange record_agents_change(const Configuration& before, const Configuration& after,
                                  const std::string& agent);
// Objects, and options such as `standby`, belong to whoever changed them last. Other values stay the agent's.
RecordChange record_persons_change(const Configuration& before, const Configuration& after);

}  // namespace systole::crm
