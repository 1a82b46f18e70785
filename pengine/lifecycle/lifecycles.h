// Lifecycles: the steps that would take each instance and node from its observed state to the wanted one,
// each looked at alone. An instance also has the steps of a restart, in case a dependency asks for one.
#pragma once

#include <optional>
#include <vector>

#include "pengine/lifecycle/step.h"
#include "pengine/placement/placement.h"

namespace systole::pengine::engine {

// What is known of a step before dependencies are looked at.
struct Demand {
  std::optional<Motive::Kind> due, obstacle;
  // What becomes of it if it is due and possible. kUnneeded: the resource is unmanaged.
  Fate if_taken = Fate::kHappens;
};

struct NodeSteps {
  StepId fence, unfence, shutdown;
};

struct Lifecycles {
  Table<StepId, Step> steps;
  Table<StepId, Demand> demands;
  Table<ResourceId, RoleSteps> of;
  Table<ResourceId, std::vector<StepId>> probes;
  Table<NodeId, NodeSteps> nodes;

  StepId add(const Step& step, const Demand& demand) {
    demands.add(demand);
    return steps.add(step);
  }
};

// What an earlier transition is still stopping, promoting or demoting is asked to again.
Lifecycles plan_lifecycles(const Cluster& cluster, const Placement& placement);

// Adds what follows from the fates of the other steps and decides none: reloads, recurring operations and
// their cancellation, and the clearing of records.
void add_upkeep(const Cluster& cluster, const Placement& placement, const Lifecycles& lifecycles,
                Agenda& agenda);

// Whether a node has to be unfenced before the resource is probed or started there.
bool needs_unfencing(const Configuration& config, ResourceId id);

}  // namespace systole::pengine::engine
