// Frames by which a host says or asks who has an address: ARP for IPv4, neighbour discovery for IPv6. Pure.
// Sources: RFC 826 (ARP), RFC 5227 (probes and announcements), RFC 4861 and 4862 (IPv6).
#pragma once

#include <optional>
#include <vector>

#include "agents/ipaddr/address.h"
#include "base/bytes.h"

namespace systole::agents {

// "This address is here, at this hardware address": everybody's caches are to be corrected. For IPv4 both a
// request and a reply, as some stacks heed only one of them; for IPv6 one unsolicited advertisement.
// An IPv6 host drops its default route through an address that is advertised without `router`.
std::vector<Bytes> announcements(const Address& address, const Mac& mac, bool router = false);
// The same for an IPv4 address that is at `shared`, a multicast address, which may not be a frame's source.
std::vector<Bytes> shared_announcements(const Address& address, const Mac& shared, const Mac& own);

// Shows the switches where `mac` is. Hosts ignore it.
Bytes switch_reminder(const Mac& mac);

// "Does anybody have this address?", asked without claiming it.
Bytes probe(const Address& address, const Mac& mac);

// Whose answer `frame` is when it shows that somebody other than `mac` has the address. Any bytes are safe.
std::optional<Mac> claimed_by_other(ByteView frame, const Address& address, const Mac& mac);

}  // namespace systole::agents
