// A plan that the verifier (pengine/verify) has passed.
#pragma once

#include <vector>

#include "pengine/dependencies/course.h"
#include "pengine/graph/plan.h"

namespace systole::pengine::engine {

struct VerifiedPlan : Course {
  Plan plan;
  std::vector<Source> sources;  // One for each action.
};

// Plans the course and its graph. If the verifier finds an unsafe action, the transition and the graph are
// planned again with that step blocked, so that the summary, the notifications and the reasons agree with
// what is left.
VerifiedPlan make_verified_plan(const Cluster& cluster, PlacementOptions placing, const Options& options);
// The same for a course that is given.
VerifiedPlan verify_course(const Cluster& cluster, Course course, const Options& options);

}  // namespace systole::pengine::engine
