#include "pengine/analysis/guests.h"

#include <fmt/format.h>

#include <algorithm>

namespace systole::pengine {

const ResourceStatus* bundle_of_node(const ClusterStatus& status, const std::string& node) {
  // A replica is shown under the name of its node. Without a primitive it has no node, and shows its own id.
  const auto has_node = [&](const ResourceStatus& replica) {
    return replica.shown_id == node && replica.id != node;
  };
  for (const ResourceStatus& resource : status.resources)
    if (resource.kind == ResourceStatus::Kind::kBundle && std::ranges::any_of(resource.children, has_node))
      return &resource;
  return nullptr;
}

std::optional<std::string> guest_fencing_refusal(const ClusterStatus& status, const FencingPaths& fencing,
                                                 const std::string& node) {
  const auto guest = std::ranges::find(status.nodes, node, &NodeStatus::name);
  if (guest == status.nodes.end() || guest->kind != NodeStatus::Kind::kGuest) return std::nullopt;
  const ResourceStatus* bundle = bundle_of_node(status, node);
  const auto names_it = [&](const std::string& id) {
    return fencing.registry().devices.at(id).names_host(node);
  };
  if (fencing.possible(node, {}) &&
      (bundle == nullptr || std::ranges::any_of(fencing.devices_for(node), names_it)))
    return std::nullopt;

  const std::string refusal = fmt::format(
      "{} is {}, and no fencing device can fence it, so nothing was done", node,
      bundle == nullptr ? "the guest node of " + guest->container : "a replica of the bundle " + bundle->id);
  if (guest->host.empty()) return refusal + ". It is not running";
  return fmt::format(
      "{}. The cluster restarts it if it fails. {}; if it does not stop, fence its host {}", refusal,
      bundle == nullptr ? fmt::format("`crm resource restart {}` restarts it now", guest->container)
                        : fmt::format("`crm resource ban {} {}` stops it there now", bundle->id, guest->host),
      guest->host);
}

}  // namespace systole::pengine
