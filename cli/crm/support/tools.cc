#include "cli/crm/support/tools.h"

#include <algorithm>

#include "admin/language/text.h"
#include "admin/language/xml.h"
#include "cli/tools.h"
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
  auto copy = document.clone();
  CapturingConsole console;
  auto context = shell.context();
  context.console = &console;
  context.name = "crm_resource";
  context.args = {"--validate", "--verbose", "--resource", std::string(attr(primitive, "id"))};
  context.open = [&](const cli::SessionChoice& /*choice*/) -> Result<std::unique_ptr<cli::Session>> {
    return cli::memory_session(copy, shell.context().paths, "crm");
  };
  return cli::run_crm_resource(context) == 0 ||
         shell.error(fmt::format("{} refuses these parameters on this node:\n{}", agent->name(),
                                 trim_blanks(console.text())));
}

}  // namespace systole::crm
