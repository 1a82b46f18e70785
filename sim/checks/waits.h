// The longest that a recovery may wait, by the timeouts that the workload configures. What a daemon says of
// its own wait excuses it for no longer than this.
#pragma once

#include <map>
#include <string>

#include "sim/workload.h"

namespace systole::sim {

struct LongestWaits {
  Duration order{};  // Until an order that one of two nodes has given must have acted: one turn.
  // One of two nodes waits for that, and then for its own next turn.
  Duration turn{};
  // By remote or guest node: its monitor times out, and then each member tries to connect to it.
  std::map<std::string, Duration> remote;
};
LongestWaits longest_waits(const Workload& workload);

}  // namespace systole::sim
