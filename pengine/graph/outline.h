// Outline: the vertices and edges of a transition graph, before its actions get names and attributes.
#pragma once

#include <vector>

#include "pengine/graph/plan.h"

namespace systole::pengine::engine {

using VertexId = Id<struct VertexTag>;

// A part of a round of notifications: the clone opens it, each instance is called, the clone closes it.
struct Notice {
  enum class Part : std::uint8_t { kOpen, kCall, kClose };
  Part part = Part::kOpen;
  Task task = Task::kOther;
  bool post = false;
  NodeId node;        // Of a call.
  bool late = false;  // The round after a task that an earlier transition has done.
};

struct Vertex {
  Source source;
  Notice notice;  // If the source has no step.
  std::vector<VertexId> inputs;
};

struct Outline {
  Table<VertexId, Vertex> vertices;
  Table<StepId, VertexId> of_step;  // None for a step that is not in the graph.
};

Outline outline_of(const Transition& transition);

// `then` waits for `first`.
struct Edge {
  VertexId first, then;
};
// Adds all edges but those that would close a loop.
void add_unless_looping(Outline& outline, const std::vector<Edge>& edges);

}  // namespace systole::pengine::engine
