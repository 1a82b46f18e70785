// A hardware address that moves with its IP addresses. They are on a macvlan interface, which exists only
// while the node has one of them. The host's ledger knows who uses the interface and the parent's ARP
// settings.
#pragma once

#include "agents/ipaddr/netlink.h"

namespace systole::agents {

struct VirtualMac {
  Mac mac{};
  std::string name, parent;  // Of the macvlan, and of the link below it.
};

// Above the metrics that network managers give. The node's own traffic must keep its link and its source.
inline constexpr std::uint32_t kVirtualRouteMetric = 100'000;

// From the parameters virtual_mac, virtual_nic and nic. kInvalidArgument.
Result<VirtualMac> parse_virtual_mac(const std::string& mac, const std::string& name,
                                     const std::string& parent);

// Makes the link ready for `address`, or restores what another program has changed. Returns the link.
Result<Link> claim_virtual_mac(Netlink& netlink, const VirtualMac& wanted, const Address& address,
                               bool is_set);
// The part of it that concerns the macvlan's own sysctls. udev overwrites them soon after a link appears.
Result<void> tune_virtual_link(const VirtualMac& wanted, bool v6);
// The last address takes the link with it. Succeeds if nothing was claimed, and if the ledger cannot be
// used: a failed stop would get the node fenced.
Result<void> release_virtual_mac(Netlink& netlink, const VirtualMac& wanted, const Address& address,
                                 bool was_set);

}  // namespace systole::agents
