// The actions and their orders for Graphviz.
#include <fmt/format.h>

#include <set>

#include "base/text.h"
#include "pengine/dependencies/relations.h"
#include "pengine/graph/names.h"
#include "pengine/workings.h"
#include "report/simulation_lines.h"

namespace systole::report {
namespace {

using pengine::Action;
using StepFate = pengine::engine::Fate;
using pengine::engine::StepId, pengine::engine::Workings;

std::string dot_string(std::string name) {
  std::ranges::replace_if(name, [](unsigned char c) { return c < 0x20; }, ' ');
  return double_quoted(name);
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

// The orders between role changes, whether they happen or not: those of each resource, and those between two.
std::set<std::pair<StepId, StepId>> possible_orders(const Workings& workings) {
  using pengine::engine::Side, pengine::engine::Task;
  const pengine::engine::Transition& transition = workings.transition;
  std::set<std::pair<StepId, StepId>> orders;
  const auto add = [&](Side first, Side then) {
    for (const StepId before : steps_for(transition.of[first.resource], first.task))
      for (const StepId after : steps_for(transition.of[then.resource], then.task))
        orders.emplace(transition.steps[before].is_milestone() ? end_of(before) : before, after);
  };
  for (const pengine::engine::ResourceId id : transition.of.ids()) {
    add({id, Task::kDemote}, {id, Task::kStop});
    add({id, Task::kStop}, {id, Task::kStart});
    add({id, Task::kStart}, {id, Task::kPromote});
  }
  for (const auto& relation : find_relations(workings.cluster, workings.placement).pairs) {
    const Side first = relation.first, then = relation.then;
    if (first.resource && relation.forward) add(first, then);
    if (first.resource && relation.backward)
      add({then.resource, opposite(then.task)}, {first.resource, opposite(first.task)});
  }
  return orders;
}

// Steps that are not in the graph, each with an arrow from what blocks it. With `all`, also their orders.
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
    const StepFate fate = transition.in_graph(id) ? transition.fate(id) : StepFate::kBlocked;
    return dot_name(name_step(workings.cluster, transition.steps[id], fate));
  };
  std::set<std::pair<StepId, StepId>> orders;
  if (all) orders = possible_orders(workings);
  for (const StepId id : transition.steps.ids()) {
    if (!shown(id)) continue;
    const char* text = !managed(id) ? "purple" : transition.steps[id].is_milestone() ? "orange" : "black";
    vertices += dot_vertex(name(id), "dashed",
                           managed(id) && transition.fate(id) == StepFate::kUnneeded ? "blue" : "red", text);
    if (const StepId first = transition.outcomes[id].obstacle.step; first && shown(first))
      orders.emplace(first, id);
  }
  for (const auto& [first, then] : orders)
    if (shown(first) || shown(then))
      arrows += fmt::format("{} -> {} [ style = dashed]\n", name(first), name(then));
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
