// DeviceOpener: a process that keeps root's rights to open one device when the daemon asks for it. Opening a
// watchdog starts it, so the daemon cannot do that before it drops its privileges.
#pragma once

#include <string>

#include "base/os/fd.h"
#include "base/result.h"

namespace systole::daemon {

class DeviceOpener {
 public:
  // Forks, so call it before there are threads. The process ends when this object is destroyed.
  explicit DeviceOpener(std::string path);
  // The character device, open for writing. Waits for at most a second; after kTimeout, call again.
  Result<Fd> open();
  const std::string& path() const { return path_; }

 private:
  std::string path_;
  Fd socket_;
  bool asked_ = false;
};

}  // namespace systole::daemon
