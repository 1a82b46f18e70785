// Asks the journal whether a value of an agent's state is new, so that no older version can be its source.
#pragma once

#include "cib/agents/agents_part.h"
#include "cib/journal/journal.h"

namespace systole::cib {

// Those of `parts` that have never been as they are in `wanted`, up to the version `now`. A part is left out
// unless the newest 1,000 entries hold every version since its agent first wrote it. Call it through
// Journal::inspect().
Result<AgentsParts> never_held(JournalReader& journal, const AgentsParts& parts, const Document& wanted,
                               const Version& now);

}  // namespace systole::cib
