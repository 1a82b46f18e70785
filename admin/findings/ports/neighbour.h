// Asks by ARP or neighbour discovery whether an address can be reached on one interface. Unlike a port, that
// passes the hosts' firewalls, and unlike the kernel's table of neighbours it is never out of date.
#pragma once

#include "admin/findings/ports/host_networks.h"

namespace systole::cli {

// `own` has the family of `address`. Silence takes about a second. Nothing: this user may not ask, or the
// interface is not Ethernet.
std::optional<bool> neighbour_answers(const HostNetwork& own, const Address& address);

}  // namespace systole::cli
