// The parts of a configuration that are an agent's state, such as a replica's pgsql-data-status. An old value
// of such a part can make stale data promotable, so whatever restores a configuration keeps the present one.
//
// They are listed in a set of properties, the record: each name there is the key of a part, and its value is
// the agent, as in cib::Author. Being in the CIB, it is the same on all members, and outlasts their journals.
// Some parts are known by name too, because Pacemaker and earlier releases have kept no record. Pure.
#pragma once

#include "admin/edit/parts.h"
#include "cib/reading/agent_record.h"

namespace systole::crm {

using cib::kAgentRecord;

struct AgentsPart {
  enum class Fate : unsigned char {
    kKept,         // The restored configuration had another value, or one that is absent now.
    kKeptLacking,  // It had none.
    kRestored,     // The cluster does not have the agent's resource, so there is no present state to keep.
    kLost,         // It cannot be kept, because the restored configuration lacks a resource that it needs.
    kLostInUse,    // The same, but that is only a container, and a primitive in it stays.
  };
  Part part;
  std::string agent;  // Empty: it is not known.
  Fate fate = Fate::kKept;

  bool is_lost() const { return fate == Fate::kLost || fate == Fate::kLostInUse; }
  // Says what became of it. Without force, kLostInUse is an error.
  Note note(bool force = true) const;
};
using AgentsParts = std::vector<AgentsPart>;

// Gives `restored` the agents' state that `present` has, and the entries of both records. If `restored` is an
// edited copy of `origin`, the parts in which those two differ were set on purpose, and stay as they are.
Result<AgentsParts> keep_agent_state(const Configuration& present, Configuration restored,
                                     const Configuration* origin = nullptr);
// The same within a transaction that has made `edited` of `present`. The parts that it has set or deleted by
// themselves are kept as edited. Those that went with their resource, as by `erase`, are kept as present.
Result<AgentsParts> keep_agent_state_after_edits(const Configuration& present, const Configuration& edited,
                                                 Configuration restored);

// The parts in which `a` and `b` differ, and that are agents' state by any of the three configurations.
AgentsParts differing_agent_state(const Configuration& present, const Configuration& a,
                                  const Configuration& b);
// The parts in which `a` and `b` differ, and that have become agents' state between `a` and `present`.
AgentsParts newly_agents(const Configuration& present, const Configuration& a, const Configuration& b);

// A warning if `after` lacks entries of the record that `before` has.
Notes check_record_kept(const Configuration& before, const Configuration& after);

// What a change from `before` to `after` does to the record.
struct RecordChange {
  std::string added;  // A <cluster_property_set> with the new entries; empty: there are none.
  Words removed;      // Ids of entries.
};
// The entries that an agent's change would delete are added again.
RecordChange record_agents_change(const Configuration& before, const Configuration& after,
                                  const std::string& agent);
// Objects, and options such as `standby`, belong to whoever changed them last. Other values stay the agent's.
RecordChange record_persons_change(const Configuration& before, const Configuration& after);

}  // namespace systole::crm
