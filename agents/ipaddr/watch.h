// "IPaddr2 watch": the one process that waits, for the daemon, until an address is deleted or can be started
// again. lrmd/watch/watching_agents.h says how the two work together.
#pragma once

#include <span>

#include "agents/ipaddr/address_plan.h"

namespace systole::agents {

// An address that is set. It ends when the address is deleted from a link that is up.
struct HeldAddress {
  Address ip;
  int link = 0;
  std::string network_namespace;
};

// What has made a start or a monitor fail. It has gone when the address has a link, and the rest holds too.
struct Obstacle {
  Wish wish;
  std::string network_namespace;
  bool needs_carrier = false;
  // The host that must no longer answer for the address. If another one does, that is most likely the node
  // which has started it meanwhile.
  std::optional<Mac> holder;
  unsigned answer_ms = 0;           // How long an answer may take, if that is longer than usual.
  std::int64_t eager_until_ms = 0;  // By monotonic_ms(). Later the holder is asked less often.
};

std::int64_t monotonic_ms();

// These print the subject if the daemon has asked for it.
void offer_watch(const HeldAddress& held);
void offer_watch(const Obstacle& obstacle);

// Waits until some of the subjects have ended, and returns those. All are of one kind.
Result<std::vector<std::string>> watch(std::span<char*> subjects);

}  // namespace systole::agents
