// `crm cluster roll --status` and `--follow`.
#pragma once

#include <optional>

#include "cib/reading/roll.h"
#include "cli/crm/shell.h"

namespace systole::crm {

// False: the roll needs a person.
bool show_roll(Shell& shell, bool json);
// True only if it sees the roll complete. `known` is the roll to follow; otherwise it is the present one.
bool follow_roll(Shell& shell, std::optional<cib::roll::Record> known);

}  // namespace systole::crm
