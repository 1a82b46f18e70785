// Restarts and deletions that stop a resource first, so that what depends on it stops in order.
#include "admin/changes/patch.h"
#include "admin/operations/operations.h"
#include "admin/session/host.h"
#include "admin/state/running.h"
#include "base/shell_quoted.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "cib/tree/marks.h"
#include "pengine/analysis/replication_status.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

using Role = AfterStop::Role;
using StatusCheck = std::function<Result<void>(const pengine::ClusterStatus&)>;

Attribute role_attribute(pugi::xml_node resource) { return {resource, "meta_attributes", "target-role"}; }

bool is_stopped(const std::optional<Source>& role) { return role && lower_case(role->value) == "stopped"; }

Role role_of(pugi::xml_node resource) {
  const auto role = main_source(role_attribute(resource));
  return role && is_private(role_attribute(resource), *role) ? Role(role->value) : std::nullopt;
}

void put_role(pugi::xml_node resource, const Role& role) {
  if (role)
    write_pair(role_attribute(resource), *role, Sharing::kSpared);
  else if (const auto own = main_source(role_attribute(resource)); own && role_of(resource))
    remove_pair(own->pair);
}

// A member's own role would keep it running. A role that stops already is not touched: it may be that of
// another restart, which takes it back itself.
Result<void> stop_by_role(pugi::xml_node resource, bool is_member, LocalTime now, AfterStop& rest) {
  const std::vector<Source> roles = sources_of(role_attribute(resource));
  if (!is_stopped(main_source(role_attribute(resource))) && (!is_member || !roles.empty())) {
    const Role before = role_of(resource);
    const Role meanwhile = is_member && before && roles.size() == 1 ? Role() : Role("Stopped");
    rest.roles.try_emplace(object_id(resource), AfterStop::RoleChange{before, {}}).first->second.meanwhile =
        meanwhile;
    put_role(resource, meanwhile);
    if (const auto other = overriding(role_attribute(resource), "Stopped", now);
        other && !is_stopped(other->source))
      return fail(Errc::kInvalidConfig, "{}, so it would not be stopped", other->text);
  }
  for (const auto member : elements(resource))
    if (is_resource(member))
      if (auto stopped = stop_by_role(member, true, now, rest); !stopped) return stopped;
  return {};
}

bool is_stopped_by_command(pugi::xml_node resource) {
  const auto role = main_source(role_attribute(resource));
  return is_stopped(role) && cib::tree::has_mark(role->pair);
}

// Whether a command has stopped the resource or one of its containers since the first half, which itself
// writes no mark. A member that got its own role back would start inside its stopped container.
bool stays_stopped(const AfterStop& rest, pugi::xml_node resource) {
  for (; is_resource(resource); resource = resource.parent())
    if (is_stopped_by_command(resource) && !rest.stopped_before.contains(object_id(resource))) return true;
  return false;
}

bool runs_on(const pengine::ClusterStatus& status, const std::string& id, const std::string& node) {
  return std::ranges::any_of(places_of(status, id),
                             [&](const Place& place) { return node.empty() || place.node == node; });
}

StatusCheck have_stopped(const AfterStop& rest) {
  return [&rest](const pengine::ClusterStatus& status) -> Result<void> {
    for (const std::string& id : rest.resources)
      if (runs_on(status, id, rest.node)) return fail(Errc::kConflict, "{} did not stop", id);
    return {};
  };
}

bool is_managed(const pengine::ResourceStatus& r) {
  if (r.children.empty()) return r.managed && !r.maintenance;
  return std::all_of(r.children.begin(), r.children.end(), is_managed);
}

bool is_blocked(const pengine::ResourceStatus& r) {
  return r.blocked || std::ranges::any_of(r.children, is_blocked);
}

int serving_parts(const pengine::ResourceStatus& r) {
  int parts = 0;
  for (const pengine::ResourceStatus& child : r.children) parts += serving_parts(child);
  if (!r.children.empty() || r.verdict().condition < pengine::Condition::kEnded) return parts;
  return r.verdict().primary ? 2 : 1;
}

// Of the resource, or of all its instances.
int serving_parts(const std::vector<pengine::ResourceStatus>& resources, std::string_view id) {
  int parts = 0;
  for (const pengine::ResourceStatus& r : resources)
    parts += cib::without_instance(r.id) == id ? serving_parts(r) : serving_parts(r.children, id);
  return parts;
}

Result<void> check_status(const cib::Document& document, const StatusCheck& check) {
  return check(pengine::cluster_status(document, local_time(cli::host_now())));
}

// Until the check passes or the cluster has nothing more to do. It may stay busy with something else for
// long, such as a fencing that is tried again and again.
Result<void> await(cli::Session& session, const StatusCheck& check, Duration limit,
                   const AfterStop::Interrupted& interrupted) {
  for (Duration waited{}; waited < limit; waited += Seconds(1)) {
    if (interrupted && interrupted())
      return fail(Errc::kCancelled,
                  "the restart was interrupted; the cluster starts again what it has stopped");
    auto idle = session.wait_idle(Seconds(1));
    if (idle || idle.error().code == Errc::kConflict) return {};  // The DC has left work undone.
    if (idle.error().code != Errc::kTimeout) return idle;
    if (check &&
        session.document().and_then([&](const cib::Document& now) { return check_status(now, check); }))
      return {};
  }
  return fail(Errc::kTimeout, "the cluster is still busy after {} s", to_ms(limit) / 1000);
}

bool is_interruption(const Result<void>& awaited) {
  return !awaited && awaited.error().code == Errc::kCancelled;
}

// `stopped` learns whether the resources had stopped at the moment of the commit.
Result<void> commit_second_half(const AfterStop& rest, cli::Session& session, Result<void>& stopped) {
  Words unwanted;
  const auto finished = with_retries([&] {
    return session.document().and_then([&](cib::Document live) -> Result<void> {
      stopped = check_status(live, have_stopped(rest));
      if (rest.deletes && !stopped) return stopped;
      unwanted = rest.deletes ? Words() : rest.resources;
      std::erase_if(unwanted, [&](const std::string& id) {
        return !stays_stopped(rest, Configuration(live.root()).find_resource(id));
      });
      WorkingCopy copy = WorkingCopy::of(std::move(live));
      return rest.apply(Configuration(copy.mine.root())).and_then([&] {
        return copy.changed() ? commit_unmerged(session, copy) : Result<void>();
      });
    });
  });
  if (!finished)
    return fail(Errc::kConflict, "{} was not {}, and {}: {}", join(rest.resources, ", "),
                rest.deletes ? "deleted" : "started again",
                rest.ban.empty() ? "its target-role is still Stopped" : "is still banned by " + rest.ban,
                finished.error().message);
  if (unwanted.empty()) return {};
  return fail(Errc::kConflict, "another command has stopped {} during the restart, so it stays stopped",
              join(unwanted, ", "));
}

void mention_rolling(const std::string& id, LocalTime now, Change& change) {
  for (const pengine::ReplicatedDatabase& database : pengine::replicated_databases(change.copy.base, now))
    if ((database.id == id || database.clone == id) &&
        std::ranges::count_if(database.copies, &pengine::DatabaseCopy::runs) > 1)
      change.notes.push_back(
          {Note::Severity::kWarning, Note::Kind::kConsequence, id,
           fmt::format(
               "This stops all servers of {} together. To restart one at a time, with only a switchover "
               "for clients, use: crm resource restart {} --rolling",
               database.id, shell_quoted(database.clone))});
}

}  // namespace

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

std::optional<std::string> why_left_alone(const pengine::ClusterStatus& status, const std::string& id) {
  const auto* state = cli::find_status(status.resources, id);
  if (state == nullptr || is_managed(*state)) return std::nullopt;
  return is_blocked(*state) ? "is blocked by a failure and needs a cleanup" : "is not managed";
}

Result<void> check_restart(const cib::Document& live) {
  const auto lost = unfenced_nodes(live);
  if (lost.empty()) return {};
  return fail(Errc::kInvalidConfig,
              "{} is lost and not fenced yet. What a restart stops could not start again until then",
              *lost.begin());
}

Result<void> add(Workspace& workspace, const StopFirst& request, Change& change) {
  Configuration configuration = change.configuration();
  const LocalTime now = local_time(workspace.context().now());
  const auto status = pengine::cluster_status(change.copy.base, now);
  AfterStop rest{.resources = without_tags(configuration, request.resources), .deletes = request.deletes};
  for (const auto& id : rest.resources) {
    const auto resource = configuration.find_resource(id);
    if (!resource) return fail(Errc::kNotFound, "{}", configuration.missing("resource", id));
    if (request.deletes && name_of(resource) != "primitive" && name_of(resource) != "bundle")
      return fail(Errc::kInvalidConfig, "deleting {} keeps its members, so delete it without a stop", id);
    const pugi::xml_node whole = moved_whole(resource);
    const bool by_ban = !request.node.empty() && name_of(whole) != "primitive" && name_of(whole) != "group";
    if (!request.node.empty() && !runs_on(status, id, request.node))
      return fail(Errc::kInvalidConfig, "resource {} is not running on {}", id, request.node);
    if (places_of(status, id).empty() && !request.deletes)
      return fail(Errc::kInvalidConfig, "resource {0} is not running: `resource start {0}`", id);
    if (const auto why = why_left_alone(status, id))
      return fail(Errc::kInvalidConfig, "resource {} {}, so it would not be stopped", id, *why);
    const pugi::xml_node unchanged = Configuration(change.copy.base.root()).find_resource(id);
    if (!request.deletes && is_stopped(main_source(role_attribute(unchanged))))
      return fail(Errc::kInvalidConfig, "resource {} is being stopped or restarted already", id);
    if (!request.deletes && request.node.empty()) mention_rolling(id, now, change);
    for (pugi::xml_node outer = resource; is_resource(outer); outer = outer.parent())
      if (is_stopped_by_command(outer)) rest.stopped_before.insert(object_id(outer));
    rest.serving[id] = serving_parts(status.resources, id);
    if (by_ban) {
      rest.node = request.node;
      // A bundle runs on hosts, and its primitive on replicas.
      rest.ban =
          add_spare_ban(name_of(whole) == "bundle" ? id : object_id(whole), request.node, configuration);
    } else if (auto stopped = stop_by_role(resource, false, now, rest); !stopped) {
      return stopped;
    }
  }
  change.orders.emplace_back(std::move(rest));
  return {};
}

Result<void> AfterStop::apply(Configuration configuration) const {
  if (deletes) return configuration.remove(resources).transform([](const Words&) {});
  for (const auto& [id, role] : roles)
    if (const auto resource = configuration.find_resource(id);
        resource && role_of(resource) == role.meanwhile && !stays_stopped(*this, resource))
      put_role(resource, role.before);
  if (!ban.empty()) configuration.section("constraints").remove_child(configuration.find(ban));
  return {};
}

Result<void> AfterStop::await_stop(cli::Session& session, const Interrupted& interrupted) const {
  // A resource whose state the user's ACLs hide looks stopped from the beginning.
  const bool seen = std::ranges::all_of(serving, [](const auto& each) { return each.second > 0; });
  return await(session, seen ? have_stopped(*this) : nullptr, limit, interrupted);
}

Result<void> AfterStop::release(cli::Session& session) const {
  Result<void> stopped;
  return commit_second_half(*this, session, stopped);
}

Result<void> AfterStop::carry_out(cli::Session& session, const Interrupted& interrupted) const {
  const StatusCheck work_again = [this](const pengine::ClusterStatus& status) -> Result<void> {
    for (const auto& [id, before] : serving)
      if (serving_parts(status.resources, id) < (in_full ? before : 1) ||
          (!node.empty() && !runs_on(status, id, node)))
        return fail(Errc::kConflict, "{0} was stopped, and has not come back in full; see: crm explain {0}",
                    id);
    return {};
  };
  Result<void> waited = await_stop(session, interrupted), stopped;
  if (auto committed = commit_second_half(*this, session, stopped); !committed) return committed;
  if (is_interruption(waited)) return waited;
  Result<void> outcome = stopped;
  if (stopped && !deletes) {
    waited = await(session, work_again, limit, interrupted);
    if (is_interruption(waited)) return waited;
    outcome =
        session.document().and_then([&](const cib::Document& now) { return check_status(now, work_again); });
  }
  if (outcome || waited) return outcome;
  return fail(waited.error().code, "{}: {}", waited.error().message, outcome.error().message);
}

}  // namespace systole::crm
