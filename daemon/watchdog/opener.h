// DeviceOpener: a process that keeps root's rights to open one device when the daemon asks for it. Opening a
// watchdog starts it, so the daemon cannot do that before it drops its privileges. It also resets the
// machine: for a message in an SBD slot, and when the BackupTimer expires.
#pragma once

#include <string>

#include "base/os/fd.h"
#include "base/result.h"
#include "daemon/watchdog/backup_timer.h"

namespace systole::daemon {

// The letters are those of Linux's sysrq-trigger.
enum class Ending : char { kReset = 'b', kPowerOff = 'o', kCrash = 'c' };

// They have no defaults, so that no test can reset the machine that it runs on.
struct ResetFiles {
  std::string timer;  // The BackupTimer's, below /run.
  std::string kernel_log;
  std::string sysrq_trigger;
};

class DeviceOpener {
 public:
  // Forks, so call it before there are threads. The process ends when this object is destroyed, or later if
  // the timer still runs then.
  DeviceOpener(std::string path, const ResetFiles& files);
  // The character device, open for writing. Waits for at most a second; after kTimeout, call again.
  Result<Fd> open();
  // Has the process end this machine at once. It does nothing unless the path is a character device.
  void end_host(Ending how);
  const std::string& path() const { return path_; }
  BackupTimer& timer() { return timer_; }

 private:
  std::string path_;
  BackupTimer timer_;
  Fd socket_;
  bool asked_ = false;
};

}  // namespace systole::daemon
