// LinuxWatchdog: a watchdog device. Source: the kernel's Documentation/watchdog/watchdog-api.rst.
#pragma once

#include "daemon/watchdog/opener.h"
#include "stonith/watchdog/device.h"

namespace systole::daemon {

// Destroying it while it is armed leaves the timer running.
class LinuxWatchdog final : public stonith::WatchdogDevice {
 public:
  // Forks a DeviceOpener. The device is not touched before arm().
  LinuxWatchdog(std::string path, Seconds timeout) : opener_(std::move(path)), timeout_(timeout) {}

  Result<Milliseconds> arm() override;
  void feed() override;
  Result<void> disarm() override;

 private:
  Result<Milliseconds> set_up();
  void close_cleanly();

  DeviceOpener opener_;
  Seconds timeout_;
  Fd device_;
};

}  // namespace systole::daemon
