// Has the members examine themselves now (docs/design/standbys.md).
#pragma once

#include "admin/session/session.h"

namespace systole::cli {

struct Examination {
  pengine::Memory memory;  // Only `examined`, `drifts` and `copies` are filled.
  struct Failure {
    std::string node, why;
    bool timed_out = false;
  };
  std::vector<Failure> failures;  // Members that have not taken part.
};

// All files are looked at, and all database servers are asked. `validated` are configured primitives whose
// validate-all runs again, even if nothing has changed.
Result<Examination> examine(Session& session, const std::vector<std::string>& validated, Duration timeout);
// So that the next Session::info() has present results. If that fails, it has the last ones.
void refresh_examination(Session& session);

}  // namespace systole::cli
