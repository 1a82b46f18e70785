// Binding by address or by network: which address of this host each link gets.
#include "base/net/address.h"
#include "membership/config/config.h"

namespace systole::membership {
namespace {

std::string broadcast_on(const Interface& interface) {
  const auto address = parse_scoped_ip(interface.address);
  if (!address || address->v6() || interface.prefix >= 31) return {};
  return to_string(broadcast_of(*address, interface.prefix));
}

// This host's interface for `wanted`: the one that has the address, or else one in whose network it is.
const Interface* choose(const std::string& wanted, const std::vector<Interface>& interfaces) {
  const auto address = parse_scoped_ip(wanted);
  if (!address) return nullptr;
  for (const Interface& each : interfaces) {
    const auto own = parse_scoped_ip(each.address);
    if (own && *own == *address) return &each;
  }
  for (const Interface& each : interfaces) {
    const auto own = parse_scoped_ip(each.address);
    if (own && within(*address, *own, each.prefix)) return &each;
  }
  return nullptr;
}

std::string list(const std::vector<Interface>& interfaces) {
  std::string have;
  for (const Interface& each : interfaces)
    have += fmt::format("{}{}/{}", have.empty() ? "" : " ", each.address, each.prefix);
  return have.empty() ? "none" : have;
}

// A host's own name often stands for 127.0.1.1 in its /etc/hosts. From there no other host is reached.
void warn_of_loopback(ClusterConfig& config, unsigned link) {
  const ConfiguredNode* inside = nullptr;
  bool outside = false;
  for (const ConfiguredNode& node : config.nodes) {
    if (link >= node.addresses.size() || node.addresses[link].empty()) continue;
    if (is_loopback(node.addresses[link])) {
      inside = &node;
    } else {
      outside = true;
    }
  }
  if (inside == nullptr || !outside) return;
  config.warnings.push_back(
      fmt::format("link {}: {} resolves to {} on this host, which other hosts cannot reach: correct "
                  "/etc/hosts, or write the address into ring{}_addr",
                  link, inside->name, inside->addresses[link], link));
}

}  // namespace

std::optional<Interface> interface_in(const std::string& network, const std::vector<Interface>& interfaces) {
  const Interface* found = choose(network, interfaces);
  return found == nullptr ? std::nullopt : std::optional(*found);
}

Result<void> resolve_bindings(ClusterConfig& config, NodeId self, const std::vector<Interface>& interfaces) {
  const ConfiguredNode* node = config.find(self);
  config.local.clear();
  if (node == nullptr) return fail(Errc::kInvalidConfig, "node {} is not in the nodelist", raw(self));
  const auto warn = [&]<typename... A>(fmt::format_string<A...> text, A&&... what) {
    config.warnings.push_back(fmt::format(text, std::forward<A>(what)...));
  };
  for (unsigned link = 0; link < node->addresses.size(); ++link) {
    const std::string& address = node->addresses[link];
    if (address.empty()) continue;
    if (address.starts_with("fe80:") && address.find('%') == std::string::npos) {
      return fail(Errc::kInvalidConfig, "ring{}_addr {} is link-local: name the interface, as in {}%eth0",
                  link, address, address);
    }
    warn_of_loopback(config, link);
    const std::string network = config.link(link).bind_network;
    const Interface* own = choose(address, interfaces);
    const bool exact =
        own != nullptr && (parse_scoped_ip(own->address) == parse_scoped_ip(address) || is_loopback(address));
    // As in Corosync, an address of the nodelist that this host has wins: it is where the others send to. The
    // loopback counts for a host's own name in /etc/hosts, and for nodes on one host.
    const bool reachable = exact && !is_loopback(address);
    const Interface* named = network.empty() || reachable ? nullptr : choose(network, interfaces);
    if (named != nullptr && is_loopback(named->address) && !is_loopback(address)) named = nullptr;
    if (named != nullptr) {
      const bool fits = exact && within(*parse_scoped_ip(address), *parse_scoped_ip(network), own->prefix);
      config.local[link] = {fits ? address : named->address, broadcast_on(fits ? *own : *named)};
      continue;
    }
    config.local[link] = exact ? LocalLink{address, broadcast_on(*own)} : LocalLink{};
    if (exact && !network.empty() &&
        !within(*parse_scoped_ip(address), *parse_scoped_ip(network), own->prefix))
      warn(
          "link {}: bindnetaddr {} is in a different network than ring{}_addr {}, which is used: remove "
          "bindnetaddr",
          link, network, link, address);
    if (!exact)
      warn(
          "link {}: this host does not have the address {}: the link is down until the address is added{}. "
          "Its addresses: {}",
          link, address,
          config.transport_of(link) == Transport::kBroadcast ? ", and  crm cluster reload  is run" : "",
          list(interfaces));
  }
  return {};
}

}  // namespace systole::membership
