#include "lrmd/watchdog_settings.h"

#include "base/directories.h"
#include "base/text.h"
#include "lrmd/sbd_settings.h"

namespace systole::lrmd {
namespace {

// The daemon feeds twice a second, so a timeout of 1 s would leave it no time.
constexpr std::int64_t kShortestWatchdogTimeout = 2, kLongestWatchdogTimeout = 3600;

}  // namespace

WatchdogSettings watchdog_settings(const Environment& environment) {
  const auto value = [&](const char* name) {
    const auto found = environment.find(name);
    return found == environment.end() ? std::string() : found->second;
  };
  const std::string device = value("SBD_WATCHDOG_DEV"), timeout = value("SBD_WATCHDOG_TIMEOUT");
  WatchdogSettings settings;
  const std::int64_t seconds = number_from<std::int64_t>(timeout).value_or(0);
  if (seconds >= kShortestWatchdogTimeout && seconds <= kLongestWatchdogTimeout)
    settings.timeout = Seconds(seconds);
  if (!value(kOwnSbdDisks).empty()) {
    settings.missing = "SYSTOLE_SBD_DEVICE is set, so the watchdog guards this node's slots";
  } else if (!value("SBD_DEVICE").empty()) {
    settings.missing = "SBD_DEVICE is set, so the watchdog belongs to sbd";
  } else if (device.empty() || device == "/dev/null") {
    settings.missing =
        "SBD_WATCHDOG_DEV names no device; set it in " SYSTOLE_ENVIRONMENT_FILE " and restart the daemon";
  } else if (!device.starts_with('/') && device.contains('/')) {
    settings.missing = fmt::format("SBD_WATCHDOG_DEV={} is not an absolute path, nor a driver", device);
  } else if (!timeout.empty() && !settings.timeout) {
    settings.missing = fmt::format("SBD_WATCHDOG_TIMEOUT={} is not a number of seconds from {} to {}",
                                   timeout, kShortestWatchdogTimeout, kLongestWatchdogTimeout);
  } else {
    settings.device = device;
  }
  return settings;
}

}  // namespace systole::lrmd
