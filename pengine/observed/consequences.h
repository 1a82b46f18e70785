// What follows from the state of all resources together, once every history has been read.
#pragma once

#include <pugixml.hpp>

#include "pengine/observed/observed.h"

namespace systole::pengine::engine {

// The state of a remote or guest node from that of its connection and container.
void judge_connection(const Configuration& config, NodeId node, Observed& observed);
// What it means that resources are active on a node that is not online.
void judge_absence(const Configuration& config, NodeId node, Observed& observed);
// Fences a node that was lost while it shut down, unless every resource is known to be stopped there.
void judge_departure(const Configuration& config, NodeId node, Observed& observed);

// A remote node that is known to be down, and has just failed to answer an attempt to connect.
// Nothing waits for the next attempt: it is probed and given resources only once it is connected.
bool is_retried(const Configuration& config, const Observed& observed, NodeId node);

// Maintenance of nodes, multiple-active=block, lost tickets and locks of nodes that shut down.
void apply_holds(const Configuration& config, Observed& observed);
// Gives each instance of an anonymous clone what is known of any.
void share_among_instances(const Configuration& config, Observed& observed);

// By the index of each resource: whether resource-discovery keeps it from being probed on this node.
std::vector<bool> never_sought(const Configuration& config, NodeId node);

// Whether a shutdown lock can keep this resource.
bool is_lockable(const Configuration& config, ResourceId resource);

}  // namespace systole::pengine::engine
