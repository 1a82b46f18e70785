// The last stage: a transition as the Plan that the controller executes and the tools show.
#pragma once

#include <vector>

#include "pengine/dependencies/transition.h"
#include "pengine/placement/placement.h"
#include "pengine/scheduler.h"

namespace systole::pengine::engine {

// The results of the earlier stages.
struct Stages {
  const Cluster& cluster;
  const Placement& placement;
  const Transition& transition;
};

// Where an action of the graph comes from.
struct Source {
  StepId step;          // None for a notification.
  ResourceId resource;  // None for what concerns a node, and for most joins.
};

// All of a Plan but its reasons. Actions and decisions are in the order of Configuration::roots; fencing is
// first among the decisions, and actions without a resource are last. `sources` gets one entry per action.
Plan make_plan(const Stages& stages, const Options& options, std::vector<Source>* sources = nullptr);

// Writes Decision::text of all but fencing from the other fields, in aligned columns.
void write_texts(std::vector<Decision>& decisions);

}  // namespace systole::pengine::engine
