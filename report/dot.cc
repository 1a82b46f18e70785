// The actions and their orders for Graphviz.
#include "pengine/model.h"
#include "report/simulation_lines.h"

namespace systole::report {

using namespace pengine;

namespace {

using EngineAction = engine::Action;

std::string quoted(const std::string& name) {
  std::string text = "\"";
  for (const char c : name) {
    if (c == '"' || c == '\\') text += '\\';
    text += static_cast<unsigned char>(c) < 0x20 ? ' ' : c;
  }
  return text + '"';
}

// Instances go by the name that is in the history.
std::string name_of(const EngineAction& a) {
  std::string name(a.key);
  if (const engine::Resource* r = a.resource) {
    const std::string& known_as = r->history_name.empty() ? r->id : r->history_name;
    if (a.task == "notify" && !a.pseudo && known_as != r->id)
      name = fmt::format("{}_{}_notify_{}_0", known_as, engine::meta_or(a.meta, "notify_key_type", ""),
                         engine::meta_or(a.meta, "notify_key_operation", ""));
    else if (name.starts_with(r->id))
      name = known_as + name.substr(r->id.size());
  }
  if (a.task == "cancel") name = "Cancel " + name;
  if (a.task == "do_shutdown") name = a.task;
  if (a.task == "stonith") name = fmt::format("stonith '{}'", engine::meta_or(a.meta, "stonith_action", ""));
  if (a.node) return quoted(name + " " + a.node->name);
  return quoted(a.pseudo ? name : name + " <none>");
}

// The same for an action and for what it became in the graph.
std::string identity(std::string_view key, std::string_view node) { return fmt::format("{} {}", key, node); }
std::string identity(const EngineAction& a) {
  return identity(a.key, a.node && (!a.pseudo || a.task == "stonith") ? a.node->name : "");
}

bool managed(const EngineAction& a) { return !a.resource || a.resource->managed; }

std::string look_of(const EngineAction& a) {
  const char* text = !a.in_graph && !managed(a) ? "purple" : a.pseudo ? "orange" : "black";
  const char* border = a.in_graph ? "green" : managed(a) && a.optional ? "blue" : "red";
  return fmt::format("style={} color=\"{}\" fontcolor=\"{}\"", a.in_graph ? "bold" : "dashed", border, text);
}

std::set<std::pair<std::string, std::string>> orders_of(const Graph& graph) {
  std::vector<std::string> names;
  names.reserve(graph.actions.size());
  for (const Action& a : graph.actions)
    names.push_back(identity(a.internal_key.empty() ? a.key : a.internal_key, a.node));
  std::set<std::pair<std::string, std::string>> orders;
  for (const Synapse& s : graph.synapses)
    for (const int input : s.inputs)
      orders.emplace(names[static_cast<std::size_t>(input)], names[static_cast<std::size_t>(s.action)]);
  return orders;
}

}  // namespace

std::string dot_text(const PlanWithStatus& made, bool all) {
  const auto& cluster = *static_cast<const engine::Cluster*>(made.workings.get());
  const auto orders = orders_of(made.plan.graph);
  const auto shown = [all](const EngineAction& a) {
    return all || a.in_graph || (managed(a) && !a.optional);
  };
  std::string nodes, arrows;
  for (const EngineAction* a : cluster.actions) {
    if (!shown(*a)) continue;
    nodes += fmt::format("{} [ {}]\n", name_of(*a), look_of(*a));
    std::set<const EngineAction*> seen;
    for (const engine::Relation& relation : a->before) {
      const EngineAction& first = *relation.action;
      if (relation.flags == engine::kNone || !shown(first) || !seen.insert(&first).second) continue;
      const bool waits = orders.contains({identity(first), identity(*a)});
      arrows +=
          fmt::format("{} -> {} [ style = {}]\n", name_of(first), name_of(*a), waits ? "bold" : "dashed");
    }
  }
  return "digraph \"g\" {\n" + nodes + arrows + "}\n";
}

}  // namespace systole::report
