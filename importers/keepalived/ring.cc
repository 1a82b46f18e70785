#include "importers/keepalived/ring.h"

#include <ranges>

#include "base/text.h"

namespace systole::importers {
namespace {

using balancer::Network;
using Paths = InEachFile<AdvertPath>;

bool is_same_host(std::string_view one, std::string_view other) {
  return equal_ignoring_case(one.substr(0, one.find('.')), other.substr(0, other.find('.')));
}

// One for each interface that instances use.
std::vector<Paths> distinct_paths(const std::vector<Views>& routers) {
  const auto is_same = [](const AdvertPath& one, const AdvertPath& other) {
    return one.interface == other.interface;
  };
  std::vector<Paths> all;
  for (const Views& views : routers) {
    // A sync group's instances are taken to be in the same order in each file.
    for (const Paths& paths : match_parts(views, &Router::paths, [](const AdvertPath&) { return 0; })) {
      if (std::ranges::none_of(all,
                               [&](const Paths& known) { return is_same(first_of(known), first_of(paths)); }))
        all.push_back(paths);
    }
  }
  return all;
}

// What is known of the addresses that the nodes have on one instance's interface.
class VrrpNetwork {
 public:
  VrrpNetwork(const Translation& translation, const Paths& paths) : translation_(translation), paths_(paths) {
    const std::vector<Node>& nodes = translation.nodes();
    for (const AdvertPath* path : paths) {
      if (path == nullptr) continue;
      networks_.insert(networks_.end(), path->networks.begin(), path->networks.end());
      for (const std::string& peer : path->peers) add_host(peer);
      add_host(path->source);
    }
    const auto& addresses_of = translation.request().interface_addresses;
    for (std::size_t i = 0; addresses_of && i < nodes.size(); ++i) {
      if (!is_same_host(nodes[i].name, translation.system().host_name())) continue;
      const std::vector<Network> own = addresses_of(interface_of(i));
      networks_.insert(networks_.end(), own.begin(), own.end());
      seen_here_ = !own.empty();
    }
  }

  const AdvertPath& first() const { return first_of(paths_); }
  bool is_seen_here() const { return seen_here_; }  // This host is a node, and has the interface.
  bool is_known() const { return !networks_.empty(); }
  const std::string& interface_of(std::size_t node) const {
    return (path_of(node) != nullptr ? *path_of(node) : first()).interface;
  }

  // The first of the node's links that is on this network. Without links, its address there by the files.
  std::optional<std::string> address_of(std::size_t node) const {
    const Node& own = translation_.nodes()[node];
    if (own.addresses.empty()) {
      if (auto written = written_address(node)) return written;
    }
    for (const std::string& link : own.addresses.empty() ? std::vector{own.name} : own.addresses) {
      for (const Address& address : resolve(link)) {
        if (std::ranges::any_of(networks_,
                                [&](const Network& network) { return contains(network, address); }))
          return to_string(address);
      }
    }
    return std::nullopt;
  }

  // An import sends nothing, so only /etc/hosts is asked for a name.
  std::vector<Address> resolve(const std::string& name) const {
    if (const auto address = balancer::parse_address(name)) return {*address};
    std::vector<Address> found;
    for (const std::string& line : split(translation_.system().read_file("/etc/hosts").value_or(""), "\n")) {
      const std::vector<std::string> words = split(line.substr(0, line.find('#')));
      if (std::ranges::none_of(words,
                               [&](const std::string& word) { return equal_ignoring_case(word, name); }))
        continue;
      if (const auto address = balancer::parse_address(words[0])) found.push_back(*address);
    }
    return found;
  }

 private:
  const AdvertPath* path_of(std::size_t node) const { return node < paths_.size() ? paths_[node] : nullptr; }

  void add_host(const std::string& address) {
    if (const auto host = balancer::parse_network(address)) networks_.push_back(*host);
  }

  // Its own source address, or in a pair the other node's only peer.
  std::optional<std::string> written_address(std::size_t node) const {
    const AdvertPath* own = path_of(node);
    const AdvertPath* other = translation_.nodes().size() == 2 ? path_of(1 - node) : nullptr;
    std::string written = own != nullptr ? own->source : "";
    if (written.empty() && other != nullptr && other->peers.size() == 1) written = other->peers[0];
    const auto network = balancer::parse_network(written);  // Some files give it a prefix.
    return network ? std::optional(to_string(network->address)) : std::nullopt;
  }

  const Translation& translation_;
  Paths paths_;
  std::vector<Network> networks_;
  bool seen_here_ = false;
};

std::string interface_words(const std::string& interface) {
  return interface.empty() ? "the instance's network" : shown(interface);
}

void ask_for_addresses(Translation& translation, const VrrpNetwork& network) {
  std::vector<std::string> wanted, elsewhere;
  for (std::size_t i = 0; i < translation.nodes().size(); ++i) {
    const Node& node = translation.nodes()[i];
    const auto address = network.address_of(i);
    wanted.push_back(fmt::format("{}={}", node.name, address.value_or("ADDRESS")));
    if (address) continue;
    const auto found = network.resolve(node.addresses.empty() ? node.name : node.addresses[0]);
    if (!found.empty() && network.is_known())
      elsewhere.push_back(fmt::format("{} ({})", node.name, to_string(found[0])));
  }
  const std::string interface = interface_words(network.first().interface);
  const std::string text = fmt::format(
      "{}. Only a ring on {} moves the addresses when their holder is cut off from that network; give the "
      "nodes' addresses there with --nodes {}{}",
      elsewhere.empty()
          ? "the ring's network is not known"
          : fmt::format("the ring would use another network for {}", fmt::join(elsewhere, " and ")),
      interface, fmt::join(wanted, ","),
      network.is_seen_here() ? "" : ", and import on one of the nodes, where they can be checked");
  if (network.is_seen_here() || !elsewhere.empty())
    return translation.error(network.first().place, "{}", text);
  translation.warn(network.first().place, "{}", text);
}

}  // namespace

void place_ring(Translation& translation, const std::vector<Views>& routers) {
  std::vector<Node>& nodes = translation.membership().nodes;
  std::vector<VrrpNetwork> networks;
  for (const Paths& paths : distinct_paths(routers)) networks.emplace_back(translation, paths);
  if (nodes.size() < 2 || networks.empty()) return;
  const auto chosen = std::ranges::find_if(networks, [&](const VrrpNetwork& network) {
    return std::ranges::all_of(std::views::iota(std::size_t{0}, nodes.size()),
                               [&](std::size_t node) { return network.address_of(node).has_value(); });
  });
  if (chosen == networks.end()) return ask_for_addresses(translation, networks[0]);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i].addresses.empty()) nodes[i].addresses = {*chosen->address_of(i)};
  }
  const bool one_link =
      std::ranges::all_of(nodes, [](const Node& node) { return node.addresses.size() == 1; });
  for (const VrrpNetwork& network : networks) {
    if (one_link && &network == &*chosen) continue;
    translation.warn(
        network.first().place,
        "the ring has another way than {}, so the addresses stay with a holder that is cut off from "
        "that network but keeps its carrier; `crm cluster health` then fails",
        interface_words(network.first().interface));
  }
}

}  // namespace systole::importers
