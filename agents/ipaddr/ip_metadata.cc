// The address agent's metadata: parameters with the names and defaults of ocf:heartbeat:IPaddr2 and IPaddr,
// so that configurations move over as they are.
#include "agents/ipaddr/ip_agent.h"

namespace systole::agents {
namespace {

struct Parameter {
  const char *name, *type, *otherwise, *brief, *text;
};

constexpr Parameter kParameters[] = {
    {"ip", "string", "", "IPv4 or IPv6 address", "The address that floats, in dotted or colon notation."},
    {"nic", "string", "", "Network interface",
     "The interface that gets the address. Default: the one whose network contains the address."},
    {"cidr_netmask", "string", "", "Prefix length",
     "Prefix length (24) or, for IPv4, a netmask (255.255.255.0). Default: that of the matching network."},
    {"broadcast", "string", "", "Broadcast address",
     "IPv4 broadcast address. By default, or with +, it is computed from the prefix; - sets none."},
    {"iflabel", "string", "", "Interface label",
     "Label of an IPv4 address, shown after the interface's name. With that name and a colon, it may have 15 "
     "characters."},
    {"label", "string", "", "Whole label",
     "Instead of iflabel: the label of an IPv4 address without the interface's name before it, in at most 15 "
     "characters."},
    {"routed", "boolean", "false", "Address that a routing daemon announces",
     "The address is set alone, without a network, on the dummy interface routed0, which the agent creates. "
     "It is neither checked for conflicts nor announced to neighbours."},
    {"withdraw_time", "integer", "", "Milliseconds that a withdrawn address is still served",
     "A stop takes a routed address off routed0, and accepts its packets for this long while the routers "
     "follow, but for at most half of the stop's timeout. Default: 1000 in a clone whose instances have the "
     "same address, and otherwise 0."},
    {"conflict_check", "integer", "20", "Duration of the address conflict check, in milliseconds",
     "Before setting the address, wait this long for another host to claim it; if one does, the start fails "
     "and names that host. The answer of a gateway does not count, unless that is a member. 0 skips the "
     "check."},
    {"conflict_watch", "integer", "0", "Time to watch a conflict closely, in seconds",
     "After a start that failed because another host has the address, the node asks that host every 2 s, and "
     "clears the failure when it no longer answers. For this long (at most 60), it asks five times a "
     "second."},
    {"check_link_status", "boolean", "true", "Watch the link",
     "Whether an interface that is down or has no carrier makes start and monitor fail. Such a failure is "
     "cleared when the carrier returns."},
    {"arp_count", "integer", "5", "Number of announcements",
     "How many times the address is announced after a start: gratuitous ARP request and reply, or an "
     "unsolicited IPv6 "
     "neighbour advertisement."},
    {"arp_interval", "integer", "200", "Milliseconds between announcements",
     "The pause between two announcements."},
    {"arp_bg", "boolean", "true", "Announce in the background",
     "Whether start returns after the first announcement, the others following in the background."},
    {"arp_count_refresh", "integer", "0", "Number of announcements at a monitor",
     "How many times a recurring monitor announces the address again."},
    {"arp_refresh_interval", "integer", "0", "Seconds between the monitors that announce",
     "It is rounded to a multiple of the monitor's interval. With 0, every monitor announces."},
    {"virtual_mac", "string", "", "MAC address that moves with the address",
     "The address is set on a macvlan interface above nic, which has this unicast hardware address and "
     "exists only on the holder. Addresses with the same virtual_mac must be in one group. Each recurring "
     "monitor shows the switches where it is."},
    {"virtual_nic", "string", "", "Name of the interface with virtual_mac",
     "Default: vmac, a dot and the last six digits of virtual_mac."},
    {"arp_sender", "string", "", "Accepted for compatibility",
     "Has no effect: the agent sends announcements itself."},
    {"send_arp_opts", "string", "", "Accepted for compatibility", "Has no effect."},
    {"run_arping", "string", "false", "Accepted for compatibility", "Has no effect: see conflict_check."},
    {"nodad", "boolean", "false", "Skip the address conflict check", "The same as conflict_check=0."},
    {"noprefixroute", "boolean", "false", "No prefix route",
     "Do not add the network's route with the address."},
    {"preferred_lft", "string", "forever", "Preferred lifetime in seconds",
     "How long the address is preferred as source; 0 keeps it from being chosen for outgoing connections."},
    {"lvs_support", "boolean", "false", "Address of a load balancer's service",
     "The address may sit on the loopback interface while it is not served here; it is taken off there at "
     "start and "
     "put back at stop."},
    {"lvs_ipv6_addrlabel", "boolean", "false", "Keep an IPv6 address from being a source",
     "While the address is set, it has a label of its own in the kernel's policy table (ip addrlabel), so "
     "that outgoing connections prefer the node's other addresses. It does nothing for an IPv4 address."},
    {"lvs_ipv6_addrlabel_value", "integer", "99", "The label of lvs_ipv6_addrlabel",
     "No network in the policy table should have it."},
    {"flush_routes", "boolean", "false", "Accepted for compatibility",
     "Has no effect: the kernel forgets routes with an address that is removed."},
    {"mac", "string", "", "Multicast MAC address of a shared address",
     "The hardware address under which the instances of a globally unique clone receive packets. Left out, "
     "it "
     "is derived from ip."},
    {"clusterip_hash", "string", "sourceip-sourceport", "How clone instances divide traffic",
     "The instances of a globally unique clone share one IPv4 address, by nftables. sourceip, "
     "sourceip-sourceport or sourceip-sourceport-destport decides which instance takes a packet."},
    {"unique_clone_address", "boolean", "false", "One address for each clone instance",
     "In a globally unique clone, instance N gets the address ip + N. Otherwise the instances share ip."},
    {"network_namespace", "string", "", "Network namespace",
     "Name of the network namespace (ip-netns) to act in."},
    {"ARP_INTERVAL_MS", "integer", "200", "IPaddr's name of arp_interval", "See arp_interval."},
    {"ARP_REPEAT", "integer", "5", "IPaddr's name of arp_count", "See arp_count."},
    {"ARP_BACKGROUND", "boolean", "true", "IPaddr's name of arp_bg", "See arp_bg."},
    {"ARP_NETMASK", "string", "ffffffffffff", "Accepted for compatibility", "Has no effect."},
    {"local_start_script", "string", "", "Program to run when the address has been added",
     "It gets the address as its argument, and may run for 10 s. Its failure is only logged."},
    {"local_stop_script", "string", "", "Program to run before the address is removed",
     "As local_start_script."},
};

}  // namespace

std::string ip_metadata() {
  std::string xml =
      R"(<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="IPaddr2" version="1.0">
<version>1.1</version>
<longdesc lang="en">A floating IPv4 or IPv6 address: set on an interface of the node, announced to the network,
refused where another host already has it. Works without external programs. Answers also as ocf:heartbeat:IPaddr and
ocf:heartbeat:IPaddr2 where the resource-agents package is not installed.</longdesc>
<shortdesc lang="en">Floating IPv4 and IPv6 address</shortdesc>
<parameters>
)";
  for (const Parameter& p : kParameters) {
    const bool ip = std::string_view(p.name) == "ip";
    xml += fmt::format(
        R"(<parameter name="{}"{}>
<longdesc lang="en">{}</longdesc>
<shortdesc lang="en">{}</shortdesc>
<content type="{}"{}/>
</parameter>
)",
        p.name, ip ? R"( unique="1" required="1")" : "", p.text, p.brief, p.type,
        *p.otherwise == '\0' ? std::string() : fmt::format(" default=\"{}\"", p.otherwise));
  }
  xml += R"(</parameters>
<actions>
<action name="start" timeout="20s"/>
<action name="stop" timeout="20s"/>
<action name="status" depth="0" timeout="20s" interval="10s"/>
<action name="monitor" depth="0" timeout="20s" interval="10s"/>
<action name="meta-data" timeout="5s"/>
<action name="validate-all" timeout="20s"/>
</actions>
</resource-agent>
)";
  return xml;
}

}  // namespace systole::agents
