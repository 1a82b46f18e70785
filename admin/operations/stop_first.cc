// The deletion of a running resource stops it first, so that what depends on it stops in order.
#include "admin/changes/patch.h"
#include "admin/operations/operations.h"
#include "admin/session/host.h"
#include "admin/state/running.h"
#include "base/text.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

constexpr Seconds kLongestStop{3600};

Attribute role_attribute(pugi::xml_node resource) { return {resource, "meta_attributes", "target-role"}; }

bool is_stopped(const std::optional<Source>& role) { return role && lower_case(role->value) == "stopped"; }

// A member's own role would keep it running.
Result<void> stop_by_role(pugi::xml_node resource, bool is_member, LocalTime now) {
  const Attribute role = role_attribute(resource);
  if (!is_stopped(main_source(role)) && (!is_member || !sources_of(role).empty())) {
    write_pair(role, "Stopped", Sharing::kSpared);
    if (const auto other = overriding(role, "Stopped", now); other && !is_stopped(other->source))
      return fail(Errc::kInvalidConfig, "{}, so it would not be stopped", other->text);
  }
  for (const auto member : elements(resource))
    if (is_resource(member))
      if (auto stopped = stop_by_role(member, true, now); !stopped) return stopped;
  return {};
}

Result<void> have_stopped(const cib::Document& document, const Words& resources) {
  const auto status = pengine::cluster_status(document, local_time(cli::host_now()));
  for (const std::string& id : resources)
    if (!places_of(status, id).empty()) return fail(Errc::kConflict, "{} did not stop", id);
  return {};
}

bool is_managed(const pengine::ResourceStatus& r) {
  if (r.children.empty()) return r.managed && !r.maintenance;
  return std::all_of(r.children.begin(), r.children.end(), is_managed);
}

bool is_blocked(const pengine::ResourceStatus& r) {
  return r.blocked || std::ranges::any_of(r.children, is_blocked);
}

// Until the resources have stopped or the cluster has nothing more to do. It may stay busy with something
// else for long, such as a fencing that is tried again and again.
Result<void> await_stop(cli::Session& session, const Words& resources) {
  // A resource whose state the user's ACLs hide looks stopped from the beginning.
  bool was_seen = false;
  for (Duration waited{}; waited < kLongestStop; waited += Seconds(1)) {
    const auto document = session.document();
    const bool runs = document && !have_stopped(*document, resources);
    if (document && !runs && was_seen) return {};
    was_seen |= runs;
    auto idle = session.wait_idle(Seconds(1));
    if (idle || idle.error().code == Errc::kConflict) return {};  // The DC has left work undone.
    if (idle.error().code != Errc::kTimeout) return idle;
  }
  return fail(Errc::kTimeout, "the cluster is still busy after {} s", kLongestStop.count());
}

// The daemon may be restarting or merging just now.
Result<void> with_retries(const std::function<Result<void>()>& attempt) {
  constexpr int kAttempts = 120;
  for (int made = 1;; ++made) {
    auto done = attempt();
    const auto is = [&](Errc code) { return done.error().code == code; };
    if (done || made == kAttempts || !(is(Errc::kOld) || is(Errc::kUnavailable) || is(Errc::kTimeout)))
      return done;
    cli::sleep_for(Milliseconds(500));
  }
}

}  // namespace

std::optional<std::string> why_left_alone(const pengine::ClusterStatus& status, const std::string& id) {
  const auto* state = cli::find_status(status.resources, id);
  if (state == nullptr || is_managed(*state)) return std::nullopt;
  return is_blocked(*state) ? "is blocked by a failure and needs a cleanup" : "is not managed";
}

Result<void> add(Workspace& workspace, const StopFirst& request, Change& change) {
  Configuration configuration = change.configuration();
  const LocalTime now = local_time(workspace.context().now());
  const auto status = pengine::cluster_status(change.copy.base, now);
  AfterStop rest{without_tags(configuration, request.resources)};
  for (const auto& id : rest.resources) {
    const auto resource = configuration.find_resource(id);
    if (!resource) return fail(Errc::kNotFound, "{}", configuration.missing("resource", id));
    if (name_of(resource) != "primitive" && name_of(resource) != "bundle")
      return fail(Errc::kInvalidConfig, "deleting {} keeps its members, so delete it without a stop", id);
    if (const auto why = why_left_alone(status, id))
      return fail(Errc::kInvalidConfig, "resource {} {}, so it would not be stopped", id, *why);
    if (auto stopped = stop_by_role(resource, false, now); !stopped) return stopped;
  }
  change.orders.emplace_back(std::move(rest));
  return {};
}

Result<void> AfterStop::apply(Configuration configuration) const {
  return configuration.remove(resources).transform([](const Words&) {});
}

Result<void> AfterStop::carry_out(cli::Session& session) const {
  const auto is_wanted_again = [&](const cib::Document& live) {
    return std::ranges::any_of(resources, [&](const std::string& id) {
      const pugi::xml_node resource = Configuration(live.root()).find_resource(id);
      return resource && !is_stopped(main_source(role_attribute(resource)));
    });
  };
  bool was_started = false;
  const Result<void> deleted = await_stop(session, resources).and_then([&] {
    return with_retries([&] {
      return session.document().and_then([&](cib::Document live) -> Result<void> {
        was_started = is_wanted_again(live);
        if (was_started) return fail(Errc::kConflict, "someone has started it meanwhile");
        if (auto stopped = have_stopped(live, resources); !stopped) return stopped;
        WorkingCopy copy = WorkingCopy::of(std::move(live));
        return apply(Configuration(copy.mine.root())).and_then([&] {
          return commit_unmerged(session, copy);
        });
      });
    });
  });
  if (deleted) return {};
  return fail(Errc::kConflict, "{} was not deleted{}: {}", join(resources, ", "),
              was_started ? "" : ", and its target-role is still Stopped", deleted.error().message);
}

}  // namespace systole::crm
