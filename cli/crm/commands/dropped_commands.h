// `crm history dropped`, `reapply` and `dismiss`: configuration changes that were lost when partitions
// merged.
#pragma once

#include <string>
#include <vector>

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_dropped(Shell& shell, const Invocation& call);
bool run_reapply(Shell& shell, const Invocation& call);
bool run_dismiss(Shell& shell, const Invocation& call);

// The change as a patch.
Result<std::string> dropped_patch(const cli::DroppedChange& change);

}  // namespace systole::crm
