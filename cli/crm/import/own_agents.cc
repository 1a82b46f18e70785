#include "cli/crm/import/own_agents.h"

#include <fmt/ranges.h>

#include "admin/session/agent_call.h"
#include "admin/session/local_agents.h"
#include "base/ocf.h"
#include "cib/reading/resources.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

// The importers read a director's file themselves. Its agent would look the file's host names up.
bool is_worth_asking(const cli::AgentCall& call, const Paths& paths) {
  if (call.agent_class != "ocf" || call.parameters.empty() || !call.parameters.get("configfile").empty())
    return false;
  const auto program = cli::local_agent_program(paths, call.agent_class, call.provider, call.type);
  return program && program->starts_with(paths.own_agents + "/");
}

struct CallOfNodes {
  cli::AgentCall call;
  std::vector<std::string> nodes;
};

// One for each set of parameters that the primitive has.
std::vector<CallOfNodes> calls_of(cib::rules::Resolver& resolver, pugi::xml_node primitive,
                                  const std::vector<std::string>& nodes, const Paths& paths) {
  std::vector<CallOfNodes> calls;
  for (const std::string& node : nodes) {
    const auto call = cli::AgentCall::of(resolver, primitive, node, paths);
    if (!call || !is_worth_asking(*call, paths)) continue;
    auto same = std::ranges::find_if(
        calls, [&](const CallOfNodes& known) { return known.call.parameters == call->parameters; });
    if (same == calls.end()) same = calls.insert(same, {*call, {}});
    same->nodes.push_back(node);
  }
  return calls;
}

}  // namespace

Notes ask_own_agents(const cli::Context& context, const cib::Document& loaded) {
  cib::rules::Resolver resolver(loaded.root(), local_time(context.now()));
  std::vector<std::string> nodes;
  for (const pugi::xml_node node : loaded.section("nodes").children("node"))
    nodes.emplace_back(node.attribute("uname").value());
  if (nodes.empty()) nodes.emplace_back();
  Notes notes;
  for (const pugi::xml_node primitive : cib::primitives_in(loaded.section("resources"))) {
    for (const auto& [call, where] : calls_of(resolver, primitive, nodes, context.paths)) {
      const auto end = cli::run_agent(context, call, "validate-all");
      if (!end) {
        notes.push_back({Note::Severity::kWarning, Note::Kind::kValidation, call.instance,
                         fmt::format("the parameters of {} could not be checked: {}", call.instance,
                                     end.error().message)});
      } else if (end->code == ocf::kNotConfigured) {
        const std::string place = where == nodes ? "" : fmt::format(" on {}", fmt::join(where, " and "));
        notes.push_back(
            {Note::Severity::kError, Note::Kind::kValidation, call.instance,
             cli::printable(fmt::format("{} would not start{}: {} refuses its parameters: {}", call.instance,
                                        place, call.name(), cli::exit_reason_of(*end)))});
      }
    }
  }
  return notes;
}

}  // namespace systole::crm
