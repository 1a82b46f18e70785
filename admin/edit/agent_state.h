// The tools' guard of agents' state: the rules of cib/agents/kept_state.h, with the tools' editor and notes.
// Pure.
#pragma once

#include "admin/edit/configuration.h"
#include "cib/agents/kept_state.h"
#include "cib/reading/agent_record.h"

namespace systole::crm {

using cib::AgentsPart;
using cib::AgentsParts;
using cib::differing_agent_state;
using cib::kAgentRecord;
using cib::newly_agents;

// Says what became of the part. Without force, kLostInUse is an error.
Note note_of(const AgentsPart& part, bool force = true);

// As cib::keep_agents_state(). If `restored` is an edited copy of `origin`, the parts in which those two
// differ were set on purpose, and stay as they are.
Result<AgentsParts> keep_agent_state(const Configuration& present, Configuration restored,
                                     const Configuration* origin = nullptr);
// As cib::keep_agents_state_after_edits().
Result<AgentsParts> keep_agent_state_after_edits(const Configuration& present, const Configuration& edited,
                                                 Configuration restored);

// A warning if `after` lacks entries of the record that `before` has.
Notes check_record_kept(const Configuration& before, const Configuration& after);

}  // namespace systole::crm
