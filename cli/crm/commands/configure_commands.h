// The commands of the configure level, but for those on files (configure_files.h) and the scheduler
// (simulate.h).
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

// Applies Delete or PutObjects to the working copy. False: said why, and nothing was changed.
bool edit_working(Shell& shell, const Operation& operation);
// The same for values that are set. An order to delete a transient attribute becomes an error.
bool edit_values(Shell& shell, const std::function<Result<void>(LocalTime, Change&)>& edit);
// The working copy. None: said why.
std::optional<Configuration> edited(Shell& shell);
// Prints what an edit changed besides. A single command is committed first, and prints nothing if that fails.
bool tell_side_effects(Shell& shell, const std::vector<std::string>& notes);

bool run_define(Shell& shell, const Invocation& call);
bool run_monitor(Shell& shell, const Invocation& call);
bool run_show(Shell& shell, const Invocation& call);
bool run_delete(Shell& shell, const Invocation& call);
bool run_rename(Shell& shell, const Invocation& call);
bool run_modgroup(Shell& shell, const Invocation& call);
bool run_erase(Shell& shell, const Invocation& call);
bool run_commit(Shell& shell, const Invocation& call);
bool run_get_property(Shell& shell, const Invocation& call);
bool run_configure_verify(Shell& shell, const Invocation& call);
bool run_refresh(Shell& shell, const Invocation& call);
bool run_schema(Shell& shell, const Invocation& call);
bool run_upgrade(Shell& shell, const Invocation& call);
bool run_validate_all(Shell& shell, const Invocation& call);

}  // namespace systole::crm
