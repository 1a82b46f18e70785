// What the second check shares: the primitives that a constraint is about, and its three parts.
#pragma once

#include <set>
#include <string_view>
#include <vector>

#include "pengine/verify/timeline.h"

namespace systole::pengine::engine::verifier {

// The primitives that make up one instance of a resource: a primitive, the members of a group, or a bundle's
// container and what is in it.
using Members = std::vector<ResourceId>;

bool is_replicated(const Resource& resource);  // A clone or a bundle.
// One entry for each instance of a clone or replica of a bundle; otherwise one in all.
std::vector<Members> instances_of(const Configuration& config, ResourceId id);

// The node that a constraint sees: for a bundle's node, where its container is now, or is to be if `later`.
NodeId host_of(const Timeline& timeline, NodeId node, bool later);

// Whether the cluster can stop it: it is managed, and its node can be reached.
bool is_within_reach(const Timeline& timeline, const Tenure& tenure);

// The primitives that cannot be stopped because something that follows them, directly or not, is blocked, or
// is an unmanaged member of their group.
Table<ResourceId, bool> held_in_place(const Configuration& config, const Observed& observed);

// The ids of the orders that no plan can keep, because they form a loop.
std::set<std::string_view> circular_orders(const Configuration& config);

void check_orders(Timeline& timeline, std::vector<Offence>& out);
void check_colocations(Timeline& timeline, std::vector<Offence>& out);

}  // namespace systole::pengine::engine::verifier
