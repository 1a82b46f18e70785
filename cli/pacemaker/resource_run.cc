// The agent run by hand, on this node, outside the cluster.
#include "admin/session/agent_call.h"
#include "admin/session/host.h"
#include "admin/session/local_agents.h"
#include "admin/session/secret_files.h"
#include "base/ocf.h"
#include "cib/document/values.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/output.h"

namespace systole::cli {
namespace {

Result<ProgramEnd> run(const ResourceCall& call, const AgentCall& agent, const std::string& action) {
  return run_agent(call.context, agent, action, cib::parse_duration(call.parsed.value("timeout")));
}

int force(const ResourceCall& call, const std::string& command, const cib::Document& document,
          pugi::xml_node primitive) {
  cib::rules::Resolver resolver(document.root(), local_time(call.context.now()));
  const auto configured =
      AgentCall::of(resolver, primitive, call.session.local_node().value_or(""), call.context.paths);
  if (!configured) return report(call.context, configured.error(), call.xml);
  const AgentCall& agent = *configured;
  const std::string word = command.substr(std::string_view("force-").size());
  const auto ran = run(call, agent, word == "check" ? "monitor" : word);
  if (!ran) return report(call.context, ran.error(), call.xml);
  if (call.parsed.has("verbose")) {
    call.out(printable_lines(ran->output));
    call.err(printable_lines(ran->errors));
  } else if (const std::string reason = exit_reason_of(*ran); ran->code != 0 && !reason.empty()) {
    call.err(fmt::format("crm_resource: {}\n", printable(reason)));
  }
  call.out(fmt::format("Operation {} for {} ({}) returned {} ({})\n", command, printable(agent.instance),
                       printable(agent.name()), ran->code, ocf_text(ran->code)));
  return ran->code;
}

int validate(const ResourceCall& call) {
  AgentCall agent{call.parsed.value("class", "ocf"),
                  call.parsed.value("provider"),
                  call.parsed.value("agent"),
                  "test",
                  {}};
  std::vector<std::string> pairs = call.parsed.values("option");
  pairs.insert(pairs.end(), call.parsed.operands.begin(), call.parsed.operands.end());
  for (const std::string& pair : pairs) {
    const std::size_t equals = pair.find('=');
    if (equals == std::string::npos || equals == 0)
      return call.usage(fmt::format("\"{}\" is not NAME=VALUE", printable(pair)));
    agent.parameters[pair.substr(0, equals)] = pair.substr(equals + 1);
  }
  const auto ran = run(call, agent, "validate-all");
  if (!ran) return report(call.context, ran.error(), call.xml);
  if (!call.xml) {
    call.out(fmt::format("Operation validate ({}) returned {} ({})\n", printable(agent.name()), ran->code,
                         ocf_text(ran->code)));
    call.err(printable_lines(ran->errors));
    return ran->code;
  }
  XmlResult result(call.context);
  pugi::xml_node action = add(result.root(), "resource-agent-action");
  set(action, "action", "validate");
  set(action, "class", agent.agent_class);
  set(action, "type", agent.type);
  if (!agent.provider.empty()) set(action, "provider", agent.provider);
  pugi::xml_node command = add(action, "command");
  set(command, "code", ran->code);
  for (const auto& [source, text] : {std::pair{"stdout", &ran->output}, std::pair{"stderr", &ran->errors}}) {
    if (text->empty()) continue;
    pugi::xml_node output = add(command, "output");
    set(output, "source", source);
    set_text(output, *text);
  }
  call.out(result.finish(ran->code));
  return ran->code;
}

}  // namespace

int resource_run(const ResourceCall& call, const std::string& command) {
  if (command == "validate" && call.parsed.has("agent")) return validate(call);
  const auto document = call.session.document();
  if (!document) return report(call.context, document.error(), call.xml);
  const auto primitives = primitives_in(find_resource(*document, call.resource));
  if (primitives.empty()) return call.not_found();
  if (primitives.size() > 1)
    return call.usage(fmt::format("{} holds several resources: name one of them", printable(call.resource)));
  return force(call, command == "validate" ? "force-validate-all" : command, *document, primitives.front());
}

}  // namespace systole::cli
