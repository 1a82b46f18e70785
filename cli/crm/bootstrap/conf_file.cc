#include "cli/crm/bootstrap/conf_file.h"

#include <algorithm>
#include <cctype>

#include "base/check.h"
#include "base/net/address.h"
#include "membership/config/conf_tree.h"
#include "membership/quorum/counted_device.h"

namespace systole::crm::bootstrap {
namespace {

using membership::ConfEntry;
using membership::ConfTree;

ConfEntry node_section(const ConfiguredNode& node) {
  ConfEntry section{.name = "node",
                    .entries = {{"name", node.name}, {"nodeid", std::to_string(raw(node.id))}}};
  for (std::size_t link = 0; link < node.addresses.size(); ++link)
    if (!node.addresses[link].empty())
      section.entries.push_back({fmt::format("ring{}_addr", link), node.addresses[link]});
  return section;
}

unsigned total_votes(const std::vector<ConfiguredNode>& nodes) {
  unsigned votes = 0;
  for (const ConfiguredNode& node : nodes) votes += node.votes;
  return votes;
}

// Adjusts the options that depend on the node list, which changes from that of `before` to `nodes`.
void follow_nodes(ConfTree& tree, const membership::ClusterConfig& before,
                  const std::vector<ConfiguredNode>& nodes, bool allow_two_node) {
  const membership::QuorumOptions& quorum = before.quorum;
  const unsigned old_votes = total_votes(before.nodes), votes = total_votes(nodes);
  unsigned expected = votes;
  if (quorum.expected_votes) {
    expected = std::max(*quorum.expected_votes + votes, old_votes + 1) - old_votes;
    tree.set("quorum.expected_votes", std::to_string(expected));
  }
  const bool pair = nodes.size() == 2 && nodes[0].votes == 1 && nodes[1].votes == 1 && expected == 2;
  if (pair && allow_two_node && quorum.enabled && !quorum.device_votes && !quorum.auto_tie_breaker)
    tree.set("quorum.two_node", "1");
  else
    while (!tree.options("quorum.two_node").empty()) tree.erase(*tree.options("quorum.two_node").back());
  if (before.totem.config_version != 0)
    tree.set("totem.config_version", std::to_string(before.totem.config_version + 1));
}

// Erases the quorum device, and adjusts the other options for one that has `votes`; 0: there will be none.
void make_room_for_device(ConfTree& tree, membership::ClusterConfig config, unsigned votes) {
  while (!tree.sections("quorum.device").empty()) tree.erase(*tree.sections("quorum.device").back());
  config.quorum.device_votes = votes > 0 ? std::optional(votes) : std::nullopt;
  if (config.quorum.expected_votes) config.quorum.expected_votes = total_votes(config.nodes) + votes;
  follow_nodes(tree, config, config.nodes, true);
}

ConfEntry copy_of_section(const ConfTree& tree, const std::string& name) {
  ConfEntry copy{.name = name};
  for (const ConfEntry* section : tree.sections("quorum.device." + name))
    for (const ConfEntry& option : section->entries) copy.entries.push_back({option.name, option.value});
  return copy;
}

// An empty `given` keeps the section's value, or writes `otherwise` if it has none.
void choose_option(ConfEntry& section, const std::string& key, const std::string& given,
                   const std::string& otherwise = {}) {
  if (given.empty() && std::ranges::count(section.entries, key, &ConfEntry::name) > 0) return;
  std::erase_if(section.entries, [&](const ConfEntry& option) { return option.name == key; });
  section.entries.push_back({key, given.empty() ? otherwise : given});
}

ConfEntry net_section(const ArbitratorChoice& choice, const ConfTree& before) {
  ConfEntry net = copy_of_section(before, "net");
  if (before.values("quorum.device.net.host") != std::vector{choice.host})
    std::erase_if(net.entries, [](const ConfEntry& option) { return option.name == "port"; });
  choose_option(net, "host", choice.host);
  choose_option(net, "port", choice.port, "5403");
  choose_option(net, "tls", choice.tls, "on");
  choose_option(net, "algorithm", choice.algorithm, "ffsplit");
  choose_option(net, "tie_breaker", choice.tie_breaker, "lowest");
  return net;
}

// New commands replace the old ones with their scores, and are not left switched off.
ConfEntry heuristics_section(const ArbitratorChoice& choice, const ConfTree& before) {
  ConfEntry heuristics = copy_of_section(before, "heuristics");
  if (choice.heuristics.empty()) return heuristics;
  std::erase_if(heuristics.entries, [](const ConfEntry& option) {
    return option.name.starts_with("exec_") || option.name.starts_with("score_") ||
           option.name == "min_score" || (option.name == "mode" && option.value == "off");
  });
  choose_option(heuristics, "mode", choice.heuristics_mode, "sync");
  unsigned number = 0;
  for (const std::string& command : choice.heuristics)
    heuristics.entries.push_back({fmt::format("exec_{}", ++number), command});
  return heuristics;
}

// `votes`: 0 leaves them to the default, which follows the number of nodes.
ConfEntry device_section(const ArbitratorChoice& choice, unsigned votes, const ConfTree& before) {
  ConfEntry section{.name = "device", .entries = {{"model", "net"}}};
  if (votes > 0) section.entries.push_back({"votes", std::to_string(votes)});
  for (const std::string key : {"timeout", "sync_timeout"})
    for (const std::string& value : before.values("quorum.device." + key))
      section.entries.push_back({key, value});
  section.entries.push_back(net_section(choice, before));
  if (ConfEntry heuristics = heuristics_section(choice, before); !heuristics.entries.empty())
    section.entries.push_back(std::move(heuristics));
  return section;
}

}  // namespace

Result<ConfFile> ConfFile::parse(std::string text) {
  auto config = membership::parse_corosync_conf(text);
  if (!config) return fail(config.error());
  // The daemon also runs with Corosync 1's member sections, without nodes, and with ids made of host names.
  if (config->discovery || config->find(NodeId{}) != nullptr ||
      ConfTree(text).sections("nodelist.node").empty()) {
    return fail(Errc::kInvalidConfig,
                "This command needs a nodelist section in corosync.conf, with each node's nodeid or address");
  }
  return ConfFile(std::move(text), std::move(*config));
}

Result<ConfFile> ConfFile::create(const std::string& cluster, const ConfiguredNode& first, bool ipv6,
                                  membership::Provider provider, std::optional<Milliseconds> token) {
  // Corosync neither encrypts nor authenticates by default.
  const bool corosync = provider == membership::Provider::kCorosync;
  ConfTree tree(fmt::format(
      "# Keep this file identical on all nodes. After editing it, run: systole crm cluster reload\n"
      "totem {{\n    version: 2\n    cluster_name: {}\n    ip_version: {}\n{}{}}}\n\n"
      "nodelist {{\n}}\n\n"
      "quorum {{\n    provider: corosync_votequorum\n}}\n{}",
      cluster, ipv6 ? "ipv6-4" : "ipv4-6", token ? fmt::format("    token: {}\n", token->count()) : "",
      corosync ? "    crypto_cipher: aes256\n    crypto_hash: sha256\n" : "",
      corosync ? "\nsystole {\n    provider: corosync\n}\n" : ""));
  tree.append("nodelist", node_section(first));
  return parse(tree.text());
}

bool ConfFile::is_sample() const {
  return std::ranges::all_of(config_.nodes, [](const ConfiguredNode& node) {
    return std::ranges::all_of(addresses_in_use(node.addresses), is_loopback);
  });
}

Result<ConfFile> ConfFile::with_node(const ConfiguredNode& node) const {
  if (config_.find(node.name) != nullptr) return *this;
  ConfTree tree(text_);
  tree.append("nodelist", node_section(node));
  std::vector<ConfiguredNode> nodes = config_.nodes;
  nodes.push_back(node);
  follow_nodes(tree, config_, nodes, true);
  return parse(tree.text());
}

Result<ConfFile> ConfFile::without_node(const std::string& name, bool allow_two_node) const {
  const ConfiguredNode* node = config_.find(name);
  if (node == nullptr) return *this;
  ConfTree tree(text_);
  const std::vector<const ConfEntry*> sections = tree.sections("nodelist.node");
  const auto section = std::ranges::find(sections, node->line, &ConfEntry::line);
  check(section != sections.end(), "each node of a nodelist has its section");
  tree.erase(**section);
  std::vector<ConfiguredNode> nodes = config_.nodes;
  std::erase_if(nodes, [&](const ConfiguredNode& each) { return each.name == name; });
  follow_nodes(tree, config_, nodes, allow_two_node);
  return parse(tree.text());
}

Result<ConfFile> ConfFile::with_arbitrator(const ArbitratorChoice& choice) const {
  if (over_corosync()) return fail(Errc::kUnsupported, "{}", kNoArbitratorOverCorosync);
  for (const ConfiguredNode& node : config_.nodes) {
    if (membership::same_node_name(node.name, choice.host) ||
        std::ranges::count(node.addresses, choice.host) > 0)
      return fail(Errc::kInvalidArgument, "{} is a node of the cluster. The arbitrator needs another host",
                  choice.host);
  }
  ConfTree tree(text_);
  const bool was_lms = tree.values("quorum.device.net.algorithm") == std::vector<std::string>{"lms"};
  const bool lms = choice.algorithm.empty() ? was_lms : choice.algorithm == "lms";
  const bool keeps_votes =
      lms && was_lms && config_.quorum.device_votes && !tree.values("quorum.device.votes").empty();
  unsigned votes = lms ? std::max(total_votes(config_.nodes), 2U) - 1 : 1;
  if (keeps_votes) votes = *config_.quorum.device_votes;
  const bool by_default = lms && !keeps_votes && !config_.quorum.expected_votes;
  const ConfEntry section = device_section(choice, by_default ? 0 : votes, tree);
  make_room_for_device(tree, config_, votes);
  tree.append("quorum", section);
  auto next = parse(tree.text());
  if (!next)
    return fail(next.error().code, "With this arbitrator, corosync.conf would be invalid: {}",
                next.error().message);
  if (!next->config_.quorum.device_votes)
    return fail(
        Errc::kInvalidConfig,
        "An arbitrator excludes last_man_standing and auto_tie_breaker. Remove them from corosync.conf "
        "first, with all nodes stopped");
  if (membership::same_device_section(config_, next->config_)) return *this;
  return next;
}

Result<ConfFile> ConfFile::without_quorum_device() const {
  if (!config_.quorum.device_votes) return *this;
  ConfTree tree(text_);
  make_room_for_device(tree, config_, 0);
  return parse(tree.text());
}

std::vector<std::string> addresses_in_use(std::vector<std::string> addresses) {
  std::erase(addresses, "");
  return addresses;
}

unsigned first_link(const ConfiguredNode& node) {
  const auto first = std::ranges::find_if_not(node.addresses, &std::string::empty);
  return static_cast<unsigned>(first - node.addresses.begin());
}

bool is_ipv6(std::string_view address) { return address.find(':') != std::string_view::npos; }

bool is_plain_name(std::string_view name) {
  const auto alphanumeric = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  return !name.empty() && name.size() <= 253 && alphanumeric(name.front()) &&
         std::ranges::all_of(name,
                             [&](char c) { return alphanumeric(c) || c == '.' || c == '-' || c == '_'; });
}

bool is_host_name_or_address(std::string_view text) {
  return is_plain_name(text) ||
         (is_ipv6(text) && text.find_first_not_of("0123456789abcdefABCDEF:.") == std::string_view::npos);
}

}  // namespace systole::crm::bootstrap
