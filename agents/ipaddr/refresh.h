// Announces an address again at its recurring monitor, for neighbours and switches that have forgotten it.
#pragma once

#include "agents/ipaddr/announce.h"

namespace systole::agents {

struct RefreshOptions {
  unsigned count = 0;
  unsigned interval_s = 0;  // 0: at every monitor.
  unsigned monitor_ms = 0;  // 0: a probe. It may find the address on two nodes, and so announces nothing.
  // Replies leave with the parent's hardware address, so switches would forget a virtual one, or go on
  // believing a former holder. Every recurring monitor reminds them.
  bool reminds_switches = false;
};

// Announces if this monitor is the one nearest to the end of the interval.
Result<void> refresh(const Address& address, const Link& link, const RefreshOptions& options,
                     const std::optional<Mac>& shared);
void forget_refresh(const Address& address);

}  // namespace systole::agents
