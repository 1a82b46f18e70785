// LinuxWatchdog: a watchdog device. Source: the kernel's Documentation/watchdog/watchdog-api.rst.
#pragma once

#include <functional>

#include "daemon/watchdog/opener.h"
#include "stonith/watchdog/device.h"

namespace systole::daemon {

// A BackupTimer runs beside the driver's timer. Destroying it while it is armed leaves both running.
class LinuxWatchdog final : public stonith::WatchdogDevice {
 public:
  using Ioctl = std::function<int(int fd, unsigned long request, void* argument)>;

  // Forks a DeviceOpener. The device is not touched before arm(). Tests give an `ioctl` that imitates a
  // driver, and a file in place of the parameter `action` of ipmi_watchdog.
  LinuxWatchdog(std::string path, Seconds timeout, const ResetFiles& files, Ioctl ioctl = system_ioctl,
                std::string ipmi_action = "/sys/module/ipmi_watchdog/parameters/action")
      : opener_(std::move(path), files),
        timeout_(timeout),
        ioctl_(std::move(ioctl)),
        ipmi_action_(std::move(ipmi_action)) {}

  Result<stonith::WatchdogTimes> arm() override;
  bool drop_pretimeout() override;
  void feed() override { feed_for_test({}); }
  void feed_for_test(Milliseconds delay) override;
  Result<void> disarm() override;
  void ask_for(Seconds timeout) { timeout_ = timeout; }  // At the next arm().
  void end_host(Ending how) { opener_.end_host(how); }

 private:
  static int system_ioctl(int fd, unsigned long request, void* argument);
  Result<stonith::WatchdogTimes> set_up();
  Seconds pretimeout();
  void close_cleanly();

  DeviceOpener opener_;
  Seconds timeout_;
  Seconds drivers_timeout_{};
  Ioctl ioctl_;
  std::string ipmi_action_;
  Fd device_;
};

}  // namespace systole::daemon
