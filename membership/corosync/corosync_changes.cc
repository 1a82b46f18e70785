#include "membership/corosync/corosync_changes.h"

#include <algorithm>
#include <utility>

namespace systole::membership {
namespace {

std::string ids_text(const std::set<NodeId>& ids) {
  std::string text;
  for (const NodeId id : ids) text += fmt::format("{}{}", text.empty() ? "" : " ", raw(id));
  return text;
}

}  // namespace

Result<void> may_follow(const ClusterConfig& now, const ClusterConfig& next, const std::set<NodeId>& in_use,
                        const View& view, NodeId self) {
  const auto refuse = [](std::string why) { return fail(Errc::kInvalidConfig, "{}", std::move(why)); };
  if (next.totem.cluster_name != now.totem.cluster_name || next.provider != now.provider)
    return refuse("cluster_name and systole.provider cannot change while the cluster runs");
  const std::set<NodeId> listed = node_ids(next);
  if (!in_use.empty() && listed != in_use)
    return refuse(
        fmt::format("corosync.conf lists the nodes {}, and Corosync uses {}: copy one file to all "
                    "nodes, then run: corosync-cfgtool -R",
                    ids_text(listed), ids_text(in_use)));
  const ConfiguredNode* const own = now.find(self);
  const ConfiguredNode* const own_next = next.find(self);
  if (own_next == nullptr || (own != nullptr && own->name != own_next->name))
    return refuse("this node is removed or renamed, but still running: stop it first");
  for (const NodeLife& member : view.members) {
    const ConfiguredNode* const node = now.find(member.node);
    if (node != nullptr && next.find(member.node) == nullptr)
      return refuse(fmt::format("{} is removed, but still running: stop it", node->name));
  }
  return {};
}

std::set<NodeId> node_ids(const ClusterConfig& config) {
  std::set<NodeId> ids;
  for (const ConfiguredNode& node : config.nodes) ids.insert(node.id);
  return ids;
}

void CorosyncChanges::begin(const Membership::Handler& handler) {
  if (!handler.prepare) return;
  if (std::exchange(under_way_, true)) {
    again_ = true;
    return;
  }
  change_ = {
      RingChange::Kind::kConfiguration, change_.id + 1, std::exchange(asked_, false) ? self_ : NodeId{}, {}};
  handler.prepare(change_);
}

void CorosyncChanges::end(std::uint64_t id, const Result<void>& ready, const ClusterConfig* next,
                          ClusterConfig& current, const Membership::Handler& handler) {
  if (!under_way_ || id != change_.id) return;
  under_way_ = false;
  if (ready) {
    current = *next;
    log_.notice("Reloaded corosync.conf after Corosync did: {} nodes", current.nodes.size());
  } else {
    log_.warning("Corosync reloaded corosync.conf, but this node keeps its previous configuration: {}",
                 ready.error().message);
  }
  if (handler.changed) handler.changed(change_, ready);
  if (std::exchange(again_, false)) begin(handler);
}

}  // namespace systole::membership
