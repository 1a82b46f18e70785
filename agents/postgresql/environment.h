// The variables that a person gives the server. They are also for the programs that do a part of its work:
// archive_command, restore_command, and the tools that log in on the primary.
#pragma once

#include "agents/postgresql/settings.h"

namespace systole::agents::postgresql {

// Debian's file `environment`, which need not exist. The path is empty in any other layout.
Path environment_file(const Layout& layout);
// Those of that file, and over them the `given` ones. kInvalidConfig; no error quotes a value.
Result<Variables> read_environment(const Layout& layout, Variables given = {});

}  // namespace systole::agents::postgresql
