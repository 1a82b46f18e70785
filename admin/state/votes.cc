#include "admin/state/votes.h"

#include <fmt/format.h>

#include <algorithm>

#include "cib/reading/nodes.h"

namespace systole::cli {

void complete_quorum(pengine::Quorum& quorum, const ClusterInfo& info) {
  quorum = {.held = info.quorate,
            .policy = quorum.policy,
            .two_node = info.two_node,
            .waits_for_all = info.waiting_for_all};
  for (const ClusterInfo::Node& node : info.nodes)
    (node.member ? quorum.present : quorum.absent).push_back(node.name);
}

bool hears_unlisted(const ClusterInfo& info) {
  return std::ranges::any_of(info.refused, [](const auto& each) {
    return each.reason == "unlisted" || each.reason == "unknown-peer";
  });
}

const ClusterInfo::Refused* refused_frames(const ClusterInfo& info, const ClusterInfo::Node& node) {
  constexpr std::string_view kHarmless[] = {"crossed", "has-twin", "reflected", "replay"};
  const auto latest = std::ranges::find_if(info.refused, [&](const auto& each) {
    return each.sender == fmt::format("node {}", node.id) &&
           std::ranges::find(kHarmless, each.reason) == std::end(kHarmless);
  });
  return node.member || latest == info.refused.end() ? nullptr : &*latest;
}

bool is_heard(const ClusterInfo& info, const ClusterInfo::Node& node) {
  const auto peer = std::ranges::find(info.peers, node.id, &ClusterInfo::Peer::id);
  return !node.member && ((peer != info.peers.end() && peer->heard) || refused_frames(info, node) != nullptr);
}

bool is_known_off(const ClusterInfo& info, const cib::Document& document, const ClusterInfo::Node& node) {
  const std::string_view expected = cib::node_state(document, node.name).attribute("expected").value();
  return !node.member && expected == "down" && !is_heard(info, node);
}

}  // namespace systole::cli
