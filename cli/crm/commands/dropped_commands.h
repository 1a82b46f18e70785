// `crm history dropped`, `reapply` and `dismiss`: configuration changes that were lost when partitions
// merged.
#pragma once

#include <string>
#include <vector>

#include "cli/crm/shell.h"

namespace systole::crm {

// How the history shows a time. People read local time, as all commands take it; scripts go on reading UTC.
std::string history_time(Shell& shell, std::int64_t unix_seconds);

bool run_dropped(Shell& shell, const Invocation& call);
bool run_reapply(Shell& shell, const Invocation& call);
bool run_dismiss(Shell& shell, const Invocation& call);

// The change as a patch.
Result<std::string> dropped_patch(const cli::DroppedChange& change);

// A patch of the configuration without passwords and control characters.
std::string patch_for_people(Shell& shell, const std::string& patch);

}  // namespace systole::crm
