// Runs another cluster in a world of its own, for the disks that its hosts then bring along.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/past/stored_state.h"

namespace systole::sim {

inline constexpr std::string_view kForeignResource = "foreign-service";

struct OtherCluster {
  std::string name, uuid;
  unsigned nodes = 1;
  unsigned restarts = 0;  // Each raises the numbers of its views by thousands.
  unsigned changes = 0, admin_epoch = 0;
  bool elects =
      false;  // With last_man_standing and auto_tie_breaker. Its nodes end from the last to the first.
};

struct OtherDisks {
  std::vector<StoredState> disks;  // Of its nodes, in order.
  std::string violation;           // Empty unless that cluster did not work.
};
OtherDisks run_other_cluster(std::uint64_t seed, const OtherCluster& other);

}  // namespace systole::sim
