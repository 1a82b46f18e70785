// The actions and their orders for Graphviz.
#include <fmt/format.h>

#include "pengine/graph/names.h"
#include "pengine/workings.h"
#include "report/simulation_lines.h"

namespace systole::report {
namespace {

using pengine::Action;
using StepFate = pengine::engine::Fate;
using pengine::engine::StepId, pengine::engine::Workings;

std::string dot_string(const std::string& name) {
  std::string text = "\"";
  for (const char c : name) {
    if (c == '"' || c == '\\') text += '\\';
    text += static_cast<unsigned char>(c) < 0x20 ? ' ' : c;
  }
  return text + '"';
}

std::string dot_name(const Action& a) {
  std::string name = a.key;
  if (a.task == "cancel") name = "Cancel " + name;
  if (a.task == "do_shutdown") name = a.task;
  if (a.task == "stonith") name = fmt::format("stonith '{}'", a.key.substr(a.key.rfind('-') + 1));
  if (!a.node.empty()) return dot_string(name + " " + a.node);
  return dot_string(a.kind == Action::Kind::kPseudo ? name : name + " <none>");
}

std::string dot_vertex(const std::string& name, const char* style, const char* border, const char* text) {
  return fmt::format("{} [ style={} color=\"{}\" fontcolor=\"{}\"]\n", name, style, border, text);
}

// Steps that are not in the graph, each with an arrow from what blocks it.
void add_left_out(const Workings& workings, bool all, std::string& vertices, std::string& arrows) {
  const pengine::engine::Transition& transition = workings.transition;
  const auto managed = [&](StepId id) {
    return !transition.steps[id].resource || workings.cluster.observed[transition.steps[id].resource].managed;
  };
  const auto shown = [&](StepId id) {
    return !transition.outcomes[id].in_graph() &&
           (all || (transition.fate(id) == StepFate::kBlocked && managed(id)));
  };
  const auto name = [&](StepId id) {
    return dot_name(name_step(workings.cluster, transition.steps[id], StepFate::kBlocked));
  };
  for (const StepId id : transition.steps.ids()) {
    if (!shown(id)) continue;
    const char* text = !managed(id) ? "purple" : transition.steps[id].is_milestone() ? "orange" : "black";
    vertices += dot_vertex(name(id), "dashed",
                           managed(id) && transition.fate(id) == StepFate::kUnneeded ? "blue" : "red", text);
    if (const StepId first = transition.outcomes[id].obstacle.step; first && shown(first))
      arrows += fmt::format("{} -> {} [ style = dashed]\n", name(first), name(id));
  }
}

}  // namespace

std::string dot_text(const pengine::PlanWithStatus& made, bool all) {
  const pengine::Graph& graph = made.plan.graph;
  std::vector<std::string> names;
  std::string vertices, arrows;
  for (const Action& action : graph.actions) {
    names.push_back(dot_name(action));
    vertices +=
        dot_vertex(names.back(), "bold", "green", action.kind == Action::Kind::kPseudo ? "orange" : "black");
  }
  for (const pengine::Synapse& synapse : graph.synapses)
    for (const int input : synapse.inputs)
      arrows += fmt::format("{} -> {} [ style = bold]\n", names[static_cast<std::size_t>(input)],
                            names[static_cast<std::size_t>(synapse.action)]);
  add_left_out(*static_cast<const Workings*>(made.workings.get()), all, vertices, arrows);
  return "digraph \"g\" {\n" + vertices + arrows + "}\n";
}

}  // namespace systole::report
