// Routers that answer ARP or neighbour solicitations for addresses which they do not have.
#pragma once

#include "agents/ipaddr/netlink.h"

namespace systole::agents {

// Whether the answer of `mac` for `address` says nothing: it belongs to a gateway of this host on the link,
// and that gateway is no member of the cluster. False if that cannot be told. `wait_ms` is how long a host of
// this network may take to answer.
bool is_proxy(Netlink& netlink, const Link& link, const Address& address, const Mac& mac, int wait_ms);

}  // namespace systole::agents
