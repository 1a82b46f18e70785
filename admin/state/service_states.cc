#include "admin/state/service_states.h"

#include "cib/reading/resources.h"

namespace systole::cli {
namespace {

void add_states(const pengine::ResourceStatus& resource, bool wants_primary, ServiceStates& states) {
  if (resource.orphaned || resource.agent.starts_with("stonith:") || resource.agent == "ocf:pacemaker:remote")
    return;
  const bool is_replica = resource.kind == pengine::ResourceStatus::Kind::kPrimitive;
  for (const auto& child : resource.children) {
    const bool is_shell = is_replica && child.agent != resource.agent;  // Its container or address.
    add_states(child, !is_shell && (wants_primary || (resource.promotable && !resource.kept_unpromoted)),
               states);
  }
  // A replica has the name of its primitive, but the node of its container.
  if (resource.kind != pengine::ResourceStatus::Kind::kPrimitive || !resource.children.empty()) return;
  ServiceState& state = states[cib::configured_id(resource.id)];
  state.enabled |= !resource.disabled;
  state.wanted |= !resource.disabled && !resource.left_alone;
  state.active |= resource.is_sound();
  state.target_role = resource.target_role;
  state.wants_primary |= wants_primary;
  state.promoted |=
      resource.role == pengine::Role::kPromoted && resource.verdict().condition > pengine::Condition::kLost;
}

}  // namespace

ServiceStates states_of(const pengine::ClusterStatus& status) {
  ServiceStates states;
  for (const auto& resource : status.resources) add_states(resource, false, states);
  return states;
}

}  // namespace systole::cli
