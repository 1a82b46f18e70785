// Runs a plugin's command. It stays in this process group, so the fencer's timeout ends it too.
#pragma once

#include "agents/fence/glue/call.h"

namespace systole::fence::glue {

struct Ended {
  int code = 0;        // Exit status, or 128 plus the signal.
  std::string output;  // At most 1 MiB. Its standard error is this process's.
};

Result<Ended> run_child(Command command);

}  // namespace systole::fence::glue
