// A node's BMC as a power device.
#pragma once

#include <memory>

#include "agents/fence/protocol/power.h"

namespace systole::fence::ipmi {

Result<std::unique_ptr<PowerDevice>> create_bmc(const Options& options, Trace& trace);

}  // namespace systole::fence::ipmi
