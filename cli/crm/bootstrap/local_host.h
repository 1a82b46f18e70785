// The Host on which this process runs.
#pragma once

#include <memory>

#include "cli/crm/bootstrap/host.h"
#include "cli/session/context.h"

namespace systole::crm::bootstrap {

// `context` outlives the result.
std::unique_ptr<Host> make_local_host(const cli::Context& context);

}  // namespace systole::crm::bootstrap
