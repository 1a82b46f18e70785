// DeviceOpener: a process that keeps root's rights to open one device when the daemon asks for it. Opening a
// watchdog starts it, so the daemon cannot do that before it drops its privileges. For shared-disk fencing it
// also resets the machine.
#pragma once

#include <string>

#include "base/os/fd.h"
#include "base/result.h"

namespace systole::daemon {

// The letters are those of Linux's sysrq-trigger.
enum class Ending : char { kReset = 'b', kPowerOff = 'o', kCrash = 'c' };

class DeviceOpener {
 public:
  // Forks, so call it before there are threads. The process ends when this object is destroyed.
  explicit DeviceOpener(std::string path);
  // The character device, open for writing. Waits for at most a second; after kTimeout, call again.
  Result<Fd> open();
  // Has the process end this machine at once. It does nothing unless the path is a character device.
  void end_host(Ending how);
  const std::string& path() const { return path_; }

 private:
  std::string path_;
  Fd socket_;
  bool asked_ = false;
};

}  // namespace systole::daemon
