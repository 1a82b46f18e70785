// A plan that the verifier (pengine/verify) has passed.
#pragma once

#include <vector>

#include "pengine/graph/plan.h"

namespace systole::pengine::engine {

struct VerifiedPlan {
  Transition transition;
  Plan plan;
  std::vector<Source> sources;  // One for each action.
};

// Plans the transition and its graph. If the verifier finds an unsafe action, both are planned again with
// that step blocked, so that the summary, the notifications and the reasons agree with what is left.
VerifiedPlan make_verified_plan(const Cluster& cluster, const Placement& placement, const Options& options);

}  // namespace systole::pengine::engine
