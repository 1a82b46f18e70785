#include "cli/crm/commands/graph.h"

#include "admin/language/xml.h"
#include "cli/crm/commands/configure_commands.h"
#include "cli/crm/support/scratch.h"

namespace systole::crm {
namespace {

// Ids hold no quotes. A container is a frame around a point that edges can end at.
std::string dot_resource(pugi::xml_node resource, const std::string& indent) {
  const std::string id = object_id(resource);
  if (!kind_of(resource)->container) return fmt::format("{}\"{}\";\n", indent, id);
  std::string text =
      fmt::format("{0}subgraph \"cluster_{1}\" {{\n{0}  label=\"{2} {1}\";\n{0}  \"{1}\" [shape=point];\n",
                  indent, id, kind_of(resource)->keyword);
  std::string previous;
  for (const auto member : elements(resource)) {
    if (!is_resource(member)) continue;
    text += dot_resource(member, indent + "  ");
    if (!previous.empty())
      text += fmt::format("{}  \"{}\" -> \"{}\";\n", indent, previous, object_id(member));
    previous = object_id(member);
  }
  return text + indent + "}\n";
}

// A constraint as stages: each resource of one has an edge to each of the next.
std::vector<Words> dot_stages(pugi::xml_node constraint) {
  std::vector<Words> stages;
  for (const char* name : kRscAttributes)
    if (constraint.attribute(name)) stages.push_back({std::string(attr(constraint, name))});
  for (const auto set : constraint.children("resource_set"))
    for (const auto ref : set.children("resource_ref")) {
      if (attr(set, "sequential") != "false" || !ref.previous_sibling("resource_ref")) stages.emplace_back();
      stages.back().emplace_back(attr(ref, "id"));
    }
  return stages;
}

std::string dot_graph(const Configuration& configuration) {
  std::string text = "digraph configuration {\n  node [shape=box];\n";
  for (const auto resource : configuration.resources()) text += dot_resource(resource, "  ");
  for (const auto constraint : elements(configuration.section("constraints"))) {
    const bool order = name_of(constraint) == "rsc_order";
    if (!order && name_of(constraint) != "rsc_colocation") continue;
    const auto stages = dot_stages(constraint);
    for (std::size_t i = 1; i < stages.size(); ++i)
      for (const auto& from : stages[i - 1])
        for (const auto& to : stages[i])
          text += fmt::format("  \"{}\" -> \"{}\" [label=\"{}\"{}];\n", from, to, object_id(constraint),
                              order ? "" : ", style=dashed, dir=none");
  }
  return text + "}\n";
}

}  // namespace

bool run_graph(Shell& shell, const Invocation& call) {
  if (call.args == Words{"exportsettings"})
    return shell.error("`graph exportsettings` is not offered: give attributes to dot with -G, -N and -E");
  if (call.args.size() > 3 || (!call.args.empty() && call.args[0] != "dot")) return shell.usage(call);
  const auto configuration = edited(shell);
  if (!configuration) return false;
  Result<std::string> graph = dot_graph(*configuration);
  if (call.args.size() < 2) {
    shell.out(*graph);
    return true;
  }
  if (call.args.size() == 3) graph = output_of(shell.context(), {"dot", "-T" + call.args[2]}, *graph);
  const auto written =
      graph.and_then([&](const std::string& text) { return cli::overwrite_file(call.args[1], text, 0644); });
  return written ? true : shell.error(written.error());
}

}  // namespace systole::crm
