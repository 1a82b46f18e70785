// Through which cluster node an action reaches a remote or guest node. Connections and containers may move in
// the same transition: what takes a resource down happens before that, everything else after it.
#pragma once

#include "pengine/graph/plan.h"

namespace systole::pengine::engine {

inline bool is_downward(Task task) {
  return task == Task::kStop || task == Task::kDemote || task == Task::kMigrateTo;
}

// Whether the action goes through the connection as it is before the transition.
bool uses_old_connection(const Stages& stages, NodeId node, bool downward);
// None for a cluster node.
NodeId connection_host(const Stages& stages, NodeId node, bool downward);
// None unless the node is a guest.
NodeId container_host(const Stages& stages, NodeId node, bool downward);

}  // namespace systole::pengine::engine
