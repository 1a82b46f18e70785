// WatchdogDevice: the port to a timer that resets this machine unless it is fed.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "base/time.h"

namespace systole::stonith {

// What the driver really uses.
struct WatchdogTimes {
  Milliseconds timeout{};     // The machine is down so long after a feeding at the latest.
  Milliseconds pretimeout{};  // So long before that, the driver may make the kernel panic.
  Milliseconds survival() const { return timeout - pretimeout; }
};

class WatchdogDevice {
 public:
  virtual ~WatchdogDevice() = default;
  // Starts the timer. From then on the machine is reset also when this process ends.
  virtual Result<WatchdogTimes> arm() = 0;
  virtual bool drop_pretimeout() = 0;  // It is also a feeding. False: the driver keeps it.
  virtual void feed() = 0;
  // A feeding after which the daemon's own reset, which backs the watchdog up, comes so much later.
  virtual void feed_for_test(Milliseconds /*delay*/) { feed(); }
  // Error: the driver cannot be stopped (nowayout), and the timer still has to be fed.
  virtual Result<void> disarm() = 0;
};

// This node's watchdog, as its administrator has set it up.
struct LocalWatchdog {
  WatchdogDevice* device = nullptr;
  std::string missing = "SBD_WATCHDOG_DEV is not set";  // Why `device` is null.
  std::optional<Seconds> timeout;                       // SBD_WATCHDOG_TIMEOUT
};

}  // namespace systole::stonith
