// The scheduler's pipeline: each stage reads the results of the earlier ones (docs/design/scheduler.md).
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/gather_reasons.h"
#include "pengine/workings.h"

namespace systole::pengine {

engine::Workings::Workings(const cib::Document& document, const Options& options, Plan& plan)
    : cluster(read_cluster(document, planning_time(document, options))) {
  VerifiedPlan made =
      make_verified_plan(cluster, {.scores = options.scores, .reasons = options.reasons}, options);
  placement = std::move(made.placement);
  transition = std::move(made.transition);
  plan = std::move(made.plan);
  if (options.reasons) plan.reasons = std::make_shared<Reasons>(gather_reasons(stages(), made.sources));
}

Plan schedule(const cib::Document& document, const Options& options) {
  Plan plan;
  const engine::Workings workings(document, options, plan);
  return plan;
}

PlanWithStatus schedule_with_status(const cib::Document& document, const Options& options) {
  Plan plan;
  const auto workings = std::make_shared<const engine::Workings>(document, options, plan);
  return {cluster_status(workings->cluster, Pending::kShown), std::move(plan), workings};
}

}  // namespace systole::pengine
