// A Redfish ComputerSystem as a power device.
#pragma once

#include <memory>

#include "agents/fence/protocol/power.h"

namespace systole::fence::redfish {

Result<std::unique_ptr<PowerDevice>> create_system(const Options& options, Trace& trace);

}  // namespace systole::fence::redfish
