#include "pengine/analysis/replication_status.h"

#include <algorithm>
#include <array>
#include <map>

#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "pengine/config/operations.h"
#include "pengine/observed/attribution.h"

namespace systole::pengine {
namespace {

namespace replication = cib::replication;

std::vector<std::string> replicated_ids(const cib::Document& document) {
  const pugi::xml_node resources = document.section("resources");
  std::vector<std::string> ids;
  const auto may_be_one = [](pugi::xml_node element) {
    const std::string_view type = element.attribute("type").value();
    return !type.empty() && std::string_view(replication::kAgent).ends_with(type);
  };
  if (!resources.find_node(may_be_one)) return ids;
  for (const pugi::xml_node primitive : cib::primitives_in(resources))
    if (cib::agent_name(document, primitive) == replication::kAgent)
      ids.emplace_back(primitive.attribute("id").value());
  return ids;
}

// The record in a data directory counts only for the same database.
bool is_newer(const replication::Report& report, const std::optional<replication::Record>& known) {
  return report.record && report.record->system == report.system &&
         (!known || (known->system == report.system && known->version < report.record->version));
}

// A report says what the agent last saw. The pulse says whether that still holds.
void correct_by_pulse(DatabaseCopy& copy, replication::Report& report, const replication::Pulse& pulse) {
  using enum replication::Obstacle;
  if (pulse.incarnation < report.life.incarnation) return;
  copy.outdated = pulse.outdated && report.state != replication::State::kStopped;
  copy.flushes = pulse.flushes && report.obstacle == kNone;
  if (pulse.given_up == report.life) report.promotable = false;
  if (!copy.outdated && !is_sick(pulse.disk)) return;
  report.obstacle = !is_sick(pulse.disk)                      ? kOutdated
                    : pulse.disk == replication::Disk::kHangs ? kDiskHangs
                                                              : kDiskFails;
  report.detail = pulse.detail;
  report.promotable = false;
  if (!copy.outdated) return;
  report.replicas.clear();
  report.impostors.clear();
  report.checks = {};
}

void take_lags(const replication::Report& primary, std::map<std::string, DatabaseCopy>& copies) {
  for (const auto& [name, replica] : primary.replicas) {
    copies[name].lag = replica.lag;
    if (!replica.connected) continue;
    const auto unreplayed = primary.unreplayed.find(name);
    copies[name].replay_lag = unreplayed == primary.unreplayed.end() ? 0 : unreplayed->second;
  }
}

std::string outermost_id(const cib::Document& document, const std::string& id) {
  pugi::xml_node top = cib::find_resource(document, id);
  while (cib::is_resource(top.parent())) top = top.parent();
  return top.attribute("id").value();
}

ReplicatedDatabase read_database(const cib::Document& document, const Service& service,
                                 const std::set<std::string>& online) {
  replication::Replication read = replication::read(document, service.id);
  std::erase_if(read.reports, [&](const auto& each) { return !online.contains(each.first); });
  ReplicatedDatabase database{service.id, read.record};
  if (!service.promoted.empty()) database.primary = service.promoted.front();
  database.clone = outermost_id(document, service.id);

  std::map<std::string, DatabaseCopy> copies;
  for (const std::string& node : service.nodes) copies[node].runs = true;
  for (const auto& [node, report] : read.reports) {
    if (report.directory.empty()) continue;  // A probe has found no installation there.
    const auto pulse = read.pulses.find(node);
    copies[node].take(report, pulse == read.pulses.end() ? std::nullopt : std::optional(pulse->second));
    if (is_newer(report, database.record)) database.record = report.record;
    if (const auto& taken = copies[node].report; taken && node == database.primary) take_lags(*taken, copies);
  }
  if (database.record)
    for (const auto& [node, life] : database.record->holders) copies[node].holder = true;
  for (auto& [node, copy] : copies) {
    copy.node = node;
    copy.chosen = cib::is_true(
        cib::transient_value(cib::node_state(document, node), replication::choice_attribute(service.id)));
    if (copy.obstacle() == replication::Obstacle::kOtherDatabase) copy.lag = copy.replay_lag = std::nullopt;
    copy.online = copy.runs || online.contains(node);
    database.copies.push_back(std::move(copy));
  }
  return database;
}

// A node that hangs cannot withdraw its report, but the primary notices.
bool is_unresponsive(const ReplicatedDatabase& database, const std::string& node) {
  const DatabaseCopy* primary = database.find(database.primary);
  return primary != nullptr && primary->report &&
         (primary->report->dismissed.contains(node) ||
          (database.writes_wait() && primary->report->nodes.contains(node)));
}

std::vector<Service> services_without(const cib::Document& document, const std::string& node, LocalTime now,
                                      const Present& present) {
  Situation situation{document.clone()};
  fail_node(situation, node, present);
  settle(situation, now, present);
  return services_of(situation.document, now);
}

// The outermost resources that are colocated with `top`, directly or through each other.
std::vector<engine::ResourceId> dependents_of(const engine::Configuration& config, engine::ResourceId top) {
  std::vector<engine::ResourceId> found = {top};
  for (std::size_t next = 0; next < found.size(); ++next)
    for (const engine::Colocation& each : config.colocations)
      if (each.score > 0 && config[each.primary].top == found[next] &&
          each.primary_role != engine::Role::kUnpromoted &&
          std::ranges::count(found, config[each.dependent].top) == 0)
        found.push_back(config[each.dependent].top);
  return found;
}

void examine_takeover(const cib::Document& document, LocalTime now, const std::vector<Service>& after,
                      ReplicatedDatabase& database) {
  const engine::Configuration config = engine::read_configuration(document, now);
  const engine::ResourceId id = engine::configured_owner(config, database.id);
  if (!id) return;
  database.fences_failed_stop =
      engine::on_fail(config, {id, config.find_node(database.primary), "stop"}) == engine::OnFail::kFence;
  const auto dependents = dependents_of(config, config[id].top);
  database.strands_dependent = std::ranges::any_of(services_of(document, now), [&](const Service& service) {
    const auto then = std::ranges::find(after, service.id, &Service::id);
    if (service.nodes.empty() || then == after.end() || !then->nodes.empty()) return false;
    const engine::ResourceId stopped = engine::configured_owner(config, service.id);
    return stopped && std::ranges::count(dependents, config[stopped].top) > 0;
  });
}

}  // namespace

void DatabaseCopy::take(replication::Report told, const std::optional<replication::Pulse>& pulse) {
  if (pulse) correct_by_pulse(*this, told, *pulse);
  report = std::move(told);
}

const replication::Checks& DatabaseCopy::checks() const {
  static const replication::Checks kNone;
  return report ? report->checks : kNone;
}

bool DatabaseCopy::writes_wait() const {
  return obstacle() == replication::Obstacle::kWritesWait || obstacle() == replication::Obstacle::kNoReplica;
}

bool DatabaseCopy::takes_writes() const {
  return is(replication::State::kPrimary) && !writes_wait() && (!is_sick() || flushes) &&
         obstacle() != replication::Obstacle::kNoAnswer;
}

bool DatabaseCopy::is_sick() const {
  return obstacle() == replication::Obstacle::kDiskHangs || obstacle() == replication::Obstacle::kDiskFails;
}

bool DatabaseCopy::has_progress() const {
  using enum replication::State;
  return is(kRecovering) || is(kRewinding) || is(kCopying) || is(kPromoting);
}

const char* DatabaseCopy::state_name() const {
  if (report && !outdated) return replication::name_of(report->state);
  return online ? "unknown" : "offline";
}

const char* failover_name(Failover failover) {
  static constexpr std::array kNames{"unknown", "possible", "no-primary", "no-replica", "prevented"};
  return kNames.at(static_cast<std::size_t>(failover));
}

const DatabaseCopy* ReplicatedDatabase::find(std::string_view node) const {
  const auto found = std::ranges::find(copies, node, &DatabaseCopy::node);
  return found == copies.end() ? nullptr : &*found;
}

std::optional<replication::Mode> ReplicatedDatabase::mode() const {
  std::optional<replication::Mode> found;
  for (const DatabaseCopy& copy : copies)
    if (copy.report && !copy.is(replication::State::kStopped) && (!found || copy.node == primary))
      found = copy.report->mode;
  return found;
}

bool ReplicatedDatabase::writes_wait() const {
  const DatabaseCopy* copy = find(primary);
  return copy != nullptr && copy->writes_wait();
}

bool ReplicatedDatabase::takes_writes() const {
  const DatabaseCopy* copy = find(primary);
  return copy != nullptr && copy->takes_writes();
}

std::optional<bool> ReplicatedDatabase::is_in_sync(const DatabaseCopy& copy) const {
  using enum replication::Obstacle;
  if (!copy.holder || copy.obstacle() == kStale || copy.obstacle() == kOtherDatabase ||
      (copy.report && copy.report->gone_back))
    return false;
  if (!primary.empty() || copy.promotable()) return true;
  // After a cold start, the last record may be on a node that has not reported.
  const bool lacks_one = std::ranges::any_of(copies, [&](const DatabaseCopy& other) {
    return other.holder && other.node != copy.node && !other.report;
  });
  return lacks_one || copy.obstacle() == kUnheard ? std::nullopt : std::optional(true);
}

ReplicatedDatabases replicated_databases(const cib::Document& document, LocalTime now) {
  const std::vector<std::string> ids = replicated_ids(document);
  if (ids.empty()) return {};
  const std::set<std::string> online = living_nodes(document);
  ReplicatedDatabases databases;
  for (const Service& service : services_of(document, now))
    if (std::ranges::count(ids, service.id) > 0)
      databases.push_back(read_database(document, service, online));
  return databases;
}

ReplicatedDatabases replicated_databases(const cib::Document& document, LocalTime now,
                                         const Present& present) {
  ReplicatedDatabases databases = replicated_databases(document, now);
  std::map<std::string, std::vector<Service>> without;  // By the node that has died.
  for (ReplicatedDatabase& database : databases) {
    const auto is_ready = [&](const DatabaseCopy& copy) {
      return copy.node != database.primary && copy.holder && copy.promotable() &&
             !is_unresponsive(database, copy.node);
    };
    if (database.primary.empty() || std::ranges::none_of(database.copies, is_ready)) {
      database.failover = database.primary.empty() ? Failover::kNoPrimary : Failover::kNoReplica;
      continue;
    }
    const auto [after, is_new] = without.try_emplace(database.primary);
    if (is_new) after->second = services_without(document, database.primary, now, present);
    const auto service = std::ranges::find(after->second, database.id, &Service::id);
    for (const DatabaseCopy& copy : database.copies)
      if (is_ready(copy) && service != after->second.end() && service->promoted == std::vector{copy.node})
        database.successor = copy.node;
    database.failover = database.successor.empty() ? Failover::kPrevented : Failover::kPossible;
    if (!database.successor.empty()) examine_takeover(document, now, after->second, database);
  }
  return databases;
}

}  // namespace systole::pengine
