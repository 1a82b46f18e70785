// The nftables rules by which several nodes serve one IPv4 address. Pure.
//
// All of them answer ARP with the same multicast MAC address, so all receive every packet. A hash of the
// packet names one clone instance, and only the node that runs that instance accepts it.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "agents/ipaddr/address.h"

namespace systole::agents {

enum class ShareHash : std::uint8_t { kSource, kSourceAndPort, kSourceAndBothPorts };

// The parameters clusterip_hash and mac. Without `text`, the MAC address is derived from `address`.
Result<ShareHash> parse_share_hash(std::string_view text);
Result<Mac> shared_mac(std::string_view text, const Address& address);

// The instances that run on this node, of `total` in the cluster.
struct Shares {
  std::set<unsigned> here;
  unsigned total = 0;
};

struct SharedAddress {
  Address address;
  Mac mac{};
  ShareHash hash = ShareHash::kSourceAndPort;
};

// The name of the address's tables in the families ip and arp.
std::string share_table(const Address& address);
// One nft transaction that replaces both tables. Without instances it deletes them.
std::string share_script(const SharedAddress& shared, int link, const Shares& shares);
// From the output of `nft -n list table ip TABLE`.
Shares read_shares(std::string_view listing);

}  // namespace systole::agents
