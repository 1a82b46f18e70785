// load, save, edit and filter: the configuration as text outside of the shell.
#pragma once

#include "admin/operations/definitions.h"
#include "cli/crm/shell.h"

namespace systole::crm {

bool run_load(Shell& shell, const Invocation& call);
bool load_replacing(Shell& shell, std::string_view text, bool xml);  // As `load replace`. It does not commit.
bool run_save(Shell& shell, const Invocation& call);
bool run_edit(Shell& shell, const Invocation& call);
bool run_filter(Shell& shell, const Invocation& call);

}  // namespace systole::crm
