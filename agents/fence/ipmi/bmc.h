// A node's BMC as a power device.
#pragma once

#include <memory>

#include "agents/fence/protocol/power.h"

namespace systole::fence::ipmi {

// The BMC's host: ip, or with port_as_ip the plug.
std::string bmc_host(const Options& options);
Result<std::unique_ptr<PowerDevice>> create_bmc(const Options& options, Trace& trace);

}  // namespace systole::fence::ipmi
