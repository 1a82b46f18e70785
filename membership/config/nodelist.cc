#include "membership/config/nodelist.h"

#include <algorithm>

#include "base/codec.h"

namespace systole::membership {
namespace {

constexpr std::size_t kMostListed = 128, kLongestListedText = 255;
constexpr std::size_t kLeastListedBytes = 15;  // Of one node.

bool is_visible_text(std::string_view text) {
  return std::ranges::all_of(text, [](unsigned char letter) { return letter > ' ' && letter != 0x7f; });
}

ConfiguredNode read_listed_node(Reader& r) {
  ConfiguredNode node;
  node.id = r.node();
  node.votes = r.u32();
  node.naming = r.boolean() ? ConfiguredNode::Naming::kGiven : ConfiguredNode::Naming::kUnknown;
  node.name = r.text(kLongestListedText);
  node.addresses.resize(r.count(kMaxLinks, 4));
  for (std::string& address : node.addresses) address = r.text(kLongestListedText);
  if (node.name.empty() || !is_visible_text(node.name) ||
      !std::ranges::all_of(node.addresses, is_visible_text))
    r.refuse();
  return node;
}

}  // namespace

void encode_nodelist(Bytes& out, const ClusterConfig& config) {
  Writer w(out);
  w.u64(config.totem.config_version).u16(static_cast<std::uint16_t>(config.nodes.size()));
  for (const ConfiguredNode& node : config.nodes) {
    w.node(node.id)
        .u32(node.votes)
        .u8(node.naming == ConfiguredNode::Naming::kUnknown ? 0 : 1)
        .text(node.name);
    w.u16(static_cast<std::uint16_t>(node.addresses.size()));
    for (const std::string& address : node.addresses) w.text(address);
  }
}

std::optional<Nodelist> decode_nodelist(ByteView bytes) {
  Reader r(bytes);
  Nodelist list;
  list.config_version = r.u64();
  list.nodes.resize(r.count(kMostListed, kLeastListedBytes));
  NodeId last{};
  for (ConfiguredNode& node : list.nodes) {
    node = read_listed_node(r);
    if (node.id <= last) r.refuse();
    last = node.id;
  }
  return r.ok() ? std::optional(std::move(list)) : std::nullopt;  // A later release may add fields.
}

unsigned votes_of(const ClusterConfig& config) {
  unsigned votes = 0;
  for (const ConfiguredNode& node : config.nodes) votes += node.votes;
  return votes;
}

std::optional<ClusterConfig> with_newer_nodes(const ClusterConfig& own, const Nodelist& newer,
                                              const std::vector<NodeLife>& members) {
  ClusterConfig next = own;
  next.nodes.clear();
  bool news = false;
  for (ConfiguredNode node : newer.nodes) {
    node.addresses.resize(std::min(node.addresses.size(), own.links()));
    const ConfiguredNode* known = own.find(node.id);
    const bool member = std::ranges::count(members, node.id, &NodeLife::node) > 0;
    const bool stays = known != nullptr && (member || known->addresses == node.addresses);
    news |= !stays;
    if (stays) node = *known;
    if (next.find(node.name) != nullptr) return {};
    next.nodes.push_back(std::move(node));
  }
  // As the newer file will have it, so that a reload of that file changes nothing more.
  if (next.quorum.expected_votes && votes_of(next) > votes_of(own))
    *next.quorum.expected_votes += votes_of(next) - votes_of(own);
  const bool has_members =
      std::ranges::all_of(members, [&](const NodeLife& life) { return next.find(life.node) != nullptr; });
  return news && has_members ? std::optional(std::move(next)) : std::nullopt;
}

}  // namespace systole::membership
