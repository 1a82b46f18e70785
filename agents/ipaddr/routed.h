// The interfaces of addresses that a routing daemon announces. It announces what is on kRoutedLink.
#pragma once

#include "agents/ipaddr/netlink.h"

namespace systole::agents {

inline constexpr const char* kRoutedLink = "routed0";

// Creates kRoutedLink if it is missing. It is never deleted, because all routed addresses share it.
Result<void> provide_routed_link(Netlink& netlink);

// Makes this host accept packets for the address on an interface that is not announced. So the address can
// be taken off kRoutedLink, and still be served until the routers have followed.
Result<void> hold_unannounced(Netlink& netlink, const Address& address);
Result<void> drop_unannounced(Netlink& netlink, const Address& address);  // Succeeds if it is not held.

}  // namespace systole::agents
