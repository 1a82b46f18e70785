// The scheduler's pipeline: each stage reads the results of the earlier ones (docs/design/scheduler.md).
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/gather_reasons.h"
#include "pengine/workings.h"

namespace systole::pengine {
namespace {

Plan plan_from(const engine::Workings& workings, const Options& options) {
  std::vector<engine::Source> sources;
  Plan plan = make_plan(workings.stages(), options, options.reasons ? &sources : nullptr);
  if (options.reasons) plan.reasons = std::make_shared<Reasons>(gather_reasons(workings.stages(), sources));
  return plan;
}

}  // namespace

engine::Workings::Workings(const cib::Document& document, const Options& options)
    : cluster(read_cluster(document, planning_time(document, options))),
      placement(place(cluster, {.scores = options.scores, .reasons = options.reasons})),
      transition(plan_transition(cluster, placement)) {}

Plan schedule(const cib::Document& document, const Options& options) {
  return plan_from(engine::Workings(document, options), options);
}

PlanWithStatus schedule_with_status(const cib::Document& document, const Options& options) {
  const auto workings = std::make_shared<const engine::Workings>(document, options);
  return {cluster_status(workings->cluster, Pending::kShown), plan_from(*workings, options), workings};
}

}  // namespace systole::pengine
