// Promise: what a node with an armed watchdog tells the others, and the timing that makes it true. Pure.
//
// The node sends probes through the ring and feeds the watchdog for at most `notice` after it sent the last
// one that a quorate partition received. No partition without the node can have had quorum before then, so:
//
//   notice + 2 * hardware <= time for which the survivors wait
//
// The hardware timeout counts twice because one more feeding can come almost a whole timeout late: Linux
// feeds the watchdog when a stopped daemon is killed, and a daemon can be paused between deciding and
// feeding.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/time.h"
#include "membership/config/config.h"

namespace systole::stonith {

constexpr Milliseconds kProbeInterval{500};  // Also between two feedings.
// A pretimeout that leaves less is switched off, because any short stall of the daemon would end the node.
constexpr Seconds kLeastSurvival{2};

struct Promise {
  Incarnation incarnation{};
  Milliseconds notice{}, hardware{};
  Milliseconds reset_within() const { return notice + 2 * hardware; }
  bool operator==(const Promise&) const = default;
};

// "armed incarnation=3 notice_ms=4030 hardware_ms=5000". Later versions may append words.
std::string promise_text(const Promise& promise);
std::optional<Promise> parse_promise(std::string_view text);

// The longest time in which a healthy node's probes do not return because another node has failed.
// `patience` is RingStatus::patience; a quorum device's decision comes on top.
Milliseconds ring_pause(const membership::ClusterConfig& config, Duration patience);
// The shortest `notice` with which a healthy node outlives that pause. `survival` is WatchdogTimes'.
Milliseconds notice_time(Milliseconds pause, Milliseconds survival);

}  // namespace systole::stonith
