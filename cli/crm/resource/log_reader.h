// `systole resource-log`: the daemon runs it as root, to read this node's part of `crm resource logs`.
#pragma once

#include "admin/session/context.h"

namespace systole::crm {

// Prints a serialized ipc::Response, whose message says what the lines lack. daemon/resource_log.cc has the
// options.
int run_log_reader(cli::Context& context);

}  // namespace systole::crm
