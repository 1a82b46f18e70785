#include "admin/operations/disruption/rolling_restart.h"

#include <fmt/ranges.h>

#include "admin/findings/weak_spots.h"
#include "admin/operations/operations.h"
#include "admin/operations/restart.h"
#include "admin/state/failures.h"
#include "admin/state/running.h"
#include "base/shell_quoted.h"
#include "cib/reading/resources.h"
#include "pengine/scheduler.h"
#include "report/format/output.h"
#include "report/status/cluster_view_parts.h"

namespace systole::crm {
namespace {

class RollingRestart {
 public:
  RollingRestart(cli::Session& session, const RollingPlan& plan, const RollingPorts& ports)
      : session_(session), plan_(plan), ports_(ports), nodes_(plan.replicas) {
    nodes_.push_back(plan.primary);
  }

  Result<void> run() {
    if (auto ready = await_all(); !ready) return ready;
    for (const std::string& node : plan_.replicas)
      if (auto restarted = restart_replica(node); !restarted) return restarted;
    if (auto switched = switch_over(); !switched) return switched;
    // A limit such as max_connections can fall on a replica only after it has fallen on the primary.
    for (const std::string& node : nodes_)
      if (node != database_.primary && !pending_on(node).empty())
        if (auto restarted = restart_replica(node); !restarted) return restarted;
    for (const std::string& node : nodes_)
      if (const auto pending = pending_on(node); !pending.empty())
        return fail(Errc::kConflict, "{} on {} still needs a restart for {}; see PostgreSQL's log there",
                    plan_.database, node, cli::printable(fmt::to_string(fmt::join(pending, ", "))));
    ports_.tell(fmt::format("Every server of {} has been restarted, and the primary is on {}", plan_.database,
                            database_.primary));
    return {};
  }

 private:
  using Obstacle = std::function<std::string()>;  // What is still awaited; empty if nothing is.
  static constexpr Milliseconds kPause{250};
  static constexpr Seconds kLongestStep{1800}, kLongestTrouble{20}, kRemindEvery{15};

  // -- Steps

  Result<void> restart_replica(const std::string& node) {
    if (node == database_.primary)
      return fail(Errc::kConflict, "the primary has moved to {} meanwhile", node);
    ports_.tell(fmt::format("Restarting the replica on {}", node));
    return restart(node).and_then([&] { return await_all(); }).transform([&] {
      ports_.tell(fmt::format("{} is in sync again", node));
    });
  }

  Result<void> switch_over() {
    if (database_.primary != plan_.primary)
      return fail(Errc::kConflict, "the primary has moved to {} meanwhile", database_.primary);
    ports_.tell(fmt::format("Switching over from {}", plan_.primary));
    return restart(plan_.primary)
        .and_then([&] { return await_all(); })
        .and_then([&]() -> Result<void> {
          if (database_.primary != plan_.primary || plan_.returns) return {};
          return fail(Errc::kConflict, "no replica has taken over, so {} was restarted as the primary",
                      plan_.primary);
        })
        .transform([&] {
          ports_.tell(fmt::format("{} is promoted, and every replica is in sync again", database_.primary));
        });
  }

  // The cluster gives the role of a primary to a replica first.
  Result<void> restart(const std::string& node) {
    auto watch = RestartWatch::ask(session_, {{plan_.clone}, node}, ports_.now());
    if (!watch) return fail(watch.error());
    using enum RestartWatch::Stage;
    RestartWatch::Stage stage = kAsked;
    return await([&] {
             stage = watch->look(document_, ports_.now());
             return stage == kAsked ? node + " has not been restarted yet" : "";
           })
        .and_then([&] { return stage == kLapsed ? fail(watch->failure()) : Result<void>(); });
  }

  // -- Waiting

  Result<void> await_all() {
    return await([&]() -> std::string {
      if (database_.primary.empty()) return "there is no primary";
      for (const std::string& node : nodes_)
        if (std::string why = unreadiness(database_, node); !why.empty()) return why;
      if (std::string fault = server_fault(database_); !fault.empty()) return fault;
      return has_work_ ? "the cluster has more to do for " + plan_.database : degraded_;
    });
  }

  Result<void> await(const Obstacle& obstacle) {
    Duration troubled{};
    for (Duration waited = kPause;; waited += kPause) {
      if (!ports_.pause(kPause)) return fail(Errc::kCancelled, "it was interrupted");
      Result<void> seen = look();
      if (!seen && seen.error().code != Errc::kUnavailable && seen.error().code != Errc::kTimeout)
        return seen;
      const std::string awaited = seen ? obstacle() : seen.error().message;
      if (awaited.empty()) return {};
      const std::string trouble = seen ? this->trouble() : awaited;
      troubled = trouble.empty() ? Duration() : troubled + kPause;
      if (troubled > kLongestTrouble) return fail(Errc::kConflict, "{}", trouble);
      if (waited > kLongestStep)
        return fail(Errc::kTimeout, "after {} minutes, {}", kLongestStep.count() / 60, awaited);
      if (waited % kRemindEvery == Duration()) ports_.tell("Still waiting: " + awaited);
    }
  }

  // What more time would not mend, although it may be seen for a moment between two steps of the cluster.
  std::string trouble() const {
    if (std::string fault = server_fault(database_); !fault.empty() || has_work_) return fault;
    const std::string explain = "; see: crm explain " + shell_quoted(plan_.database);
    if (database_.primary.empty()) return "the cluster promotes no node" + explain;
    for (const std::string& node : nodes_)
      if (!has_instance(node))
        return fmt::format("the cluster does not start {} on {}{}", plan_.database, node, explain);
    return degraded_;
  }

  // It fails if an operation of the database has failed since the first call.
  Result<void> look() {
    auto document = session_.document();
    if (!document) return fail(document.error());
    const LocalTime now = ports_.now();
    auto database = database_to_roll(*document, plan_.database, now);
    if (!database) return fail(database.error());
    database_ = std::move(*database);
    const auto planned = pengine::schedule_with_status(*document, {.now = now, .attributes = false});
    places_ = places_of(planned.before, plan_.database);
    has_work_ = std::ranges::any_of(planned.plan.decisions, [&](const pengine::Decision& step) {
      return !step.blocked && step.action != "Leave" &&
             cib::without_instance(step.resource) == plan_.database;
    });
    degraded_.clear();
    for (const cli::Finding& each : cli::agent_findings(*document, now))
      if (each.kind == cli::Finding::Kind::kDegraded && each.object == plan_.database) degraded_ = each.text;
    if (const auto why = why_left_alone(planned.before, plan_.clone))
      return fail(Errc::kConflict, "resource {} {}", plan_.clone, *why);
    const bool is_first = !std::exchange(has_looked_, true);
    for (const cli::OperationView& op : cli::read_failures(*document, planned.before.failures))
      if (cib::without_instance(op.resource) == plan_.database &&
          failures_.emplace(op.node, op.key, op.call).second && !is_first)
        return fail(Errc::kConflict, "{}", cli::printable(failure_sentence(op)));
    document_ = std::move(*document);
    return {};
  }

  // Even one that is starting or stopping.
  bool has_instance(const std::string& node) const {
    return std::ranges::count(places_, node, &Place::node) > 0;
  }

  std::set<std::string> pending_on(const std::string& node) const {
    const pengine::DatabaseCopy* copy = database_.find(node);
    return copy == nullptr ? std::set<std::string>() : copy->checks().pending_restart;
  }

  cli::Session& session_;
  const RollingPlan& plan_;
  const RollingPorts& ports_;
  Words nodes_;

  // From the last look().
  cib::Document document_ = cib::Document::empty();
  pengine::ReplicatedDatabase database_;
  std::vector<Place> places_;
  bool has_work_ = false;  // The scheduler has a step for the database.
  std::string degraded_;   // Where and why a monitor is degraded; empty if none is.

  bool has_looked_ = false;
  std::set<std::tuple<std::string, std::string, int>> failures_;  // The node, key and call of each so far.
};

}  // namespace

Result<void> restart_rolling(cli::Session& session, const RollingPlan& plan, const RollingPorts& ports) {
  return RollingRestart(session, plan, ports).run();
}

}  // namespace systole::crm
