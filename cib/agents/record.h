// Which parts of a configuration are an agent's state, such as a replica's pgsql-data-status.
//
// They are listed in a set of properties, the record: each name there is the key of a part, and its value is
// the agent, as in Author. Being in the CIB, it is the same on all members, and outlasts their journals. Some
// parts are known by name too, because Pacemaker and earlier releases have kept no record. Pure.
#pragma once

#include <optional>

#include "cib/agents/parts.h"

namespace systole::cib {

using AgentsByKey = std::map<std::string, std::string, std::less<>>;
AgentsByKey record_of(const tree::Objects& configuration);

// Nothing: the part is no agent's. Empty: its agent is not known. A known name may contain a resource of `a`
// or of `b`.
std::optional<std::string> agent_of(const Part& part, const AgentsByKey& record, const tree::Objects& a,
                                    const tree::Objects& b);
// Whether the configuration has the agent's resource. An agent whose resource is not known may be that of any
// service.
bool may_have_run(const std::string& agent, const tree::Objects& configuration);

// The entries of `saved` that `present` lacks, but for those of parts that a person has taken over since.
AgentsByKey missing_entries(const tree::Objects& present, const tree::Objects& saved);
// Gives `restored` the record of `present`, and the entries that are missing there.
void merge_records(const tree::Objects& present, tree::Objects restored);
// The nvpairs of the record of `before` that `after` lacks.
std::vector<pugi::xml_node> deleted_entries(const tree::Objects& before, const tree::Objects& after);

// What a change from `before` to `after` does to the record.
struct RecordChange {
  std::string added;                 // A <cluster_property_set> with the new entries; empty: there are none.
  std::vector<std::string> removed;  // Ids of entries.
};
// The entries that an agent's change would delete are added again.
RecordChange record_agents_change(const tree::Objects& before, const tree::Objects& after,
                                  const std::string& agent);
// Objects, and options such as `standby`, belong to whoever changed them last. Other values stay the agent's.
RecordChange record_persons_change(const tree::Objects& before, const tree::Objects& after);

}  // namespace systole::cib
