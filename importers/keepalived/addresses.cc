#include "importers/keepalived/addresses.h"
#include "base/text.h"

namespace systole::importers {
namespace {

using balancer::argument;

// Where iflabel gives the same label, it is preferred, because ocf:heartbeat:IPaddr2 has that too.
void set_label(Translation& translation, const Statement& entry, const std::string& label,
               Pairs& parameters) {
  const std::string nic = parameters.get("nic"), prefix = nic + ":";
  if (parameters.get("ip").contains(':')) {
    translation.note(entry.place, "the label {} is left out: an IPv6 address cannot have one", shown(label));
  } else if (label.starts_with(prefix) && label != prefix) {
    parameters.set("iflabel", label.substr(prefix.size()));
  } else if (label != nic || !parameters.get("virtual_nic").empty()) {
    parameters.set("label", label);
  }
}

// An address may have a dotted netmask.
std::optional<balancer::Network> network_of(const std::string& text) {
  const std::size_t slash = text.find('/');
  const auto mask =
      slash == std::string::npos ? std::nullopt : balancer::parse_address(text.substr(slash + 1));
  const auto prefix = mask ? prefix_of(*mask) : std::nullopt;
  return balancer::parse_network(prefix ? fmt::format("{}/{}", text.substr(0, slash), *prefix) : text);
}

}  // namespace

std::optional<NamedPrimitive> address_resource(Translation& translation, const Statement& entry,
                                               const std::string& interface, LinkLayer& link_layer) {
  const auto network = network_of(entry.words[0]);
  if (!network) {
    translation.warn(entry.place, "{} is not an IP address and is not imported", shown(entry.words[0]));
    return std::nullopt;
  }
  const std::string ip = to_string(network->address);
  Pairs parameters{{"ip", ip}, {"cidr_netmask", std::to_string(network->prefix)}, {"nic", interface}};
  // keepalived deprecates such an address, so that the node's own stays the source of its connections.
  if (network->prefix == host_prefix(Family::kIpv6)) parameters.set("preferred_lft", "0");
  std::string label;
  for (std::size_t i = 1; i < entry.words.size(); ++i) {
    const std::string& word = entry.words[i];
    if (word == "dev") {
      parameters.set("nic", argument(entry, ++i));
    } else if (word == "label") {
      label = argument(entry, ++i);
    } else if (word == "brd" || word == "broadcast") {
      parameters.set("broadcast", argument(entry, ++i));
    } else if (word == "preferred_lft") {
      parameters.set(word, argument(entry, ++i));
    } else if (word == "noprefixroute" || word == "-nodad") {
      parameters.set(word == "-nodad" ? "nodad" : word, "true");
    } else if (word == "scope" || word == "peer") {
      if (argument(entry, ++i) != "global")
        translation.warn(entry.place, "{} {} is not imported", word, shown(entry.words[i]));
    } else if (!is_one_of(word, "no_track use_vmac")) {
      translation.warn(entry.place, "the address option {} is not imported", shown(word));
    }
  }
  parameters.set("conflict_watch", "12");        // It outlasts failure-timeout.
  parameters.set("check_link_status", "false");  // The notifier does that, and knows when the link is back.
  Primitive primitive("ocf:systole:IPaddr2", parameters);
  // A start fails while another host holds the address, and has to be tried again.
  primitive.meta.set("failure-timeout", "10s");
  link_layer.apply(entry, primitive);  // It may change nic.
  if (!label.empty()) set_label(translation, entry, label, primitive.params);
  return NamedPrimitive{"ip-" + ip, entry.place, primitive};
}

std::optional<NamedPrimitive> route_resource(Translation& translation, const Statement& entry) {
  const std::map<std::string, std::string> names{
      {"to", "destination"}, {"via", "gateway"},   {"gw", "gateway"},
      {"dev", "device"},     {"oif", "device"},    {"src", "source"},
      {"table", "table"},    {"metric", "metric"}, {"preference", "metric"}};
  Pairs parameters{{"destination", "default"}};
  std::vector<std::string> options;
  bool ipv6 = false;
  for (std::size_t i = 0; i < entry.words.size(); ++i) {
    const std::string& word = entry.words[i];
    ipv6 |= word == "inet6" || word == "default6" || word.find(':') != std::string::npos;
    if (names.contains(word)) {
      if (is_one_of(argument(entry, i + 1), "inet inet6")) ++i;
      parameters.set(names.at(word), argument(entry, ++i));
      ipv6 |= word != "dev" && entry.words[i].find(':') != std::string::npos;
    } else if (word == "onlink") {
      options.push_back(word);
    } else if (is_one_of(word, "scope mtu advmss initcwnd initrwnd")) {
      options.push_back(word);
      if (argument(entry, i + 1) == "lock") options.push_back(entry.words[++i]);
      options.push_back(argument(entry, ++i));
    } else if (balancer::parse_network(word)) {
      parameters.set("destination", word);
    } else if (is_one_of(word, "blackhole unreachable prohibit throw local nat nexthop or encap")) {
      translation.warn(entry.place, "the route is not imported: the Route agent does not support {}",
                       is_one_of(word, "or nexthop") ? "several gateways" : shown(word));
      return std::nullopt;
    } else if (!is_one_of(word, "default default6 inet inet6 unicast no_track add append prepend")) {
      const bool has_value = i + 1 < entry.words.size();
      translation.warn(entry.place, "the route is imported without {}",
                       shown(has_value ? word + " " + entry.words[++i] : word));
    }
  }
  parameters.set("options", fmt::format("{}", fmt::join(options, " ")));
  parameters.set("family", ipv6 ? "ip6" : "ip4");
  Primitive primitive("ocf:systole:Route", parameters);
  // A route goes with its interface or with the host's own address, and has to be tried again.
  primitive.meta.set("failure-timeout", "10s");
  return NamedPrimitive{"route-" + parameters.get("destination"), entry.place, primitive};
}

}  // namespace systole::importers
