// Which BMC a call is for, by the parameters ip, plug and port_as_ip.
#pragma once

#include <string>

#include "agents/fence/protocol/options.h"

namespace systole::fence {

// The BMC's host: ip, or with port_as_ip the plug. Empty for a monitor with port_as_ip and no ip.
std::string bmc_host(const Options& options);
// "BMC 192.0.2.1"
std::string bmc_name(const Options& options);
// kInvalidConfig unless the parameters name exactly one BMC where the action needs one.
Result<void> check_host_options(const Options& options);
// The monitor of a device whose bmc_host() is empty.
Result<void> monitor_without_bmc();

}  // namespace systole::fence
