// This node's disks for shared-disk fencing, taken from the daemon's environment. Pure.
//
// SYSTOLE_SBD_DEVICE names disks on which the daemon itself reads this node's slots. SBD_DEVICE names those
// of the program sbd, as it always has: the daemon then only writes messages to them, for stonith:sbd.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "lrmd/environment.h"

namespace systole::lrmd {

constexpr const char* kOwnSbdDisks = "SYSTOLE_SBD_DEVICE";

struct SbdSettings {
  std::vector<std::string> disks;  // At most three.
  bool read_by_daemon = false;
  // These two count only with `read_by_daemon`.
  std::string watchdog{};     // SBD_WATCHDOG_DEV
  bool starts_clean = false;  // SBD_STARTMODE=clean
};

// Error: kInvalidConfig, only where SYSTOLE_SBD_DEVICE is set.
Result<SbdSettings> sbd_settings(const Environment& environment);
// Error: kInvalidConfig unless these are one to three different absolute paths that need no quoting.
Result<void> check_sbd_disks(const std::vector<std::string>& disks);

}  // namespace systole::lrmd
