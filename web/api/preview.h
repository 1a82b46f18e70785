// The two steps of an action: its preview, and its confirmation.
#pragma once

#include "admin/session/context.h"
#include "web/api/json.h"

namespace systole::web {

// An error's message has one line for each objection. kInvalidConfig: a check or the cluster refuses
// the action; kConflict, kDenied and kInvalidArgument as in docs/reference/web-api.md.
Result<Json> preview(const cli::Context& context, cli::Session& cluster, const std::string& user,
                     const Json& request);
Result<Json> confirm(const cli::Context& context, cli::Session& cluster, const std::string& user,
                     Json request);

}  // namespace systole::web
