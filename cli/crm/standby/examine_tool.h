// `systole examine`: one run of the examination on this host. Only the daemon starts it. It reads an
// ipc::exam::Task from its standard input, and prints the ipc::exam::Results.
#pragma once

#include "admin/session/context.h"

namespace systole::crm::standby {

int run_examine_tool(cli::Context& context);

}  // namespace systole::crm::standby
