#include "admin/operations/disruption/rolling_plan.h"

#include <fmt/ranges.h>

#include "admin/findings/database/upkeep.h"
#include "admin/operations/disruption/side_effects.h"
#include "admin/operations/operations.h"
#include "admin/operations/restart.h"
#include "base/shell_quoted.h"
#include "cib/reading/resources.h"
#include "report/format/output.h"
#include "report/status/replication_words.h"

namespace systole::crm {
namespace {

Result<void> check_servers(const pengine::ReplicatedDatabase& database) {
  if (database.primary.empty()) return fail(Errc::kInvalidConfig, "{} has no primary", database.id);
  if (const std::string fault = server_fault(database); !fault.empty())
    return fail(Errc::kInvalidConfig, "{}", fault);
  if (std::ranges::count_if(database.copies, &pengine::DatabaseCopy::runs) < 2)
    return fail(Errc::kInvalidConfig, "no replica of {} could take over, because none runs", database.id);
  for (const pengine::DatabaseCopy& copy : database.copies) {
    if (!copy.runs) continue;
    if (copy.report && copy.report->level == 0)
      return fail(Errc::kInvalidConfig, "the agent on {} is too old to check the settings of {}", copy.node,
                  database.id);
    if (const std::string why = unreadiness(database, copy.node); !why.empty())
      return fail(Errc::kInvalidConfig,
                  "the primary of {} must take writes, and every replica must be able to take over, but {}",
                  database.id, why);
  }
  return {};
}

// Lets the cluster come to rest, and returns the node that is promoted then.
std::string primary_at_rest(pengine::Situation& situation, const RollingPlan& plan, LocalTime now,
                            const pengine::Present& present) {
  pengine::settle(situation, now, present);
  const auto database = database_to_roll(situation.document, plan.database, now);
  return database ? database->primary : "";
}

Result<void> predict_switchover(const cib::Document& live, LocalTime now, const pengine::Present& present,
                                RollingPlan& plan) {
  pengine::Situation situation{live.clone()};
  if (auto asked = put_requests(situation.document, {{plan.clone}, plan.primary}, now); !asked) return asked;
  const cli::Findings harms = cli::side_effects(live, situation.document, now, present).outages;
  for (const pengine::Decision& step : pengine::schedule(situation.document, {.now = now}).decisions)
    if (cib::without_instance(step.resource) == plan.database && step.next_role == "Promoted" &&
        !step.blocked)
      plan.successor = step.to.empty() ? step.from : step.to;
  if (std::ranges::count(plan.replicas, plan.successor) == 0)
    return fail(Errc::kInvalidConfig,
                "no replica of {} could take over, because the cluster would promote none or would have to "
                "stop something; see: crm explain {}",
                plan.database, shell_quoted(plan.database));
  if (!harms.empty())
    return fail(Errc::kInvalidConfig, "{} cannot switch over to {}: {}", plan.database, plan.successor,
                harms.front().text);
  plan.returns = primary_at_rest(situation, plan, now, present) == plan.primary;
  return {};
}

}  // namespace

std::string RollingPlan::text() const {
  Words steps;
  for (const std::string& node : replicas)
    steps.push_back(fmt::format("Restart the replica on {}, and wait until it is in sync.", node));
  steps.push_back(
      fmt::format("Switch over from {0} to {1}, and restart {0} as a replica.", primary, successor));
  if (returns)
    steps.push_back(
        fmt::format("Let the cluster switch back, because its configuration prefers {}.", primary));
  steps.emplace_back("Restart once more each replica that still has a pending restart.");
  std::string lines = fmt::format("The rolling restart of {} has these steps:\n", clone);
  for (std::size_t i = 0; i < steps.size(); ++i) lines += fmt::format("  {}. {}\n", i + 1, steps[i]);
  lines +=
      "The switchover ends all sessions on the primary. Unlogged tables are emptied on the new primary.\n";
  if (writes_wait) lines += "Writes wait while the only replica restarts, because of replication=strict.\n";
  return cli::printable_lines(lines);
}

Result<pengine::ReplicatedDatabase> database_to_roll(const cib::Document& live, const std::string& resource,
                                                     LocalTime now) {
  pengine::ReplicatedDatabases found = pengine::replicated_databases(live, now);
  std::erase_if(found, [&](const auto& each) { return each.id != resource && each.clone != resource; });
  if (found.size() == 1) return std::move(found.front());
  return fail(Errc::kUnsupported, "a rolling restart needs a promotable clone with one {}, and {} is not one",
              cib::replication::kAgent, resource);
}

Result<RollingPlan> plan_rolling_restart(const cib::Document& live, const std::string& resource,
                                         LocalTime now, const pengine::Present& present) {
  const Configuration configuration(live.root());
  if (!configuration.find_resource(resource))
    return fail(Errc::kNotFound, "{}", configuration.missing("resource", resource));
  const auto database = database_to_roll(live, resource, now);
  if (!database) return fail(database.error());
  if (const auto why = why_left_alone(pengine::cluster_status(live, now), database->clone))
    return fail(Errc::kInvalidConfig, "resource {} {}", database->clone, *why);
  RollingPlan plan{.database = database->id, .clone = database->clone, .primary = database->primary};
  for (const pengine::DatabaseCopy& copy : database->copies)
    if (copy.runs && copy.node != plan.primary) plan.replicas.push_back(copy.node);
  plan.writes_wait = database->mode() == cib::replication::Mode::kStrict && plan.replicas.size() == 1;
  return check_restart(live)
      .and_then([&] { return check_servers(*database); })
      .and_then([&] { return predict_switchover(live, now, present, plan); })
      .transform([&] { return plan; });
}

std::string server_fault(const pengine::ReplicatedDatabase& database) {
  for (const pengine::DatabaseCopy& copy : database.copies)
    for (const cli::ServerFaults& faults : {cli::promotion_faults(copy), cli::start_faults(database, copy)})
      if (copy.runs && !faults.empty())
        return cli::printable(fmt::format("{} on {} {}. Remedy: {}", database.id, copy.node,
                                          faults.front().text, faults.front().remedy));
  return "";
}

std::string unreadiness(const pengine::ReplicatedDatabase& database, const std::string& node) {
  const pengine::DatabaseCopy* copy = database.find(node);
  if (copy == nullptr || !copy->runs)
    return cli::printable(fmt::format("{} does not run on {}", database.id, node));
  const bool works = node == database.primary ? copy->takes_writes()
                                              : copy->is(cib::replication::State::kStreaming) &&
                                                    copy->holder && copy->promotable();
  if (works)
    return copy->checks().done ? ""
                               : cli::printable("the agent has not checked the server on " + node + " yet");
  const std::string obstacle = cli::obstacle_text(*copy);
  return cli::printable(fmt::format("{} {}", node, obstacle.empty() ? cli::activity_text(*copy) : obstacle));
}

}  // namespace systole::crm
