// Two brakes on fencing that need no configuration: what keeps two nodes from shooting each other, and what
// keeps a minority from shooting everybody. Pure: time is passed in.
#pragma once

#include <deque>
#include <set>
#include <string>

#include "base/ids.h"
#include "base/time.h"
#include "stonith/registry.h"

namespace systole::stonith {

// In a cluster of two, alone, facing the other: the lower node id shoots at once, the higher one waits this
// long, so that of two that lost only each other one survives. An administrator's own delays (of the request,
// or of the devices that are tried first) take the place of this if they have decided who goes first. Who has
// `slept` waits twice that longer: the other may have been at it for a while.
constexpr Milliseconds kTieBreak{1500};
Milliseconds tie_break(std::size_t nodes, NodeId self, std::size_t view_size, NodeId target, bool decided,
                       bool slept);

// A device may carry out a shot that was called off, or has failed, all the same. Should the two nodes lose
// each other within this time, neither shoots before it is over: both might end without power. The tie-break
// follows it, and so both wait alike, whichever was the target.
constexpr Seconds kLateShot{10};

// A view that is not a majority of the configured nodes cuts the power of at most as many different targets
// within 10 s as it has members, whoever of them asks for it, and what earlier views of them cut counts too.
// A target counts from when it was asked for until 10 s after that ended: a device may take its time.
class StormBrake {
 public:
  static constexpr Seconds kWindow{10};
  // Zero: go ahead, and it is counted. Otherwise ask again after this long. `under_way`: targets of what was
  // asked for and has not ended.
  Duration hold(const std::string& target, std::set<std::string> under_way, std::size_t view_size,
                std::size_t configured, Time now);
  // Some member has asked for it, or it has ended.
  void saw(const std::string& target, Time now) { recent_.emplace_back(now, target); }

 private:
  std::deque<std::pair<Time, std::string>> recent_;
};

}  // namespace systole::stonith
