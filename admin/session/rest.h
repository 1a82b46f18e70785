// Waiting for the DC, for commands that judge the outcome themselves.
#pragma once

#include "admin/session/session.h"

namespace systole::cli {

// As Session::wait_idle(), but it is no error if the DC has left work undone, which may be about anything.
inline Result<void> wait_for_rest(Session& session, Duration timeout) {
  auto idle = session.wait_idle(timeout);
  return !idle && idle.error().code == Errc::kConflict ? Result<void>() : idle;
}

}  // namespace systole::cli
