// The two steps of an action: its preview, and its confirmation.
#pragma once

#include "admin/session/context.h"
#include "web/api/json.h"

namespace systole::web {

// An error's message has one line for each of the shell's. kInvalidConfig: the shell or the cluster refuses
// the action; kConflict, kDenied and kInvalidArgument as in docs/reference/web-api.md.
Result<Json> preview(const cli::Context& context, cli::Session& cluster, const std::string& user,
                     const Json& request);
Result<Json> confirm(const cli::Context& context, cli::Session& cluster, Json request);

// kDenied, with the daemon's message, if the user's ACLs allow no change at all.
Result<void> may_change_anything(cli::Session& cluster);

}  // namespace systole::web
