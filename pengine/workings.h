// Workings: the results of the scheduler's stages behind one plan. PlanWithStatus::workings points to them.
#pragma once

#include "pengine/graph/verified_plan.h"

namespace systole::pengine::engine {

// The later results hold views into `cluster`.
struct Workings {
  // `plan` gets what comes of them.
  Workings(const cib::Document& document, const Options& options, Plan& plan);
  Workings(const Workings&) = delete;
  Workings& operator=(const Workings&) = delete;

  Stages stages() const { return {cluster, placement, transition}; }

  const Cluster cluster;
  Placement placement;
  Transition transition;
};

}  // namespace systole::pengine::engine
