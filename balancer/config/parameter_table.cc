#include "balancer/config/parameter_table.h"

#include <array>

namespace systole::balancer {
namespace {

constexpr bool kWithFile = true;

constexpr std::array kParameters = std::to_array<Parameter>({
    {"ip", "string", "", "Virtual address",
     "The service's IPv4 or IPv6 address. Another resource, such as IPaddr2, puts it on an interface."},
    {"port", "string", "", "Virtual port",
     "A number or a name from /etc/services. 0 means all ports and needs persistence. With fwmark: the ports "
     "of ip that get the mark, such as \"80 443 8000-8099\"."},
    {"protocol", "string", "tcp", "Protocol",
     "tcp, udp or sctp. With fwmark there may be several: \"tcp udp\"."},
    {"fwmark", "integer", "", "Firewall mark",
     "Balance the packets that have this mark. If ip is set too, nftables rules mark the packets to ip and "
     "port; ip may then be a list of addresses and networks."},
    {"real_servers", "string", "", "Real servers",
     "A space-separated list of ADDRESS[:PORT][,OPTION=VALUE]..., such as \"10.0.0.2,weight=3 "
     "10.0.0.5-10.0.0.9:8080,method=nat [2001:db8::2]:80\". Options: weight, method, upper and lower "
     "(connection thresholds), tunnel_type, tunnel_port, tunnel_checksum."},
    {"method", "string", "dr", "Forwarding method",
     "dr (direct routing), nat, tun or fullnat. Only nat and fullnat map ports."},
    {"tunnel_type", "string", "ipip", "Tunnel type", "For method tun: ipip, gue or gre."},
    {"tunnel_port", "integer", "", "Tunnel port", "The UDP port of a gue tunnel."},
    {"tunnel_checksum", "string", "nocsum", "Tunnel checksum",
     "nocsum, csum (gue and gre) or remcsum (gue)."},
    {"scheduler", "string", "wlc", "Scheduler",
     "rr, wrr, lc, wlc, lblc, lblcr, dh, sh, sed, nq, fo, ovf, mh or twos."},
    {"scheduler_flags", "string", "", "Scheduler flags",
     "A list of sh-port, sh-fallback, mh-port, mh-fallback, flag-1, flag-2 and flag-3."},
    {"persistence", "string", "0", "Persistence time",
     "How long a client stays with one real server, such as 300 or 5min. 0 turns persistence off."},
    {"netmask", "string", "", "Persistence netmask",
     "Clients in one such network share a real server. A prefix length or an IPv4 netmask."},
    {"persistence_engine", "string", "", "Persistence engine",
     "sip keeps the packets of one SIP call together."},
    {"one_packet", "boolean", "false", "One-packet scheduling",
     "Schedule each UDP datagram by itself. With method nat, replies are not translated."},
    {"quiescent", "boolean", "false", "Keep failed servers with weight 0",
     "If true, a failed server keeps its open connections. If false, it is removed and they are ended."},
    {"fallback", "string", "", "Fallback server",
     "Serves while no real server does. Written like an entry of real_servers. 127.0.0.1 is the director "
     "itself."},
    {"fullnat_source", "string", "", "Source address for full NAT",
     "The address that real servers see. By default, that of the outgoing interface."},
    {"check", "string", "", "Health check",
     "none, connect, ping, external, dns, ftp, http, https, http_proxy, imap, imaps, ldap, ldaps, mysql, "
     "nntp, "
     "pgsql, pop, pops, radius, simpletcp, sip or smtp. The default is connect for a TCP port, otherwise "
     "ping."},
    {"check_port", "string", "", "Port to check",
     "By default, the real server's port; with fwmark, the first of port."},
    {"check_interval", "string", "5s", "Check interval", "The time between two checks of a server."},
    {"check_timeout", "string", "5s", "Check timeout", "A check that takes longer fails."},
    {"check_failures", "integer", "1", "Failures that take a server out",
     "This many checks in a row must fail."},
    {"check_request", "string", "", "What the check asks for",
     "A path, a DNS name, an SQL query or the text to send: see request in the ldirectord manual."},
    {"check_receive", "string", "", "What the check expects",
     "A regular expression that the answer must match."},
    {"check_status", "string", "", "Good HTTP status codes", "Such as \"200 301-302\". By default, 200-299."},
    {"check_host", "string", "", "HTTP host name", "The Host header and the TLS server name."},
    {"check_login", "string", "", "User name of the check", "For the checks that log in."},
    {"check_password", "string", "", "Password of the check", "For the checks that log in."},
    {"check_database", "string", "", "Database of the check", "For mysql and pgsql."},
    {"check_secret", "string", "", "RADIUS secret", "For radius."},
    {"check_command", "string", "", "Program of an external check",
     "It gets the virtual address and port and the real address and port as further arguments. Exit code 0 "
     "is "
     "healthy. No shell reads it."},
    {"check_dynamic", "boolean", "false", "The external check sets the weight",
     "Exit codes 2 to 255 are healthy too, and the weight is the code less 2."},
    {"configfile", "string", "", "Configuration file",
     "An ldirectord.cf or keepalived.conf that defines the virtual services, instead of ip and real_servers.",
     kWithFile},
    {"drain", "string", "", "Drained servers",
     "These get weight 0, and keep their connections and persistent clients: a list of ADDRESS or "
     "ADDRESS:PORT. "
     "`crm lvs drain` and `undrain` edit it.",
     kWithFile},
    {"evict", "string", "", "Drained servers that lose their persistent clients",
     "Like drain, but UDP flows and the next connection of a persistent client go to another server. "
     "`crm lvs drain --now` and `undrain` edit it.",
     kWithFile},
    {"revision", "string", "", "Revision of the configuration file",
     "Any change of it makes every director read configfile again. `crm lvs reload` edits it.", kWithFile},
    {"panic_threshold", "integer", "0", "Panic threshold",
     "While fewer than this percentage of a service's servers are healthy, failed checks take no server out. "
     "0 turns this off.",
     kWithFile},
    {"masquerade", "string", "", "Networks to masquerade",
     "Connections from these networks to others leave with the director's address, so that NAT real servers "
     "can reach the outside.",
     kWithFile},
    {"tcp_timeout", "string", "", "Timeout of idle TCP connections", "For all of the node's services.",
     kWithFile},
    {"tcpfin_timeout", "string", "", "Timeout of TCP connections after FIN",
     "For all of the node's services.", kWithFile},
    {"udp_timeout", "string", "", "Timeout of UDP flows", "For all of the node's services.", kWithFile},
    {"sync_interface", "string", "", "Interface for connection synchronisation",
     "Directors tell each other their connections by multicast on this interface, so that the connections "
     "survive a failover.",
     kWithFile},
    {"sync_id", "integer", "", "Synchronisation ID",
     "0 to 255. Tells groups of directors on one network apart.", kWithFile},
    {"sync_group", "string", "", "Synchronisation multicast group", "By default, 224.0.0.81.", kWithFile},
    {"sync_port", "integer", "", "Synchronisation port", "By default, 8848.", kWithFile},
    {"sync_ttl", "integer", "", "Synchronisation TTL", "By default, 1.", kWithFile},
    {"sync_maxlen", "integer", "", "Largest synchronisation message",
     "In bytes. By default it follows the MTU.", kWithFile},
    {"sysctls", "string", "", "Further sysctls",
     "A list of NAME=VALUE below net, such as net.ipv4.vs.sloppy_tcp=1. They are restored at stop.",
     kWithFile},
    {"maintenance_dir", "string", "", "Maintenance directory",
     "A server counts as down while this directory has a file named ADDRESS or ADDRESS:PORT.", kWithFile},
    {"logfile", "string", "", "Log",
     "An absolute path or a syslog facility. By default, the facility daemon, or what configfile says.",
     kWithFile},
});

}  // namespace

std::span<const Parameter> parameter_table() { return kParameters; }

}  // namespace systole::balancer
