// ClusterConfig: what is asked of it, and how its nodes' names become addresses.
#include "membership/config/config.h"

#include <algorithm>

#include "base/net/address.h"
#include "base/text.h"
#include "membership/config/config_parser.h"

namespace systole::membership {

bool is_numeric(std::string_view address) {
  if (address.find(':') != std::string_view::npos) return true;  // IPv6.
  return !address.empty() && address.find_first_not_of("0123456789.") == std::string_view::npos;
}

bool is_address(std::string_view text) { return parse_scoped_ip(text).has_value(); }

std::string canonical(std::string_view address) {
  const auto parsed = parse_scoped_ip(address);
  if (!parsed) return std::string(address);
  return to_string(*parsed) + std::string(address.substr(std::min(address.find('%'), address.size())));
}

const ConfiguredNode* ClusterConfig::find(NodeId id) const {
  for (const ConfiguredNode& node : nodes) {
    if (node.id == id) return &node;
  }
  return nullptr;
}

const ConfiguredNode* ClusterConfig::find(std::string_view name) const {
  for (const ConfiguredNode& node : nodes) {
    if (node.name == name) return &node;
  }
  for (const ConfiguredNode& node : nodes) {
    if (same_node_name(node.name, name)) return &node;
  }
  return nullptr;
}

bool same_node_name(std::string_view one, std::string_view other) {
  return lower_case(one) == lower_case(other);
}

NodeId id_of_address(const std::string& address, const TotemOptions& totem) {
  const auto parsed = parse_ip(address);
  if (!parsed || parsed->v6()) return {};
  std::uint32_t number = 0;
  for (std::size_t i = 0; i < parsed->size(); ++i) number = number << 8U | parsed->bytes[i];
  return NodeId{number & (totem.clear_node_high_bit ? 0x7fffffffU : 0xffffffffU)};
}

std::uint16_t ClusterConfig::port_of(unsigned number) const {
  return link(number).port.value_or(static_cast<std::uint16_t>(totem.port + number));
}

LinkOptions ClusterConfig::link(unsigned number) const {
  const auto own = totem.links.find(number);
  return own != totem.links.end() ? own->second : LinkOptions{};
}

Transport ClusterConfig::transport_of(unsigned number) const {
  if (totem.transport != "udp") return Transport::kUnicast;
  return link(number).broadcast ? Transport::kBroadcast : Transport::kMulticast;
}

std::string ClusterConfig::local_address(NodeId self, unsigned number) const {
  const auto bound = local.find(number);
  if (bound != local.end() && !bound->second.address.empty()) return bound->second.address;
  const ConfiguredNode* node = find(self);
  return node != nullptr && number < node->addresses.size() ? node->addresses[number] : "";
}

std::string ClusterConfig::group_address(unsigned number) const {
  if (transport_of(number) == Transport::kBroadcast) {
    const auto bound = local.find(number);
    return bound != local.end() ? bound->second.broadcast : "";
  }
  if (std::string group = link(number).multicast_group; !group.empty()) return group;
  // As corosync: made from the cluster's name, so that two clusters of one network differ.
  std::uint32_t hash = 2166136261U + number;
  for (const char c : totem.cluster_name) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
  const bool v6 = std::ranges::any_of(nodes, [number](const ConfiguredNode& node) {
    return number < node.addresses.size() && node.addresses[number].find(':') != std::string::npos;
  });
  if (v6) return fmt::format("ff15::{:x}", hash & 0xffff);
  return fmt::format("239.192.{}.{}", (hash >> 8) & 0xff, hash & 0xff);
}

std::size_t ClusterConfig::links() const {
  std::size_t most = 1;
  for (const ConfiguredNode& node : nodes) most = std::max(most, node.addresses.size());
  return most;
}

Result<ClusterConfig> parse_corosync_conf(std::string_view text) { return ConfigParser().parse(text); }

namespace {

// Of the nodes' addresses on one link, numeric by now: an IPv4 socket reaches no IPv6 one.
Result<void> check_family(const std::vector<ConfiguredNode>& nodes, std::size_t link) {
  const auto has = [link](const ConfiguredNode& n) {
    return link < n.addresses.size() && !n.addresses[link].empty();
  };
  const auto family = [link](const ConfiguredNode& n) {
    return n.addresses[link].find(':') == std::string::npos ? "IPv4" : "IPv6";
  };
  const auto first = std::ranges::find_if(nodes, has);
  for (const ConfiguredNode& node : nodes) {
    if (!has(node) || family(node) == std::string_view(family(*first))) continue;
    return fail(
        Errc::kInvalidConfig,
        "corosync.conf line {}: on link {} node {} has the {} address {}, and node {} (line {}) the {} "
        "address {}: they would never connect. Give all nodes a ring{}_addr of one family; for names, "
        "set ip_version: ipv4 or ipv6 in the totem section",
        node.line, link, shown(node.name), family(node), node.addresses[link], shown(first->name),
        first->line, family(*first), first->addresses[link], link);
  }
  return {};
}

// All nodes must come to the same ids, which a loopback address in one host's /etc/hosts would prevent.
Result<void> derive_missing_ids(ClusterConfig& config) {
  for (ConfiguredNode& node : config.nodes) {
    if (node.id != NodeId{}) continue;
    const NodeId id = id_of_address(node.addresses[0], config.totem);
    if (id == NodeId{} || is_loopback(node.addresses[0]) || config.find(id) != nullptr) {
      return fail(
          Errc::kInvalidConfig,
          "corosync.conf line {}: node {} has no nodeid, and none can be made of its address {}: give "
          "each node one of its own, from 1",
          node.line, shown(node.name), node.addresses[0]);
    }
    node.id = id;
  }
  std::ranges::sort(config.nodes, {}, &ConfiguredNode::id);
  return {};
}

}  // namespace

Result<void> resolve_addresses(ClusterConfig& config, const Resolve& resolve) {
  for (ConfiguredNode& node : config.nodes) {
    for (std::size_t link = 0; link < node.addresses.size(); ++link) {
      std::string& address = node.addresses[link];
      if (address.empty() || is_numeric(address)) continue;
      auto numeric = resolve(address);
      if (!numeric) {
        return fail(Errc::kInvalidConfig,
                    "Could not resolve ring{}_addr {} of node {}: {}. Add it to /etc/hosts, or write the "
                    "address into corosync.conf",
                    link, shown(address), raw(node.id), numeric.error().message);
      }
      address = std::move(*numeric);
    }
  }
  for (std::size_t link = 0; link < config.links(); ++link) {
    if (auto checked = check_family(config.nodes, link); !checked) return checked;
  }
  return derive_missing_ids(config);
}

Result<NodeId> find_self(const ClusterConfig& config, std::string_view hostname,
                         const std::vector<std::string>& host_addresses) {
  const std::string_view short_name = hostname.substr(0, hostname.find('.'));
  for (const std::string_view name : {hostname, short_name}) {
    if (const ConfiguredNode* node = config.find(name)) return node->id;
  }
  // A full name there, a short one here. Found also while the network is down.
  const ConfiguredNode* full = nullptr;
  unsigned alike = 0;
  for (const ConfiguredNode& node : config.nodes) {
    if (is_numeric(node.name) || !same_node_name(node.name.substr(0, node.name.find('.')), short_name))
      continue;
    full = &node;
    ++alike;
  }
  if (alike == 1) return full->id;
  for (const ConfiguredNode& node : config.nodes) {
    for (const std::string& address : node.addresses) {
      if (std::find(host_addresses.begin(), host_addresses.end(), address) != host_addresses.end())
        return node.id;
    }
  }
  std::string listed, own;
  for (const ConfiguredNode& node : config.nodes) {
    listed += fmt::format("{}{} ({})", listed.empty() ? "" : ", ", node.name, fmt::join(node.addresses, " "));
  }
  for (const std::string& address : host_addresses) own += (own.empty() ? "" : " ") + address;
  return fail(Errc::kInvalidConfig,
              "this host is not in the nodelist of corosync.conf: its name is {} and its addresses are {}; "
              "the nodes are {}. Correct the nodelist or the host name",
              hostname, own.empty() ? "(none)" : own, listed);
}

}  // namespace systole::membership
