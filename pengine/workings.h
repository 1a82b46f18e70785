// Workings: the results of the scheduler's stages behind one plan. PlanWithStatus::workings points to them.
#pragma once

#include "pengine/graph/plan.h"

namespace systole::pengine::engine {

// The later results hold views into `cluster`.
struct Workings {
  Workings(const cib::Document& document, const Options& options);
  Workings(const Workings&) = delete;
  Workings& operator=(const Workings&) = delete;

  Stages stages() const { return {cluster, placement, transition}; }

  const Cluster cluster;
  const Placement placement;
  const Transition transition;
};

}  // namespace systole::pengine::engine
