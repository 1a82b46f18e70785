#include "admin/checks/health_checks.h"

#include "admin/changes/patch.h"
#include "admin/edit/configuration.h"
#include "admin/language/words.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "admin/state/running.h"
#include "balancer/config/resource_check.h"
#include "cib/document/configuration_index.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "ipc/systole.pb.h"
#include "lrmd/health_check.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

constexpr std::size_t kMostCheckTrials = 25;  // In one change. Each may take its check's whole timeout.

using ChecksByResource = std::map<std::string, HealthCheckOptions>;

Note check_note(Note::Severity severity, std::string_view id, std::string_view text) {
  return {severity, Note::Kind::kValidation, std::string(id),
          cli::printable(fmt::format("{}: {}", id, text))};
}

pugi::xml_node first_check_option(pugi::xml_node section) {
  return section.find_node([](pugi::xml_node each) { return is_health_check_option(attr(each, "name")); });
}

// As the scheduler reads them: from the primitive and its template, and from nothing around it.
ChecksByResource checks_in(const cib::Document& document) {
  if (!first_check_option(document.section("resources"))) return {};
  ChecksByResource checks;
  cib::ConfigurationIndex index(document.section("configuration"));
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources")))
    for (const pugi::xml_node owner : {primitive, index.template_of(primitive)})
      for (const auto& pair : index.pairs(owner, "meta_attributes"))
        if (is_health_check_option(pair.name) && !pair.value.empty())
          checks[object_id(primitive)].emplace(pair.name, pair.value);
  return checks;
}

ChecksByResource changed_checks(const cib::Document& before, const cib::Document& after) {
  ChecksByResource checks = checks_in(after);
  const ChecksByResource earlier = checks_in(before);
  std::erase_if(checks, [&](const auto& each) {
    const auto old = earlier.find(each.first);
    return (old != earlier.end() && old->second == each.second) || !each.second.contains(kHealthCheck);
  });
  return checks;
}

Notes misplaced_checks(const cib::Document& document) {
  Notes notes;
  for (const char* section : {"resources", "rsc_defaults", "op_defaults"}) {
    walk(document.section(section), [&](pugi::xml_node pair) {
      if (name_of(pair) != "nvpair" || !is_health_check_option(attr(pair, "name"))) return;
      pugi::xml_node owner = pair.parent().parent();
      if (name_of(pair.parent()) == "meta_attributes" &&
          (name_of(owner) == "primitive" || name_of(owner) == "template"))
        return;
      if (name_of(owner) == "op") owner = owner.parent().parent();
      notes.push_back(check_note(
          Note::Severity::kError, owner.attribute("id").as_string(section),
          fmt::format("{} has no effect there; set it under `meta` of the primitive", attr(pair, "name"))));
    });
  }
  return notes;
}

bool has_recurring_monitor(cib::ConfigurationIndex& index, pugi::xml_node primitive) {
  const auto recurs = [](pugi::xml_node op) {
    return attr(op, "name") == "monitor" && attr(op, "role") != "Stopped" &&
           !cib::is_false(attr(op, "enabled")) &&
           cib::parse_duration(attr(op, "interval")).value_or(Milliseconds(0)) > Milliseconds(0);
  };
  return std::ranges::any_of(index.operations(primitive), recurs) ||
         std::ranges::any_of(index.operations(index.template_of(primitive)), recurs);
}

// A node's own address passes the trial, and then fails wherever else the resource is to start.
bool moves_with_resource(const cib::Document& document, const std::string& host) {
  return host == "localhost" || host == "::1" || host.starts_with("127.") ||
         document.section("resources").find_node([&](pugi::xml_node pair) {
           return attr(pair, "value") == host;
         });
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

Notes try_on_members(cli::Session& session, const std::string& id, const HealthCheckOptions& options,
                     const Words& members) {
  const auto untried = [&](std::string_view where, std::string_view why) {
    return check_note(Note::Severity::kWarning, id,
                      fmt::format("its health check could not be tried on {}: {}", where, why));
  };
  ipc::Request request;
  ipc::HealthCheckRequest& body = *request.mutable_health_check();
  body.set_resource(id);
  for (const std::string& member : members) body.add_nodes(member);
  for (const auto& [name, value] : options) (*body.mutable_options())[name] = value;
  const Duration timeout = balancer::read_resource_check(options).value_or(balancer::Check()).timeout;
  const auto response = session.ask_daemon(request, std::min<Duration>(timeout, Seconds(60)) + Seconds(10));
  if (!response) return {untried(join(members, ", "), response.error().message)};
  Notes notes;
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

Notes health_check_mistakes(const cib::Document& document) {
  if (!first_check_option(document.section("configuration"))) return {};
  Notes notes = misplaced_checks(document);
  const ChecksByResource checks = checks_in(document);
  cib::ConfigurationIndex index(document.section("configuration"));
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources"))) {
    const auto found = checks.find(object_id(primitive));
    if (found == checks.end()) continue;
    const auto& [id, options] = *found;
    if (index.agent_part(primitive, "class") == "stonith" ||
        cib::agent_name(document, primitive) == "ocf:pacemaker:remote")
      notes.push_back(check_note(Note::Severity::kError, id,
                                 "a fencing device or a remote connection cannot have a health check"));
    else if (const auto check = balancer::read_resource_check(options); !check)
      // The options may be set one by one, with the URL last.
      notes.push_back(
          check_note(options.contains(kHealthCheck) ? Note::Severity::kError : Note::Severity::kWarning, id,
                     check.error().message));
    else if (!moves_with_resource(document, check->address))
      notes.push_back(
          check_note(Note::Severity::kWarning, id,
                     fmt::format("its health check asks {} on whichever node the resource runs; unless "
                                 "that address moves with the resource, write 127.0.0.1",
                                 check->address)));
    else if (!has_recurring_monitor(index, primitive))
      notes.push_back(
          check_note(Note::Severity::kWarning, id,
                     "its health check is run only when it starts; add `op monitor interval=10s`"));
  }
  return notes;
}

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
    Words members;
    for (const Place& place : places_of(status, id)) {
      const auto node = std::ranges::find(status.nodes, place.node, &pengine::NodeStatus::name);
      const auto untried = [&, &resource = id](std::string_view why) {
        notes.push_back(check_note(Note::Severity::kWarning, resource,
                                   fmt::format("its health check was not tried on {}: {}", place.node, why)));
      };
      if (!place.note.empty() || node == status.nodes.end()) continue;
      if (node->kind != pengine::NodeStatus::Kind::kMember)
        untried("that is possible only on members");
      else if (was.parameters(old_ids.resource(id), place.node) !=
               will_be.parameters(new_ids.resource(id), place.node))
        untried("it still runs with its old parameters");
      else
        members.push_back(place.node);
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

Notes try_check_password(cli::Session& session, const std::string& id, const std::string& password) {
  const auto document = session.document();
  HealthCheckOptions options = document ? checks_in(*document)[id] : HealthCheckOptions();
  options[std::string(kHealthCheckPassword)] = password;
  if (!balancer::read_resource_check(options)) return {};
  Words members;
  for (const Place& place : places_of(pengine::cluster_status(*document, local_time(cli::host_now())), id))
    if (place.note.empty()) members.push_back(place.node);
  return members.empty() ? Notes() : try_on_members(session, id, options, members);
}

}  // namespace systole::crm
