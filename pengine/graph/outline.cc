#include "pengine/graph/outline.h"

namespace systole::pengine::engine {
namespace {

// Peels off the vertices that nothing waits for, until none or only loops remain.
bool has_loop(const Outline& outline) {
  Table<VertexId, int> waiters(outline.vertices.size());
  for (const Vertex& vertex : outline.vertices)
    for (const VertexId input : vertex.inputs) ++waiters[input];
  std::vector<VertexId> peeled;
  for (const VertexId id : outline.vertices.ids())
    if (waiters[id] == 0) peeled.push_back(id);
  for (std::size_t i = 0; i < peeled.size(); ++i)
    for (const VertexId input : outline.vertices[peeled[i]].inputs)
      if (--waiters[input] == 0) peeled.push_back(input);
  return peeled.size() < outline.vertices.size();
}

// Halves the list to find the few edges that do not fit.
void add_range(Outline& outline, std::span<const Edge> edges) {
  for (const Edge& edge : edges) outline.vertices[edge.then].inputs.push_back(edge.first);
  if (edges.empty() || !has_loop(outline)) return;
  for (const Edge& edge : edges) outline.vertices[edge.then].inputs.pop_back();
  if (edges.size() == 1) return;
  add_range(outline, edges.first(edges.size() / 2));
  add_range(outline, edges.subspan(edges.size() / 2));
}

}  // namespace

Outline outline_of(const Transition& transition) {
  Outline outline;
  outline.of_step.resize(transition.steps.size());
  for (const StepId step : transition.steps.ids()) {
    if (!transition.outcomes[step].in_graph()) continue;
    outline.of_step[step] = outline.vertices.add({{step, transition.steps[step].resource}, {}, {}});
  }
  for (Vertex& vertex : outline.vertices) {
    const std::vector<Prerequisite>& prerequisites = transition.prerequisites[vertex.source.step];
    vertex.inputs.reserve(prerequisites.size());
    for (const Prerequisite& first : prerequisites) vertex.inputs.push_back(outline.of_step[first.step]);
  }
  return outline;
}

void add_unless_looping(Outline& outline, const std::vector<Edge>& edges) { add_range(outline, edges); }

}  // namespace systole::pengine::engine
