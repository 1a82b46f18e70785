#include "web/api/overview.h"

#include <algorithm>

#include "admin/changes/forecast.h"
#include "admin/findings/fence_events.h"
#include "admin/findings/holdups.h"
#include "admin/findings/host/shared_findings.h"
#include "admin/findings/outage.h"
#include "admin/session/fence_requests.h"
#include "admin/state/directors.h"
#include "admin/state/running.h"
#include "admin/state/votes.h"
#include "base/ocf.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "cib/reading/roll.h"
#include "pengine/analysis/guests.h"
#include "report/format/output.h"
#include "report/status/cluster_view_parts.h"
#include "report/status/fencing_words.h"
#include "report/status/replication_words.h"
#include "report/status/ring_view.h"
#include "report/status/roll_words.h"
#include "report/status/server_copies.h"
#include "web/api/findings.h"
#include "web/api/mask.h"
#include "web/api/resource_rows.h"

namespace systole::web {
namespace {

constexpr std::size_t kMostFenceEvents = 50;
constexpr Seconds kDirectorTimeout{1};

// The overview must not wait for a name server, least of all while the network is in trouble.
class SystemWithoutDns : public balancer::System {
 public:
  Result<std::string> read_file(const std::string& path) const override { return real_.read_file(path); }
  std::vector<std::string> glob(const std::string& pattern) const override { return real_.glob(pattern); }
  std::optional<Address> resolve_host(const std::string&, Family) const override { return std::nullopt; }
  std::optional<std::uint16_t> resolve_port(const std::string& name) const override {
    return real_.resolve_port(name);
  }
  bool has_user(const std::string& name) const override { return real_.has_user(name); }
  std::string host_name() const override { return real_.host_name(); }

 private:
  const balancer::System& real_ = balancer::real_system();
};

Json view_json(const cli::ClusterInfo& info, const cib::Document& document) {
  std::vector<std::string> members, absent, known_off;
  for (const auto& node : info.nodes) {
    (node.member ? members : absent).push_back(node.name);
    if (cli::is_known_off(info, document, node)) known_off.push_back(node.name);
  }
  return {{"node", info.local_node},
          {"quorate", info.quorate},
          {"dc", info.dc},
          {"members", members},
          {"absent", absent},
          {"known_off", known_off},
          {"votes", info.votes},
          {"expected_votes", info.expected_votes},
          {"needed_votes", info.threshold},
          {"state", info.state}};
}

Json properties_json(const pengine::PropertiesStatus& properties) {
  return {{"fencing", properties.fencing},
          {"can_fence", properties.can_fence},
          {"maintenance", properties.maintenance},
          {"stop_all", properties.stop_all},
          {"no_quorum_policy", properties.no_quorum_policy}};
}

const char* node_state_word(const pengine::NodeStatus& node) {
  if (node.unclean) return "unclean";
  if (node.pending) return "pending";
  if (!node.online) return "offline";
  if (node.shutdown) return "shutdown";
  if (node.standby || node.standby_on_fail) return "standby";
  return node.maintenance ? "maintenance" : "online";
}

Json nodes_json(const pengine::ClusterStatus& status, const cli::ClusterInfo& info) {
  static constexpr const char* kNodeKinds[] = {"member", "remote", "guest"};
  Json nodes = Json::array();
  for (const pengine::NodeStatus& node : status.nodes) {
    // Until there is a DC, nobody writes to the status section that a member has joined.
    const cli::ClusterInfo::Node* known = info.find(node.name);
    const bool joining = info.dc.empty() && !node.online && known != nullptr && known->member;
    nodes.push_back({{"name", node.name},
                     {"kind", kNodeKinds[static_cast<std::size_t>(node.kind)]},
                     {"state", joining ? "pending" : node_state_word(node)},
                     {"text", joining ? "pending" : node.state_text()},
                     {"online", node.online},
                     {"standby", (node.standby && !node.pending) || node.standby_on_fail},
                     {"maintenance", node.maintenance},
                     {"health", node.health_text.empty() ? "green" : lower_case(node.health_text)},
                     {"dc", node.name == info.dc},
                     {"resources", node.resources_running}});
  }
  return nodes;
}

// What a guest has in addition to other nodes, by its name. `status` is that of the whole CIB.
std::map<std::string, Json> guests_json(const Sight& sight, const pengine::ClusterStatus& status) {
  std::map<std::string, Json> guests;
  std::optional<pengine::FencingPaths> fencing;
  for (const pengine::NodeStatus& node : status.nodes) {
    if (node.kind != pengine::NodeStatus::Kind::kGuest) continue;
    if (!fencing) fencing.emplace(sight.whole(), status.now);
    const pengine::ResourceStatus* bundle = pengine::bundle_of_node(status, node.name);
    Json& guest =
        guests[node.name] = {{"replica", bundle != nullptr},
                             {"has_device", !pengine::guest_fencing_refusal(status, *fencing, node.name)}};
    const std::string& container = bundle != nullptr ? bundle->id : node.container;
    if (sight.hides(container)) continue;
    guest["container"] = container;
    if (!node.host.empty()) guest["host"] = node.host;
  }
  return guests;
}

Json failures_json(const cib::Document& document, const pengine::ClusterStatus& status, Mask& mask) {
  Json failures = Json::array();
  for (const cli::OperationView& op : cli::read_failures(document, status.failures)) {
    const std::string id = cib::configured_id(op.resource);
    failures.push_back(
        {{"resource", id},
         {"node", op.node},
         {"operation", op.name()},
         {"interval_ms", op.interval_ms},
         {"exit_code", op.rc},
         {"result", ocf_text(op.rc)},
         {"status", op.status},
         {"reason", mask.text(op.exit_reason)},
         {"time", op.last_change},
         {"fail_count", pengine::score_text(crm::fail_count(document, op.resource, op.node))}});
  }
  return failures;
}

const char* fence_state_word(const cli::FenceEvent& event) {
  if (event.succeeded) return "succeeded";
  if (event.called_off) return "cancelled";
  return event.completed == 0 ? "pending" : "failed";
}

Json fencing_json(std::vector<cli::FenceEvent> events, Mask& mask) {
  std::ranges::stable_sort(events, std::greater(),
                           [](const cli::FenceEvent& e) { return std::pair(e.completed == 0, e.completed); });
  events.resize(std::min(events.size(), kMostFenceEvents));
  Json list = Json::array();
  for (const cli::FenceEvent& event : events)
    list.push_back({{"target", event.target},
                    {"action", event.action},
                    {"state", fence_state_word(event)},
                    {"device", event.device},
                    {"executed_by", event.executed_by},
                    {"origin", event.origin},
                    {"remark", mask.text(cli::event_remark(event))},
                    {"cause", fence_cause_name(event.cause.kind)},
                    {"why", fence_cause_text(event.cause)},
                    {"time", event.completed},
                    {"wait", cli::wait_name(event.wait)},
                    {"time_left_ms", event.time_left.count()}});
  return list;
}

Json links_json(const cli::ClusterInfo& info) {
  Json links = Json::array();
  for (const cli::ClusterInfo::Link& link : info.links) {
    const cli::ClusterInfo::Node* peer = info.find(link.peer);
    links.push_back({{"peer", peer == nullptr ? std::to_string(link.peer) : peer->name},
                     {"link", link.link},
                     {"local", link.local},
                     {"remote", link.remote},
                     {"up", link.up},
                     {"used", link.used},
                     {"latency_us", link.latency_us},
                     {"loss", link.loss}});
  }
  return links;
}

Json directors_json(const crm::DirectorSurvey& survey, Mask& mask) {
  const SystemWithoutDns system;
  Json list = Json::array();
  for (const crm::DirectorResource& resource : survey.directors) {
    Json director = survey.status(resource, system);
    director["note"] = mask.text(director["note"].get<std::string>());
    for (Json& service : director["services"])
      for (Json& server : service["servers"])
        if (server["reason"].is_string()) server["reason"] = mask.text(server["reason"].get<std::string>());
    list.push_back(std::move(director));
  }
  return list;
}

Json replication_json(const pengine::ReplicatedDatabases& databases, Mask& mask) {
  Json list = Json::array();
  for (const pengine::ReplicatedDatabase& database : databases) {
    pugi::xml_document tree;
    cli::add_replication(tree, database);
    Json json = Json::parse(cli::json_text(tree.first_child()));
    json.emplace("copies", Json::array());
    for (Json& copy : json["copies"]) copy["reason"] = mask.text(copy["reason"].get<std::string>());
    list.push_back(std::move(json));
  }
  return list;
}

// The daemon tells these only to a user who may read the whole CIB.
Json server_replication_json(const pengine::Memory& memory, Mask& mask) {
  Json list = Json::array();
  for (const auto& database : cli::server_copies(memory)) {
    pugi::xml_document tree;
    cli::add_server_replication(tree, database);
    list.push_back(Json::parse(cli::json_text(tree.first_child())));
    for (Json& copy : list.back()["copies"]) copy["reason"] = mask.text(copy["reason"].get<std::string>());
  }
  return list;
}

std::vector<crm::DirectorResource> all_directors(const cib::Document& document) {
  return crm::director_resources(crm::Configuration(document.root()), {})
      .value_or(std::vector<crm::DirectorResource>{});
}

void add_unknown_states(const Sight& sight, Json& overview) {
  for (const std::string& id : sight.unknown())
    overview["resources"].push_back(
        {{"id", id}, {"kind", "primitive"}, {"state", "unknown"}, {"on", Json::array()}});
  if (sight.sees_states()) return;
  pengine::ClusterStatus members;
  for (const auto& node : sight.info().nodes)
    members.nodes.push_back({.name = node.name, .online = node.member});
  for (Json& node : overview["nodes"] = nodes_json(members, sight.info()))
    node["state"] = node["text"] = "unknown";
}

// Null if there is no roll, or if the user cannot read its record.
Json roll_json(const Sight& sight, WallTime now, Mask& mask) {
  const auto record = cib::roll::read(sight.readable());
  const auto progress = cli::roll_progress(sight.readable(), now);
  if (!record || !progress) return nullptr;
  const auto report = cib::roll::read_report(sight.readable(), record->node());
  const bool goes_on = record->halted.empty(),
             waits = goes_on && report && report->id == record->id && report->phase == record->phase;
  return {{"nodes", record->nodes},
          {"node", record->node()},
          {"phase", cib::roll::name_of(record->phase)},
          {"activity", cli::phase_text(*record)},
          {"since", record->since},
          {"waits_for", waits ? mask.text(sight.told(report->waits_for)) : ""},
          {"halted", mask.text(sight.told(record->halted))},
          {"overdue", goes_on && progress->needs_person}};
}

// The others are either shown in another place, or added to the warnings from their source.
bool is_warned_of(const cli::Finding& finding) {
  using enum cli::Finding::Kind;
  return finding.area == "resource" || finding.kind == kUnfenceable || finding.kind == kUnclean ||
         finding.kind == kDroppedChange || finding.kind == kSetAside;
}

Json warnings_json(const OverviewInput& input, const cli::Findings& findings,
                   const pengine::ClusterStatus& status, Mask& mask) {
  const Sight& sight = input.sight;
  const cli::ClusterInfo& info = sight.info();
  Json warnings = Json::array();
  if (!sight.sees_states())
    warnings.push_back("Your ACLs hide the status section, so the states of nodes and resources are unknown");
  else if (info.partial_view)
    warnings.push_back("Your ACLs hide part of the cluster, so this page is incomplete");
  constexpr std::size_t kMostShown = 5;
  std::size_t wrong = 0;
  for (const cli::Finding& finding : findings)
    if (finding.grade == cli::Finding::Grade::kWrong && is_warned_of(finding) && ++wrong <= kMostShown)
      warnings.push_back(mask.text(finding.sentence()));
  if (wrong > kMostShown)
    warnings.push_back(fmt::format("crm cluster health lists {} more", wrong - kMostShown));
  if (!info.synced)
    warnings.push_back(fmt::format("Node {} has not synchronized its CIB yet", info.local_node));
  if (info.shutting_down) warnings.push_back(fmt::format("Node {} is shutting down", info.local_node));
  if (!info.device_problem.empty())
    warnings.push_back("The quorum device gives no vote: " + info.device_problem);
  if (status.properties.fencing && !status.properties.can_fence && sight.sees_states())
    warnings.push_back(
        "Fencing is enabled but no fencing device is configured, so resources are not started");
  for (const cli::Finding& holdup : cli::holdup_findings(sight.readable()))
    warnings.push_back(mask.text(holdup.text + ". " + holdup.remedy));
  for (const cli::FenceEvent& event : input.fencing) {
    if (event.pending()) warnings.push_back(fmt::format("The {}", cli::pending_text(event)));
    if (event.miswired.empty()) continue;
    const cli::Finding miswiring = cli::miswiring_finding(event);
    warnings.push_back(miswiring.text + ": " + miswiring.remedy);
  }
  for (const auto& warning : info.warnings) warnings.push_back(mask.text(warning.text));
  return warnings;
}

}  // namespace

Result<OverviewInput> read_overview_input(cli::Session& cluster, Sight sight) {
  OverviewInput input{std::move(sight)};
  if (input.sight.sees_states()) {
    auto fencing = cluster.fence_history();
    if (!fencing && fencing.error().code != Errc::kDenied) return fail(fencing.error());
    if (fencing) input.fencing = std::move(*fencing);
    input.outages = cli::forecast_fencing(cluster).transform(cli::outage_findings).value_or(cli::Findings());
  }
  if (!input.sight.restricted()) {
    input.dropped = cluster.dropped_changes({}).value_or(std::vector<cli::DroppedChange>());
    input.notices = cli::read_notices(cluster).value_or(std::vector<cib::Notice>());
    input.of_hosts = cli::read_shared_findings(cluster, input.sight.info());
  }
  return input;
}

Json overview(const cli::Context& context, cli::Session* cluster, const OverviewInput& input) {
  const WallTime now = context.now();
  const Sight& sight = input.sight;
  pengine::ClusterStatus status = pengine::cluster_status(sight.whole(), local_time(now));
  cli::Findings findings = cli::check_health({.info = sight.unrestricted_info(),
                                              .document = &sight.whole(),
                                              .status = &status,
                                              .fencing = input.fencing,
                                              .dropped = input.dropped,
                                              .notices = input.notices,
                                              .outages = input.outages,
                                              .now = now,
                                              .of_host = false});
  cli::join_shared_findings(findings, input.of_hosts, sight.info().local_node);
  findings = sight.shown(std::move(findings));
  const auto guests = guests_json(sight, status);
  status = sight.shown(std::move(status));
  std::erase_if(findings, [](const cli::Finding& each) { return each.grade == cli::Finding::Grade::kGood; });
  Mask mask;
  const cib::Document masked = mask.masked(sight.readable());
  if (sight.restricted()) (void)mask.masked(sight.whole());
  Json json{{"cluster", sight.info().cluster_name},
            {"version", cib::to_string(sight.readable().version())},
            {"time", epoch_seconds(now)}};
  json["partial_view"] = sight.info().partial_view;
  json["view"] = view_json(sight.info(), sight.readable());
  json["properties"] = properties_json(status.properties);
  if (std::ranges::count(findings, cli::Finding::Kind::kUnfenceable, &cli::Finding::kind) > 0)
    json["properties"]["can_fence"] = false;
  json["nodes"] = nodes_json(status, sight.info());
  for (Json& node : json["nodes"])
    if (const auto guest = guests.find(node["name"].get<std::string>()); guest != guests.end())
      node.update(guest->second);
  json["resources"] = resource_rows(status, masked, cib::restarts::read(sight.readable()), findings);
  add_unknown_states(sight, json);
  json["replication"] = replication_json(visible_databases(sight, local_time(now)), mask);
  json["server_replication"] = server_replication_json(sight.info().memory, mask);
  json["failures"] = failures_json(sight.readable(), status, mask);
  json["fencing"] = fencing_json(input.fencing, mask);
  json["links"] = cli::check_ring_is_current(sight.info()) ? links_json(sight.info()) : Json::array();
  json["lvs"] = directors_json(
      crm::survey_directors(context, cluster, all_directors(sight.readable()), status, kDirectorTimeout),
      mask);
  json["roll"] = roll_json(sight, now, mask);
  json["warnings"] = warnings_json(input, findings, status, mask);
  json["findings"] = console_findings(std::move(findings), mask);
  return json;
}

cli::Findings health(const cli::Context& context, cli::Session& cluster, const Sight& sight,
                     std::size_t most_work) {
  return sight.shown(cli::gather_health(context, cluster, sight.unrestricted_info(), sight.whole(),
                                        {.host = false, .most_work = most_work}));
}

pengine::ReplicatedDatabases visible_databases(const Sight& sight, LocalTime now) {
  auto databases = pengine::replicated_databases(sight.whole(), now, cli::present_of(sight.info()));
  std::erase_if(databases, [&](const pengine::ReplicatedDatabase& database) {
    if (!sight.restricted()) return false;
    const auto whole = cib::replication::read(sight.whole(), database.id);
    const auto readable = cib::replication::read(sight.readable(), database.id);
    return sight.hides(database.id) || !readable.has_same_reports(whole);
  });
  return databases;
}

Json load_balancers(const cli::Context& context, cli::Session* cluster, const Sight& sight) {
  const auto directors = all_directors(sight.readable());
  if (directors.empty()) return {{"directors", Json::array()}};
  Mask mask(sight.whole());
  const auto status = sight.shown(pengine::cluster_status(sight.whole(), local_time(context.now())));
  return {
      {"directors",
       directors_json(crm::survey_directors(context, cluster, directors, status, kDirectorTimeout), mask)}};
}

}  // namespace systole::web
