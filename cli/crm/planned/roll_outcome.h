// Where a roll's outcome is kept. The configuration stays as it was before the roll, so each node has it in a
// private attribute, which all others can read, and in a file, which outlasts a restart of the cluster.
#pragma once

#include <optional>

#include "admin/session/session.h"
#include "cib/reading/roll.h"

namespace systole::crm::roll {

Result<void> keep_outcome(const Paths& paths, cli::Session& session, const cib::roll::Outcome& outcome);
std::optional<cib::roll::Outcome> last_outcome(const Paths& paths, const cib::Document& document);
// Whether the last node of this roll has said that it is complete.
bool is_complete(const cib::Document& document, const cib::roll::Record& record);

}  // namespace systole::crm::roll
