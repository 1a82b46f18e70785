#include "cli/crm/support/tools.h"

#include <algorithm>

#include "admin/language/text.h"
#include "admin/language/xml.h"
#include "admin/session/agent_call.h"
#include "base/ocf.h"
#include "cli/tools.h"
#include "report/format/output.h"
#include "report/status/resource_tree.h"

namespace systole::crm {

bool run_tool(Shell& shell, std::string_view name, Words args) {
  auto context = shell.context();
  context.name = name;
  context.args = std::move(args);
  return cli::find_tool(name)->run(context) == 0;
}

bool validate_by_agent(Shell& shell, const cib::Document& document, pugi::xml_node primitive) {
  const std::string agent_class = cli::agent_part(document, primitive, "class");
  const auto& agent = shell.agent(agent_class, cli::agent_part(document, primitive, "provider"),
                                  cli::agent_part(document, primitive, "type"));
  if (!agent) return shell.error(agent.error());
  if (agent_class != "ocf" ||
      std::ranges::find(agent->actions, "validate-all", &AgentAction::name) == agent->actions.end()) {
    shell.info(fmt::format("{} has no validate-all action; only its metadata was checked", agent->name()));
    return true;
  }
  cib::rules::Resolver resolver(document.root(), local_time(shell.context().now()));
  const auto end = cli::AgentCall::of(resolver, primitive, (*shell.session())->local_node().value_or(""),
                                      shell.context().paths)
                       .and_then([&](const cli::AgentCall& call) {
                         return cli::run_agent(shell.context(), call, "validate-all");
                       });
  if (!end) return shell.error(end.error());
  return end->code == 0 ||
         shell.error(fmt::format("{} refuses these parameters on this node:\n{}validate-all returned {} ({})",
                                 agent->name(), cli::printable_lines(end->output + end->errors), end->code,
                                 ocf_text(end->code)));
}

}  // namespace systole::crm
