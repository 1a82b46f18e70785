#include "admin/operations/guest_moves.h"

#include <algorithm>

#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/guests.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

using pengine::NodeStatus, pengine::ResourceStatus;

const ResourceStatus* find_bundle(const pengine::ClusterStatus& status, const std::string& id) {
  const auto found = std::ranges::find(status.resources, id, &ResourceStatus::id);
  return found != status.resources.end() && found->kind == ResourceStatus::Kind::kBundle ? &*found : nullptr;
}

// Where the scheduler reads it. A score in any other place is left over, and says nothing about the replica.
PromotionScore score_of(const ResourceStatus& bundle, const ResourceStatus& replica, pugi::xml_node primitive,
                        LocalTime now) {
  cib::rules::Resolver resolver(primitive.root().child("cib"), now);
  const bool of_host = resolver.meta(primitive).get("container-attribute-target") == "host";
  return {of_host ? replica.nodes.front() : replica.shown_id,
          "master-" + (bundle.unique ? replica.id : cib::configured_id(replica.id))};
}

bool allows_promotion(const pengine::ClusterStatus& status, const PromotionScore& score) {
  const auto node = std::ranges::find(status.nodes, score.node, &NodeStatus::name);
  if (node == status.nodes.end()) return false;
  const std::string_view value = node->attributes.get(score.attribute);
  return !value.empty() && cib::parse_score(value) >= 0;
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

}  // namespace

Result<std::optional<Handover>> interpret_move(const pengine::ClusterStatus& status, pugi::xml_node whole,
                                               const Move& request) {
  const std::string id = object_id(whole);
  if (auto possible = check_guest_target(status, id, request); !possible) return fail(possible.error());
  const ResourceStatus* bundle = find_bundle(status, id);
  if (bundle == nullptr || request.promoted || pengine::bundle_of_node(status, request.node) == nullptr)
    return std::nullopt;
  const auto replica = std::ranges::find(bundle->children, request.node, &ResourceStatus::shown_id);
  // A score can outlast the primitive, whose data is then out of date.
  if (replica == bundle->children.end() || !replica->active() || replica->role == pengine::Role::kStopped)
    return fail(Errc::kInvalidArgument, "the replica {} is not running, so it cannot be promoted",
                request.node);
  if (!replica->is_sound())
    return fail(Errc::kInvalidArgument, "the replica {} has failed, so it cannot be promoted", request.node);
  if (replica->role == pengine::Role::kPromoted && !request.force)
    return fail(Errc::kExists, "{} is already promoted on {}; nothing to move", id, request.node);
  const PromotionScore score = score_of(*bundle, *replica, whole.child("primitive"), status.now);
  if (!allows_promotion(status, score))
    return fail(
        Errc::kInvalidArgument,
        "the primary of {0} cannot move to {1}: the agent has not given {1} a promotion score of 0 or more, "
        "so it may lack data; see: crm explain {0}",
        id, request.node);
  return Handover{cib::configured_id(replica->id), request.node, replica->nodes.front(), score};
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
