#include "pengine/graph/verified_plan.h"

#include "base/mutation.h"
#include "pengine/verify/verifier.h"
#include "pengine/verify/witness.h"

namespace systole::pengine::engine {
namespace {

void draw_graph(const Cluster& cluster, const Options& options, VerifiedPlan& made) {
  made.sources.clear();
  made.plan = make_plan({cluster, made.placement, made.transition}, options, &made.sources);
}

// A migration is withheld with its stop, or it would become a stop and a start. What it relies on stays too.
void withhold(const Transition& transition, StepId id, std::vector<StepId>& withheld) {
  const Step& step = transition.steps[id];
  withheld.push_back(id);
  if (step.verb != Verb::kMigrateTo && step.verb != Verb::kMigrateFrom) return;
  const RoleSteps& own = transition.of[step.resource];
  withheld.insert(withheld.end(), own.stops.begin(), own.stops.end());
  withheld.push_back(own.migrate_from);
  withheld.push_back(own.start);
}

}  // namespace

VerifiedPlan make_verified_plan(const Cluster& cluster, PlacementOptions placing, const Options& options) {
  placing.pauses = options.pauses;
  return verify_course(cluster, plan_course(cluster, std::move(placing)), options);
}

VerifiedPlan verify_course(const Cluster& cluster, Course course, const Options& options) {
  std::vector<StepId> withheld;
  std::vector<Violation> violations;
  VerifiedPlan made{std::move(course), {}, {}};
  draw_graph(cluster, options, made);
  if (mutation("verifier-off")) return made;
  // A step that is withheld is in no later graph, so this ends.
  for (;;) {
    const std::vector<verifier::Offence> offences = verifier::check_safety(cluster, made.plan.graph);
    if (offences.empty()) break;
    for (const verifier::Offence& offence : offences)
      withhold(made.transition, made.sources[offence.action.index()].step, withheld);
    const Graph unsafe = std::move(made.plan.graph);
    made.transition = plan_transition(cluster, made.placement, withheld);
    draw_graph(cluster, options, made);
    for (Violation& violation : verifier::as_withheld(offences, unsafe, made.plan.graph))
      violations.push_back(std::move(violation));
  }
  made.plan.violations = violations;
  if (options.verify_constraints || verifier::witness != nullptr)
    for (verifier::Offence& offence : verifier::check_constraints(cluster, made.plan.graph))
      violations.push_back(std::move(offence.violation));
  if (verifier::witness != nullptr) std::ranges::for_each(violations, verifier::witness);
  if (options.verify_constraints) made.plan.violations = std::move(violations);
  return made;
}

}  // namespace systole::pengine::engine
