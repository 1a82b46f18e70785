// How long VRRP waits for a silent master, and the ring's timers that wait as long.
#pragma once

#include "balancer/config/keepalived_block.h"
#include "importers/translation.h"

namespace systole::importers {

// What read_timers() reads of global_defs.
inline constexpr std::string_view kTimerGlobals = "vrrp_version vrrp_down_timer_adverts";

// Of one instance on one node.
struct VrrpTimers {
  std::string place;
  Milliseconds interval{};   // Between advertisements.
  Milliseconds skew_unit{};  // A backup waits up to so much longer, the lower its priority is.
  std::int64_t missed_adverts = 0, priority = 0, version = 2;
};

// The longest silence of a master that a backup with these timers is sure to wait out.
Milliseconds silence_survived(const VrrpTimers& timers);

VrrpTimers read_timers(Translation& translation, const balancer::Statement& root, balancer::Block& instance,
                       std::int64_t priority);
// `each_node`: the instances are those of all nodes, so the backups' priorities are known.
void set_ring_timers(Translation& translation, std::vector<VrrpTimers> instances, bool each_node);

}  // namespace systole::importers
