#include "admin/operations/guest_moves.h"

#include <algorithm>

#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/guests.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

using pengine::NodeStatus, pengine::ResourceStatus;

const ResourceStatus* find_bundle(const pengine::ClusterStatus& status, const std::string& id) {
  const auto found = std::ranges::find(status.resources, id, &ResourceStatus::id);
  return found != status.resources.end() && found->kind == ResourceStatus::Kind::kBundle ? &*found : nullptr;
}

// Nothing unless it allows a promotion. With container-attribute-target=host, the host has the attribute.
std::optional<PromotionScore> usable_score(const pengine::ClusterStatus& status,
                                           const ResourceStatus& replica) {
  for (const std::string& holder : {replica.shown_id, replica.nodes.front()}) {
    const auto node = std::ranges::find(status.nodes, holder, &NodeStatus::name);
    if (node == status.nodes.end()) continue;
    for (const std::string& id : {replica.id, cib::configured_id(replica.id)}) {
      const std::string attribute = "master-" + id;
      const std::string_view value = node->attributes.get(attribute);
      if (value.empty()) continue;
      if (cib::parse_score(value) < 0) return std::nullopt;
      return PromotionScore{holder, attribute};
    }
  }
  return std::nullopt;
}

Result<void> check_guest_target(const pengine::ClusterStatus& status, const std::string& whole,
                                const Move& request) {
  if (const ResourceStatus* owner = pengine::bundle_of_node(status, request.node)) {
    if (owner->id == whole && owner->promotable) return {};
    return fail(Errc::kInvalidArgument,
                "{} cannot move to {}, which is a replica of the bundle {}: name a host", request.resource,
                request.node, owner->id);
  }
  const auto node = std::ranges::find(status.nodes, request.node, &NodeStatus::name);
  const ResourceStatus* moved = cli::find_status(status.resources, whole);
  if (node == status.nodes.end() || moved == nullptr ||
      std::ranges::count(moved->primitives(), node->container, &ResourceStatus::id) == 0)
    return {};
  return fail(Errc::kInvalidArgument, "{} cannot move to {}, which is its own guest node: name a host",
              request.resource, request.node);
}

Result<std::optional<Handover>> hand_over(const pengine::ClusterStatus& status, const ResourceStatus& bundle,
                                          const ResourceStatus& replica, const Move& request) {
  if (replica.role == pengine::Role::kPromoted && !request.force)
    return fail(Errc::kExists, "{} is already promoted on {}; nothing to move", bundle.id, request.node);
  const auto score = usable_score(status, replica);
  if (!score)
    return fail(
        Errc::kInvalidArgument,
        "the primary of {} cannot move to {}: the agent has not given {} a promotion score of 0 or more, "
        "so it may lack data; see: crm explain {}",
        bundle.id, request.node, replica.shown_id, bundle.id);
  return Handover{cib::configured_id(replica.id), replica.shown_id, *score};
}

}  // namespace

Result<std::optional<Handover>> interpret_move(const pengine::ClusterStatus& status, const std::string& whole,
                                               const Move& request) {
  if (auto possible = check_guest_target(status, whole, request); !possible) return fail(possible.error());
  const ResourceStatus* bundle = find_bundle(status, whole);
  if (bundle == nullptr || request.promoted || pengine::bundle_of_node(status, request.node) == nullptr)
    return std::nullopt;
  const auto replica = std::ranges::find(bundle->children, request.node, &ResourceStatus::shown_id);
  if (replica == bundle->children.end() || !replica->active())
    return fail(Errc::kInvalidArgument, "the replica {} is not running, so it cannot be promoted",
                request.node);
  return hand_over(status, *bundle, *replica, request);
}

Words containers_of(const pengine::ClusterStatus& status, const std::string& id) {
  Words ids;
  const ResourceStatus* bundle = find_bundle(status, id);
  if (bundle == nullptr) return ids;
  for (const ResourceStatus* part : bundle->primitives())
    if (part->agent == "ocf:heartbeat:" + bundle->bundle_type) ids.push_back(part->id);
  return ids;
}

}  // namespace systole::crm
