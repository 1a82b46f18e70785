#include "stonith/sbd/timing.h"

#include <algorithm>

#include "stonith/watchdog/promise.h"

namespace systole::stonith::sbd {
namespace {

// A read begins twice a second, and may take the rest of this time.
constexpr Milliseconds kLeastLease{1500};
// The least notice_time(). With a msgwait that is long enough to spare it, the hardware leaves room for it.
constexpr Milliseconds kLeaseForProbes{3000};
constexpr Seconds kGenerousMsgwait{20};

}  // namespace

// The clocks of the target and of the fencer may each be wrong by 1 %.
Milliseconds lease_time(Seconds msgwait, Milliseconds hardware) {
  return Milliseconds(msgwait) * 49 / 50 - 2 * hardware;
}

std::optional<Seconds> hardware_timeout(Timeouts disk) {
  const Milliseconds lease = disk.msgwait >= kGenerousMsgwait ? kLeaseForProbes : kLeastLease;
  const Milliseconds room = lease_time(disk.msgwait, {}) - lease;
  const Seconds timeout = std::min(disk.watchdog, std::chrono::floor<Seconds>(room / 2));
  return timeout >= kLeastWatchdog ? std::optional(timeout) : std::nullopt;
}

bool is_workable(Seconds msgwait, Milliseconds hardware) {
  return lease_time(msgwait, hardware) >= kLeastLease;
}

bool outlasts_pause(Seconds msgwait, WatchdogTimes hardware, Milliseconds pause) {
  return lease_time(msgwait, hardware.timeout) >= notice_time(pause, hardware.survival());
}

Seconds msgwait_for(Seconds watchdog, Milliseconds pause) {
  const Milliseconds needed = notice_time(pause, watchdog) + 2 * watchdog;
  return std::chrono::ceil<Seconds>((needed * 50 + Milliseconds(48)) / 49);
}

}  // namespace systole::stonith::sbd
