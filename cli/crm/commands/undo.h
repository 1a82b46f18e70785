// `crm configure undo`: takes a committed change back by a new commit.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_undo(Shell& shell, const Invocation& call);

// The newest versions that `undo` takes, for completion.
Words undoable_versions(Shell& shell);

}  // namespace systole::crm
