// What steps and notifications are called in a transition graph.
#pragma once

#include <string>

#include "pengine/graph/outline.h"

namespace systole::pengine::engine {

// The graph's `operation`: "start", "stonith", "running"…
std::string_view operation_of(const Step& step);
// An action with its kind, task, keys, resource and node, and nothing else.
Action name_step(const Cluster& cluster, const Step& step, Fate fate);
Action name_notice(const Cluster& cluster, ResourceId resource, const Notice& notice);
// What a collection has reached when it ends a task: "running", "stopped", "promoted", "demoted".
const char* state_after(Task task);

}  // namespace systole::pengine::engine
