// How a disk's timeouts are divided between the lease and the watchdog (docs/design/sbd.md). Pure.
#pragma once

#include <optional>

#include "base/time.h"
#include "stonith/watchdog/device.h"

namespace systole::stonith::sbd {

struct Timeouts {
  Seconds watchdog{}, msgwait{};  // As in a header.
  bool operator==(const Timeouts&) const = default;
};

constexpr Seconds kLeastWatchdog{2}, kLeastMsgwait{6};

// The timeout to ask the watchdog's driver for. Nothing: the disk's timeouts are below the least.
std::optional<Seconds> hardware_timeout(Timeouts disk);
// For how long a read or a probe lets the watchdog be fed. It may be negative.
Milliseconds lease_time(Seconds msgwait, Milliseconds hardware);
// Whether a node can stay up by its disks with this timeout of its hardware.
bool is_workable(Seconds msgwait, Milliseconds hardware);
// Whether a node without disks outlives the ring's `pause`, which is ring_pause().
bool outlasts_pause(Seconds msgwait, WatchdogTimes hardware, Milliseconds pause);
// The shortest msgwait with which it does without a pretimeout, and which is at least twice `watchdog`, as
// sbd(8) advises.
Seconds msgwait_for(Seconds watchdog, Milliseconds pause);

}  // namespace systole::stonith::sbd
