// Two brakes on fencing that need no configuration: what keeps two nodes from shooting each other, and what
// keeps a minority from shooting everybody. Pure: time is passed in.
#pragma once

#include <deque>
#include <set>
#include <string>

#include "base/ids.h"
#include "base/time.h"
#include "stonith/configuration.h"

namespace systole::stonith {

// In a cluster of two, alone, facing the other: the lower node id fences at once, the higher one waits this
// long, unless delays have `decided` who goes first. Who has `slept` waits twice that longer. This is too
// short for slow devices, so it is used only where quorum lets just one of the two fence; otherwise
// requests/race.h decides.
constexpr Milliseconds kTieBreak{1500};
Milliseconds tie_break(std::size_t nodes, NodeId self, std::size_t view_size, NodeId target, bool decided,
                       bool slept);

// With the tie-break and without turns, the longest wait for a cancelled attempt at this node to take effect.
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
