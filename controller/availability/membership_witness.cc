#include "controller/availability/membership_witness.h"

#include <fmt/ranges.h>
#include <algorithm>
#include "controller/records/properties.h"

namespace systole::controller::availability {
namespace {

std::string member_name(Node& node, NodeId id) {
  if (const auto* configured = node.config().find(id)) return configured->name;
  return node_state(node.cib().document(), id)
      .attribute("uname")
      .as_string(fmt::format("node{}", raw(id)).c_str());
}

std::string partition_name(Node& node, const std::vector<NodeLife>& members) {
  constexpr std::size_t kMostNamed = 5;
  std::vector<std::string> names;
  for (const NodeLife& member : members)
    if (names.size() < kMostNamed) names.push_back(member_name(node, member.node));
  return fmt::format(
      "{}{}", fmt::join(names, ", "),
      members.size() > kMostNamed ? fmt::format(" and {} more", members.size() - kMostNamed) : "");
}

// Fencing also leaves a node expected to be down, but erases its incarnation.
bool has_shut_down(pugi::xml_node state) {
  return std::string_view(state.attribute("expected").value()) == "down" &&
         !state.attribute("incarnation").empty();
}

}  // namespace

std::vector<MembershipWitness::Seen> MembershipWitness::look(Node& node, const FencedNodes& fenced) {
  const std::vector<NodeLife> before = std::exchange(members_, node.view().members);
  const bool had_quorum = std::exchange(quorate_, node.quorum().quorate);
  was_ever_quorate_ |= had_quorum;
  std::vector<NodeLife> stayed = before;
  std::erase_if(stayed, [this](const NodeLife& member) { return std::ranges::count(members_, member) == 0; });
  if (stayed.empty() || std::ranges::min(stayed, {}, &NodeLife::node).node != node.self().node) return {};

  std::vector<Seen> seen;
  const std::string partition = partition_name(node, stayed);
  for (const NodeLife& member : before) {
    if (std::ranges::count(stayed, member) > 0) continue;
    const std::string name = member_name(node, member.node);
    const std::optional<Fencing> fencing = fenced.of(name);
    if (fencing && fencing->finished)  // It is told after the fencing that has caused it.
      seen.push_back({membership_entry(ClusterEvent::NODE_LOST, name, partition, fencing)});
    else if (has_shut_down(node_state(node.cib().document(), member.node)))
      seen.push_back({membership_entry(ClusterEvent::NODE_LEFT, name, partition)});
    else if (quorate_)
      seen.push_back({membership_entry(ClusterEvent::NODE_LOST, name, partition, fencing), member.node});
  }
  for (const NodeLife& member : members_)
    if (had_quorum && std::ranges::count(stayed, member) == 0)
      seen.push_back(
          {membership_entry(ClusterEvent::NODE_JOINED, member_name(node, member.node), partition)});
  if (had_quorum != quorate_ && was_ever_quorate_)
    seen.push_back({membership_entry(quorate_ ? ClusterEvent::QUORUM_REGAINED : ClusterEvent::QUORUM_LOST, "",
                                     partition)});
  return seen;
}

}  // namespace systole::controller::availability
