#include "balancer/ipvs/needs.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace systole::balancer {
namespace {

std::vector<Destination> all_destinations(const VirtualService& service) {
  std::vector<Destination> destinations;
  destinations.reserve(service.servers.size() + 1);
  for (const RealServer& server : service.servers) destinations.push_back(server.destination);
  if (service.fallback) destinations.push_back(service.fallback->destination);
  return destinations;
}

bool uses_method(const VirtualService& service, Method method) {
  return std::ranges::any_of(all_destinations(service),
                             [&](const Destination& one) { return one.forwarding.method == method; });
}

std::vector<Network> masqueraded(const Config& config) {
  std::set<Network> networks;
  for (const VirtualService& service : config.services)
    networks.insert(service.masquerade.begin(), service.masquerade.end());
  return {networks.begin(), networks.end()};
}

const char* forwarding_sysctl(Family family) {
  return family == Family::kIpv4 ? "net/ipv4/ip_forward" : "net/ipv6/conf/all/forwarding";
}

// "net.ipv4.ip_forward" or, for an interface with a dot in its name, "net/ipv4/conf/eth0.7/rp_filter".
std::string sysctl_path(std::string name) {
  if (name.find('/') == std::string::npos) std::replace(name.begin(), name.end(), '.', '/');
  return name;
}

const char* nft_family(Family family) { return family == Family::kIpv4 ? "ip" : "ip6"; }

std::string mark_rule(const MarkRule& rule, std::uint32_t mark) {
  const char* protocol = to_string(rule.protocol);
  std::string ports = fmt::format("{} dport {}", protocol, rule.first_port);
  if (rule.last_port > rule.first_port) ports += fmt::format("-{}", rule.last_port);
  if (rule.first_port == 0 && rule.last_port == 0) ports = fmt::format("meta l4proto {}", protocol);
  return fmt::format("    {} daddr {} {} meta mark set {}\n", nft_family(rule.destination.address.family),
                     to_string(rule.destination), ports, mark);
}

// IPVS has replaced the destination by now; connection tracking remembers the virtual one.
std::string full_nat_rule(const VirtualService& service) {
  const ServiceId& id = service.id;
  std::set<std::string> servers;
  for (const Destination& destination : all_destinations(service))
    if (destination.forwarding.method == Method::kFullNat)
      servers.insert(to_string(destination.endpoint.address));
  if (servers.empty()) return "";
  const char* family = nft_family(id.family());
  std::string match = fmt::format("meta mark {}", id.mark);
  if (id.protocol != Protocol::kMark) {
    match = fmt::format("meta l4proto {} ct original {} daddr {}", to_string(id.protocol), family,
                        to_string(id.endpoint.address));
    if (id.endpoint.port != 0) match += fmt::format(" ct original proto-dst {}", id.endpoint.port);
  }
  const std::string action = service.full_nat_source
                                 ? fmt::format("snat {} to {}", family, to_string(*service.full_nat_source))
                                 : "masquerade";
  return fmt::format("    {} daddr {{ {} }} {} {}\n", family, fmt::join(servers, ", "), match, action);
}

std::string masquerade_rules(const std::vector<Network>& networks) {
  std::string rules;
  for (const Network& source : networks) {
    const char* family = nft_family(source.address.family);
    rules += fmt::format("    {} saddr {}", family, to_string(source));
    for (const Network& inside : networks)
      if (inside.address.family == source.address.family)
        rules += fmt::format(" {} daddr != {}", family, to_string(inside));
    // The director's own packets, such as cluster and sync multicast, keep their source.
    rules += " fib saddr type != local masquerade\n";
  }
  return rules;
}

std::string nft_chain(const char* name, const char* hook, const std::string& rules) {
  return rules.empty() ? "" : fmt::format("  chain {} {{\n    type {};\n{}  }}\n", name, hook, rules);
}

}  // namespace

std::map<std::string, std::string> needed_sysctls(const Config& config, PresentNeeds present,
                                                  const std::vector<std::string>& interfaces) {
  std::map<std::string, std::string> sysctls;
  bool ipv4_nat = false;
  for (const VirtualService& service : config.services) {
    // Without this, a connection to a server that was removed hangs until its entry expires.
    sysctls["net/ipv4/vs/expire_nodest_conn"] = "1";
    const bool nat = uses_method(service, Method::kNat), full_nat = uses_method(service, Method::kFullNat);
    if (nat || full_nat) sysctls[forwarding_sysctl(service.id.family())] = "1";
    if (full_nat) sysctls["net/ipv4/vs/conntrack"] = "1";
    ipv4_nat = ipv4_nat || (nat && service.id.family() == Family::kIpv4);
  }
  if (present.expires_templates) sysctls["net/ipv4/vs/expire_quiescent_template"] = "1";
  // A redirect would make a real server answer a client on its own network directly, untranslated.
  for (const std::string& interface : interfaces)
    if (ipv4_nat && interface != "default" && interface != "lo")
      sysctls["net/ipv4/conf/" + interface + "/send_redirects"] = "0";
  for (const Network& network : masqueraded(config)) sysctls[forwarding_sysctl(network.address.family)] = "1";
  if (config.sync) {
    // Send a connection when it is established and then every 10 s, not only at its 3rd, 53rd, ... packet.
    sysctls["net/ipv4/vs/sync_threshold"] = "0 1";
    sysctls["net/ipv4/vs/sync_refresh_period"] = "10";
  }
  for (const auto& [name, value] : config.sysctls) sysctls[sysctl_path(name)] = value;
  return sysctls;
}

std::set<Address> shunned_sources(const Config& config) {
  std::set<Address> addresses;
  for (const VirtualService& service : config.services) {
    if (service.id.family() != Family::kIpv6 ||
        !(uses_method(service, Method::kDirect) || uses_method(service, Method::kTunnel)))
      continue;
    if (service.id.protocol != Protocol::kMark) addresses.insert(service.id.endpoint.address);
    for (const MarkRule& rule : service.mark_rules)
      if (rule.destination.prefix == host_prefix(Family::kIpv6)) addresses.insert(rule.destination.address);
  }
  return addresses;
}

std::string needed_chains(const Config& config) {
  std::string marks, sources;
  for (const VirtualService& service : config.services) {
    for (const MarkRule& rule : service.mark_rules) marks += mark_rule(rule, service.id.mark);
    sources += full_nat_rule(service);
  }
  sources += masquerade_rules(masqueraded(config));
  return nft_chain("marks", "filter hook prerouting priority mangle", marks) +
         nft_chain("sources", "nat hook postrouting priority srcnat", sources);
}

}  // namespace systole::balancer
