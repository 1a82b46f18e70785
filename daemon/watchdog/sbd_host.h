// SbdHost: the real disks and the real watchdog behind shared-disk fencing.
#pragma once

#include <memory>
#include <vector>

#include "base/ports.h"
#include "daemon/watchdog/linux_watchdog.h"
#include "lrmd/sbd_settings.h"
#include "stonith/sbd/ports.h"

namespace systole::daemon {

class SbdHost final : public stonith::sbd::Resetter {
 public:
  // Forks the processes that keep root's rights, so call it before there are threads.
  SbdHost(lrmd::SbdSettings settings, const ResetFiles& files);
  ~SbdHost() override;
  SbdHost(const SbdHost&) = delete;
  SbdHost& operator=(const SbdHost&) = delete;

  const lrmd::SbdSettings& settings() const { return settings_; }
  // Their answers come on `timers` until this object is destroyed, which does not wait for a disk that hangs.
  std::vector<stonith::sbd::Disk*> disks(Timers& timers);

  // Only if the settings say that the daemon reads the slots.
  Result<stonith::WatchdogTimes> arm(Seconds timeout) override;
  bool drop_pretimeout() override { return watchdog_->drop_pretimeout(); }
  void feed() override { watchdog_->feed(); }
  Result<void> disarm() override { return watchdog_->disarm(); }
  void end(stonith::sbd::Message order) override;

 private:
  class ThreadedDisk;

  lrmd::SbdSettings settings_;
  std::unique_ptr<LinuxWatchdog> watchdog_;
  std::vector<std::unique_ptr<ThreadedDisk>> disks_;
};

}  // namespace systole::daemon
