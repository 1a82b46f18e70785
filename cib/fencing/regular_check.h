// What the configuration says about the regular check of a fencing device, and how a failed one is recorded.
// Pure.
#pragma once

#include <string>
#include <string_view>

#include "cib/fencing/registry.h"

namespace systole::cib::fencing {

// With the device's id, the name of a private attribute of the member that asks. It is set from the second
// failure in a row until a success. Its value is the Unix time of the first failure, a blank, and the reason.
inline constexpr std::string_view kFailedCheckPrefix = "#device-check-";

// The watchdog and the SBD disks report on themselves all the time.
bool reports_by_itself(const Device& device);
// Why another device cannot be checked; empty if it can.
std::string why_unchecked(const Device& device);

}  // namespace systole::cib::fencing
