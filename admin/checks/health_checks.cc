#include "admin/checks/health_checks.h"

#include "admin/changes/patch.h"
#include "admin/edit/configuration.h"
#include "admin/findings/checks/check_mistakes.h"
#include "admin/language/words.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "admin/state/configured_checks.h"
#include "admin/state/running.h"
#include "balancer/config/resource_check.h"
#include "cib/rules/resolver.h"
#include "ipc/systole.pb.h"
#include "lrmd/health_check.h"

namespace systole::crm {
namespace {

constexpr std::size_t kMostCheckTrials = 25;  // In one change. Each may take its check's whole timeout.

ChecksByResource changed_checks(const cib::Document& before, const cib::Document& after) {
  ChecksByResource checks = checks_in(after);
  const ChecksByResource earlier = checks_in(before);
  std::erase_if(checks, [&](const auto& each) {
    const auto old = earlier.find(each.first);
    return (old != earlier.end() && old->second == each.second) || !each.second.contains(kHealthCheck);
  });
  return checks;
}

// For a resource that runs on no member. This finds a wrong regular expression and a missing library.
Notes validate_check_here(const Paths& paths, const std::string& id, const HealthCheckOptions& options) {
  const ProcessSpec spec = lrmd::check_invocation(options, paths);
  Words environment;
  for (const auto& [name, value] : spec.environment) environment.push_back(fmt::format("{}={}", name, value));
  const auto end = cli::run_isolated({spec.argv.front(), "validate"}, environment, "", Seconds(10));
  if (!end || end->code == 0) return {};
  const auto answer = lrmd::check_answer(options, {.code = end->code, .output = end->output});
  return {check_note(Note::Severity::kError, id, "its health check cannot be run: " + answer.reason)};
}

// Where the monitors of the resource would run the check now.
std::vector<Place> checked_places(const pengine::ClusterStatus& status, const std::string& id,
                                  const HealthCheckOptions& options) {
  const auto needed = options.find(kHealthCheckAfter);
  if (needed != options.end() && places_of(status, needed->second).empty()) return {};
  std::vector<Place> places = places_of(status, id);
  std::erase_if(places, [&](const Place& place) {
    return !place.note.empty() || (options.contains(kHealthCheckRole) && !place.promoted);
  });
  return places;
}

Notes try_on_members(cli::Session& session, const std::string& id, const HealthCheckOptions& options,
                     const std::vector<Place>& places) {
  Words members;
  std::ranges::transform(places, std::back_inserter(members), &Place::node);
  const auto untried = [&](std::string_view where, std::string_view why) {
    return check_note(Note::Severity::kWarning, id,
                      fmt::format("its health check could not be tried on {}: {}", where, why));
  };
  ipc::Request request;
  ipc::HealthCheckRequest& body = *request.mutable_health_check();
  body.set_resource(id);
  for (const std::string& member : members) body.add_nodes(member);
  for (const auto& [name, value] : options) (*body.mutable_options())[name] = value;
  const Duration timeout =
      balancer::read_resource_check(options).value_or(balancer::ResourceCheck()).check.timeout;
  const auto response = session.ask_daemon(request, std::min<Duration>(timeout, Seconds(60)) + Seconds(10));
  if (!response) return {untried(join(members, ", "), response.error().message)};
  const auto passes = [&](const Place& place) {
    return std::ranges::any_of(response->answers(), [&](const ipc::NodeAnswer& answer) {
      return answer.node() == place.node && answer.state() == ipc::NodeAnswer::DONE;
    });
  };
  Notes notes;
  // It has passed on a primary, and on no replica.
  if (!options.contains(kHealthCheckRole) && std::ranges::any_of(places, passes) &&
      std::ranges::all_of(places, [&](const Place& place) { return place.promoted || !passes(place); }))
    notes.push_back(
        check_note(Note::Severity::kWarning, id,
                   fmt::format("its health check has passed only in the promoted role; if it needs "
                               "that role, set the meta attribute {}=Promoted",
                               kHealthCheckRole)));
  for (const ipc::NodeAnswer& answer : response->answers()) {
    if (answer.state() == ipc::NodeAnswer::DONE || std::ranges::count(members, answer.node()) == 0) continue;
    if (std::ranges::count(response->items(), answer.node()) == 0) {
      notes.push_back(untried(answer.node(), answer.message()));
      continue;
    }
    notes.push_back(
        check_note(Note::Severity::kError, id,
                   fmt::format("it is running on {}, and does not pass this health check there: {}",
                               answer.node(), answer.message())));
  }
  return notes;
}

}  // namespace

Notes try_health_checks(Workspace& workspace, const cib::Document& before, const cib::Document& after) {
  ChecksByResource checks = changed_checks(before, after);
  std::erase_if(checks, [](const auto& each) { return !balancer::read_resource_check(each.second); });
  if (checks.empty() || !workspace.live() || !would_accept(**workspace.session(), before, after)) return {};
  const LocalTime now = local_time(workspace.context().now());
  const pengine::ClusterStatus status = pengine::cluster_status(before, now);
  cib::rules::Resolver was(before.root(), now), will_be(after.root(), now);
  const IdIndex old_ids(before.section("configuration")), new_ids(after.section("configuration"));
  Notes notes;
  std::size_t tried = 0;
  for (const auto& [id, options] : checks) {
    std::vector<Place> members;
    for (const Place& place : checked_places(status, id, options)) {
      const auto node = std::ranges::find(status.nodes, place.node, &pengine::NodeStatus::name);
      const auto untried = [&, &resource = id](std::string_view why) {
        notes.push_back(check_note(Note::Severity::kWarning, resource,
                                   fmt::format("its health check was not tried on {}: {}", place.node, why)));
      };
      if (node == status.nodes.end()) continue;
      if (node->kind != pengine::NodeStatus::Kind::kMember)
        untried("that is possible only on members");
      else if (was.parameters(old_ids.resource(id), place.node) !=
               will_be.parameters(new_ids.resource(id), place.node))
        untried("it still runs with its old parameters");
      else
        members.push_back(place);
    }
    if (++tried > kMostCheckTrials) break;
    append(notes, members.empty() ? validate_check_here(workspace.context().paths, id, options)
                                  : try_on_members(**workspace.session(), id, options, members));
  }
  if (tried > kMostCheckTrials)
    notes.push_back({Note::Severity::kWarning, Note::Kind::kValidation, "",
                     fmt::format("Only {} of {} health checks were tried", kMostCheckTrials, checks.size())});
  return notes;
}

Notes try_check_secret(cli::Session& session, const std::string& id, const std::string& option,
                       const std::string& value) {
  const auto document = session.document();
  HealthCheckOptions options = document ? checks_in(*document)[id] : HealthCheckOptions();
  options[option] = value;
  if (!balancer::read_resource_check(options)) return {};
  const auto members =
      checked_places(pengine::cluster_status(*document, local_time(cli::host_now())), id, options);
  return members.empty() ? Notes() : try_on_members(session, id, options, members);
}

}  // namespace systole::crm
