// Restarts and deletions that stop a resource first, so that what depends on it stops in order.
#include "admin/changes/patch.h"
#include "admin/edit/attribute_sets.h"
#include "admin/operations/operations.h"
#include "admin/session/host.h"
#include "admin/state/running.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

using TargetRoles = decltype(AfterStop::roles);

void note_roles(pugi::xml_node resource, TargetRoles& roles) {
  roles[std::string(attr(resource, "id"))] = read_attribute(resource, "meta_attributes", "target-role");
  for (const auto member : elements(resource))
    if (is_resource(member)) note_roles(member, roles);
}

Result<void> put_roles(Configuration& configuration, const TargetRoles& roles) {
  for (const auto& [id, role] : roles) {
    const auto resource = configuration.find_resource(id);
    if (!resource) continue;  // Deleted meanwhile.
    if (role)
      set_resource_attribute(configuration, resource, "meta_attributes", "target-role", *role);
    else
      delete_attribute(resource, "meta_attributes", "target-role");
  }
  return {};
}

bool is_managed(const pengine::ResourceStatus& r) {
  if (r.children.empty()) return r.managed && !r.maintenance;
  return std::all_of(r.children.begin(), r.children.end(), is_managed);
}

Result<void> check_stopped(const cib::Document& document, const Words& resources) {
  const auto status = pengine::cluster_status(document, local_time(cli::host_now()));
  for (const std::string& id : resources)
    if (!places_of(status, id).empty()) return fail(Errc::kConflict, "{} did not stop", id);
  return {};
}

}  // namespace

Result<void> add(Workspace& workspace, const StopFirst& request, Change& change) {
  Configuration configuration = change.configuration();
  const auto status = pengine::cluster_status(change.copy.base, local_time(workspace.context().now()));
  AfterStop rest{without_tags(configuration, request.resources), {}, request.deletes};
  for (const auto& id : rest.resources) {
    const auto resource = configuration.find_resource(id);
    if (!resource) return fail(Errc::kNotFound, "{}", configuration.missing("resource", id));
    if (places_of(status, id).empty() && !request.deletes)
      return fail(Errc::kInvalidConfig, "resource {0} is not running: `resource start {0}`", id);
    if (const auto* state = cli::find_status(status.resources, id); state != nullptr && !is_managed(*state))
      return fail(Errc::kInvalidConfig, "resource {} is not managed, so it would not be stopped", id);
    note_roles(resource, rest.roles);
  }
  TargetRoles stopped;
  for (const auto& [id, role] : rest.roles) stopped[id] = std::nullopt;
  for (const auto& id : rest.resources) stopped[id] = "Stopped";
  change.orders.emplace_back(std::move(rest));
  return put_roles(configuration, stopped);
}

Result<void> AfterStop::apply(Configuration configuration) const {
  return deletes ? configuration.remove(resources).map([](const Words&) {}) : put_roles(configuration, roles);
}

// However the waiting ends, a restart must give the roles back. The daemon may be restarting or merging just
// then.
Result<void> AfterStop::carry_out(cli::Session& session) const {
  constexpr int kAttempts = 120;
  (void)session.wait_idle(std::chrono::hours(1));
  Result<void> stopped, finished;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    finished = session.document().and_then([&](cib::Document live) -> Result<void> {
      stopped = check_stopped(live, resources);
      if (deletes && !stopped) return stopped;
      WorkingCopy copy = WorkingCopy::of(std::move(live));
      return apply(Configuration(copy.mine.root())).and_then([&] {
        return copy.changed() ? commit_unmerged(session, copy) : Result<void>();
      });
    });
    if (finished) return stopped;
    const Errc code = finished.error().code;
    if (code != Errc::kOld && code != Errc::kUnavailable && code != Errc::kTimeout) break;
    cli::sleep_for(Milliseconds(500));
  }
  return fail(Errc::kConflict, "{} was not {}, and its target-role is still Stopped: {}",
              join(resources, ", "), deletes ? "deleted" : "started again", finished.error().message);
}

}  // namespace systole::crm
