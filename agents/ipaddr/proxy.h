// Routers that answer ARP or neighbour solicitations for addresses which they do not have.
#pragma once

#include "agents/ipaddr/netlink.h"

namespace systole::agents {

// Whether the answer of `mac` for `address` says nothing: it belongs to a gateway of this host on the link,
// and that gateway is no member of the cluster. Fails if it is a gateway, and the members are not known.
// `wait_ms` is how long a host of this network may take to answer.
Result<bool> is_proxy(Netlink& netlink, const Link& link, const Address& address, const Mac& mac,
                      int wait_ms);

}  // namespace systole::agents
