// The agent run by hand, on this node, outside the cluster.
#include <algorithm>

#include "admin/session/agent_call.h"
#include "admin/session/host.h"
#include "admin/session/local_agents.h"
#include "admin/session/secret_files.h"
#include "base/ocf.h"
#include "base/secrets.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cli/agent/trace.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/exit_codes.h"

namespace systole::cli {
namespace {

using Overrides = std::map<std::string, std::string>;

// NAME=VALUE from the command line, and the check level.
Result<Overrides> overrides_of(const ResourceCall& call, const std::string& command) {
  std::vector<std::string> more = call.parsed.values("option");
  // The word after --validate or --force-check may be a parameter instead.
  if (const std::string level = call.parsed.value(command); !level.empty())
    more.push_back(number_from<unsigned>(level) ? "OCF_CHECK_LEVEL=" + level : level);
  return call.overrides(std::move(more));
}

void add_run(pugi::xml_node action, const ProgramEnd& ran) {
  const pugi::xml_node status = add(action, "agent-status");
  set(status, "code", ran.code);
  set(status, "message", ocf_text(ran.code));
  set(status, "execution_code", 0);
  set(status, "execution_message", "complete");
  if (const std::string reason = exit_reason_of(ran); !reason.empty()) set(status, "reason", reason);
  if (!ran.output.empty() || !ran.errors.empty()) add_command_output(action, ran);
}

// With -VV, the agent's trace precedes its errors, unless the caller has named a file for it.
Result<ProgramEnd> run_traced(const ResourceCall& call, AgentCall agent, const std::string& task,
                              std::optional<Milliseconds> timeout) {
  if (call.parsed.count("verbose") < 2 || !call.context.variable("OCF_TRACE_FILE").empty())
    return run_agent(call.context, agent, task, timeout);
  Context context = call.context;
  const agent::Trace trace(context);
  if (auto ok = trace.request(context.environment, agent.parameters); !ok) return fail(ok.error());
  auto ran = run_agent(context, agent, task, timeout);
  const std::string text = without_secrets(
      without_values(trace.text(), {agent.secrets.begin(), agent.secrets.end()}), agent.parameters);
  if (ran)
    ran->errors.insert(0, text);
  else
    call.err(printable_lines(text));
  return ran;
}

// `resource` is empty for an agent that is only named.
int run(const ResourceCall& call, const std::string& command, AgentCall agent, const std::string& resource) {
  const auto overrides = overrides_of(call, command);
  if (!overrides) return call.answer.fail(overrides.error());
  const pugi::xml_node action = add(call.answer.root(), "resource-agent-action"),
                       listed = add(action, "overrides");
  set(action, "action", command);
  set(action, "class", agent.agent_class);
  set(action, "type", agent.type);
  if (!resource.empty()) set(action, "rsc", resource);
  if (!agent.provider.empty()) set(action, "provider", agent.provider);
  for (const auto& [name, value] : *overrides) {
    agent.parameters[name] = value;
    if (resource.empty() || name == "OCF_CHECK_LEVEL") continue;
    call.answer.text(printable(fmt::format("Overriding the cluster configuration for '{}' with '{}' = '{}'",
                                           resource, name, value)) +
                     "\n");
    const pugi::xml_node entry = add(listed, "override");
    set(entry, "name", name);
    set(entry, "value", value);
    set(entry, "rsc", resource);
  }
  const std::string task = command == "validate"      ? "validate-all"
                           : command == "force-check" ? "monitor"
                                                      : command.substr(std::string_view("force-").size());
  auto timeout = cib::parse_duration(call.parsed.value("timeout"));
  if (timeout == Milliseconds(0)) timeout.reset();
  const auto ran = run_traced(call, agent, task, timeout);
  if (!ran) return call.answer.fail(ran.error());
  add_run(action, *ran);
  if (call.answer.xml()) return call.answer.finish(ran->code);
  if (call.parsed.has("verbose") || resource.empty()) {
    if (call.parsed.has("verbose")) call.answer.text(printable_lines(ran->output));
    call.err(printable_lines(ran->errors));
  } else if (const std::string reason = exit_reason_of(*ran); ran->code != 0 && !reason.empty()) {
    call.err(fmt::format("crm_resource: {}\n", printable(reason)));
  }
  call.answer.text(fmt::format("Operation {}{} ({}) returned {} ({})\n", command,
                               resource.empty() ? "" : " for " + printable(resource), printable(agent.name()),
                               ran->code, ocf_text(ran->code)));
  return ran->code;
}

// A second instance beside the cluster's, or one in another role than the cluster thinks, could be a second
// primary.
bool disturbs_instance(const ResourceCall& call, const std::string& command, const cib::Document& document,
                       pugi::xml_node primitive, const std::string& node) {
  const bool changes = command == "force-start" || command == "force-promote" || command == "force-demote";
  if (!changes || call.force || !is_clone(top_resource(primitive))) return false;
  const ClusterView view = view_cluster(document, call.context.now());
  return std::ranges::any_of(call.instances(view), [&](const pengine::ResourceStatus* instance) {
    return std::ranges::count(instance->nodes, node) > 0;
  });
}

}  // namespace

int resource_run(const ResourceCall& call, const std::string& command) {
  if (command == "validate" && call.parsed.has("agent"))
    return run(call, command,
               {call.parsed.value("class", "ocf"),
                call.parsed.value("provider"),
                call.parsed.value("agent"),
                "test",
                {}},
               "");
  if (call.resource.empty()) return call.answer.usage("--validate needs --resource or --agent");
  const auto document = call.session.document();
  if (!document) return call.answer.fail(document.error());
  const auto primitives = primitives_in(find_resource(*document, call.resource));
  if (primitives.empty()) return call.not_found();
  if (primitives.size() > 1)
    return call.answer.fail(exit_status::kUnimplemented,
                            fmt::format("{} holds several resources: name one of them", call.resource));
  const std::string node = call.session.local_node().value_or("");
  if (disturbs_instance(call, command, *document, primitives.front(), node))
    return call.answer.fail(
        exit_status::kUnsafe,
        fmt::format("the cluster runs an instance of {} on this node: stop it first, or add --force",
                    call.resource));
  cib::rules::Resolver resolver(document->root(), local_time(call.context.now()));
  const auto agent = AgentCall::of(resolver, primitives.front(), node, call.context.paths);
  return agent ? run(call, command, *agent, agent->instance) : call.answer.fail(agent.error());
}

}  // namespace systole::cli
