// What a finished placement shows to be worth another one (dependencies/course.h).
#pragma once

#include <set>
#include <tuple>
#include <vector>

#include "pengine/placement/placement.h"

namespace systole::pengine::engine {

// For each resource, one that stands for its circle: all that colocations tie it to.
Table<ResourceId, ResourceId> circles_of(const Configuration& config);

// A way to run a resource that is placed nowhere, or to promote a clone of which no instance is: all that it
// must be with is sent to one node.
struct Rescue {
  ResourceId resource;
  NodeId node;
  std::vector<Correction> corrections;
  // Most agents give a promotion score only where an instance runs. If the node lacks one, `corrections`
  // assume it, and serve only to test the rescue. These bring an instance there, and are all that can be done
  // yet.
  std::vector<Correction> preparation;
};
// The resource, the node, and whether the rescue needed a preparation.
using TriedRescues = std::set<std::tuple<ResourceId, NodeId, bool>>;
// The next ones to try. Each has the best node that is left for its resource, and no two correct the same
// resource. As long as a resource that is active now can be rescued, no other is.
std::vector<Rescue> find_rescues(const Cluster& cluster, const Placement& placement,
                                 const TriedRescues& tried);

// Corrections that would keep healthy resources and promoted roles where they are, in each circle of
// colocated resources in which the placement may have moved them in vain.
std::vector<Correction> against_moves(const Cluster& cluster, const Placement& placement);
// Corrections that would keep all that is healthy where it is, in each circle in which closing a loop has
// cost a healthy resource its last node or its role. A second way also keeps the unpromoted instances so.
std::vector<std::vector<Correction>> against_losses_in_loops(const Cluster& cluster,
                                                             const Placement& placement);
// Those of the corrections in whose circles `staying`, which was made with them, meets more preferences.
std::vector<Correction> worth_staying(const Cluster& cluster, const Placement& moving,
                                      const Placement& staying, std::vector<Correction> corrections);

}  // namespace systole::pengine::engine
