// The two steps of an action: its preview, and its confirmation.
#pragma once

#include "web/api/tasks.h"
#include "web/api/trial.h"

namespace systole::web {

// An error's message has one line for each objection. kInvalidConfig: a check or the cluster refuses
// the action; kConflict, kDenied and kInvalidArgument as in docs/reference/web-api.md. A preview that is
// refused for the action's harm gives the body of an error, with the member "refusal".
Result<Json> preview(const Actor& actor, const Json& request);
Result<Json> confirm(const Actor& actor, Json request, Tasks& tasks);

}  // namespace systole::web
