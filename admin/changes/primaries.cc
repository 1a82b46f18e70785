#include "admin/changes/primaries.h"

#include <algorithm>
#include <set>

#include "cib/reading/resources.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/reasons.h"
#include "pengine/analysis/replication_status.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

bool is_primary_after(const pengine::Decision& decision, const pengine::ReplicatedDatabase& database) {
  return !decision.blocked && decision.action != "Stop" &&
         cib::without_instance(decision.resource) == database.id &&
         (decision.next_role.empty() ? decision.role : decision.next_role) == "Promoted";
}

}  // namespace

std::vector<std::string> awaiting_promotion_scores(const cib::Document& document, WallTime now) {
  const auto planned =
      pengine::schedule_with_status(document, {.now = local_time(now), .reasons = true, .attributes = false});
  std::set<std::string> starting, promoted;
  for (const pengine::InstancePlacement& placement : planned.plan.reasons->placements) {
    if (!placement.promotable || placement.promoted_max == 0) continue;
    if (placement.next_role == "Promoted") promoted.insert(placement.configured);
    const auto* top = cli::find_status(planned.before.resources, placement.ancestors.back());
    if (placement.from.empty() && !placement.to.empty() && (top == nullptr || !top->kept_unpromoted))
      starting.insert(placement.configured);
  }
  std::vector<std::string> ids;
  std::ranges::set_difference(starting, promoted, std::back_inserter(ids));
  return ids;
}

std::vector<std::string> switchover_remarks(const cib::Document& document,
                                            const std::vector<ForecastStep>& steps, WallTime now) {
  std::vector<std::string> remarks;
  for (const pengine::ReplicatedDatabase& database :
       pengine::replicated_databases(document, local_time(now))) {
    const std::string last =
        database.primary.empty() && database.record ? database.record->primary : database.primary;
    for (const ForecastStep& step : steps) {
      const pengine::Decision& decision = step.decision;
      const std::string& node = decision.to.empty() ? decision.from : decision.to;
      if (is_primary_after(decision, database) && !last.empty() && node != last)
        remarks.push_back(
            fmt::format("The primary of {} moves to {}. Unlogged tables are emptied on the new primary.",
                        database.id, node));
    }
  }
  return remarks;
}

std::vector<std::string> primary_doubts(const cib::Document& document, const std::vector<ForecastStep>& steps,
                                        WallTime now) {
  std::vector<std::string> doubts = switchover_remarks(document, steps, now);
  std::set<std::string> restarted;  // Primitives whose primary stops and starts, and whose agent is not ours.
  for (const auto& [decision, caused, unfenceable] : steps)
    if (caused && !decision.blocked && (decision.action == "Restart" || decision.action == "Recover") &&
        (decision.role == "Promoted" || decision.next_role == "Promoted"))
      restarted.emplace(cib::without_instance(decision.resource));
  for (const pengine::ReplicatedDatabase& database :
       pengine::replicated_databases(document, local_time(now))) {
    const auto starts_primary = [&](const ForecastStep& step) {
      const pengine::Decision& decision = step.decision;
      return is_primary_after(decision, database) &&
             (decision.action == "Restart" || decision.action == "Recover" || decision.role == "Stopped");
    };
    restarted.erase(database.id);
    if (std::ranges::any_of(steps, starts_primary))
      doubts.push_back(
          fmt::format("After its start, the agent of {} chooses the primary anew. After a clean stop that is "
                      "normally the last primary, but it may be another node that is in sync.",
                      database.id));
  }
  for (const std::string& id : restarted)
    doubts.push_back(
        fmt::format("This assumes that the agent of {} sets the same promotion scores after the restart. "
                    "Otherwise another node gets the primary, and what follows the primary moves there.",
                    id));
  return doubts;
}

}  // namespace systole::crm
