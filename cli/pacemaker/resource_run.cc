// The agent run by hand, on this node, outside the cluster.
#include "admin/session/host.h"
#include "admin/session/local_agents.h"
#include "admin/session/secret_files.h"
#include "base/ocf.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/output.h"
#include "lrmd/invocation.h"
#include "lrmd/secrets/secret.h"
#include "lrmd/systemd/unit_files.h"

namespace systole::cli {
namespace {

struct Agent {
  std::string agent_class, provider, type, instance;
  std::vector<Found> parameters;
  std::string name() const { return agent_class + ":" + (provider.empty() ? "" : provider + ":") + type; }
};

std::vector<std::string> environment(const ResourceCall& call, const Agent& agent,
                                     const std::string& action) {
  std::vector<std::string> all{"OCF_ROOT=" + call.context.paths.ocf_root,
                               "OCF_RA_VERSION_MAJOR=1",
                               "OCF_RA_VERSION_MINOR=1",
                               "OCF_RESOURCE_INSTANCE=" + agent.instance,
                               "OCF_RESOURCE_PROVIDER=" + agent.provider,
                               "OCF_RESOURCE_TYPE=" + agent.type,
                               std::string("OCF_RESKEY_crm_feature_set=") + lrmd::kAgentFeatureSet,
                               "OCF_RESKEY_CRM_meta_timeout=20000",
                               "OCF_RESKEY_CRM_meta_name=" + action,
                               "OCF_EXIT_REASON_PREFIX=ocf-exit-reason:"};
  for (const Found& p : agent.parameters) all.push_back(fmt::format("OCF_RESKEY_{}={}", p.name, p.value));
  // Agents call the tools: they must find the same cluster.
  const Paths& paths = call.context.paths;
  lrmd::Environment inherited;
  for (const auto& [name, value] : call.context.environment) {
    if (!name.starts_with("OCF_") || name.starts_with("OCF_TRACE_")) inherited.emplace(name, value);
  }
  if (file_exists(lrmd::merged_sbin(paths))) inherited.try_emplace("HA_SBIN_DIR", lrmd::merged_sbin(paths));
  for (const auto& [name, value] : lrmd::common_environment(paths, inherited))
    all.push_back(fmt::format("{}={}", name, value));
  return all;
}

Result<ProgramEnd> run(const ResourceCall& call, const Agent& agent, const std::string& action) {
  const auto program = local_agent_program(call.context.paths, agent.agent_class, agent.provider, agent.type);
  if (!program) return fail(program.error());
  if (agent.agent_class == "heartbeat")
    return fail(Errc::kUnsupported,
                "Heartbeat scripts are run only by the cluster; call {} with its arguments", *program);
  const std::string agent_class = local_class(call.context.paths, agent.agent_class, agent.type);
  const bool script = agent_class != "ocf", unit = agent_class == "systemd";
  // systemd's own timeouts are 90 s by default.
  const auto limit =
      parse_interval(call.parsed.value("timeout", unit ? "100" : "20")).value_or(Milliseconds(20000));
  if (unit) {
    return run_isolated({*program, action == "monitor" ? "probe" : action, lrmd::unit_name(agent.type),
                         std::to_string(limit.count())},
                        {}, "", limit);
  }
  return run_isolated({*program, script && action == "monitor" ? "status" : action},
                      environment(call, agent, action), "", limit);
}

int force(const ResourceCall& call, const std::string& command, const cib::Document& document,
          pugi::xml_node primitive) {
  Agent agent{agent_part(document, primitive, "class"), agent_part(document, primitive, "provider"),
              agent_part(document, primitive, "type"), primitive.attribute("id").value(),
              effective_pairs(document, primitive, "instance_attributes")};
  for (Found& parameter : agent.parameters) {
    if (parameter.value != lrmd::kSecretReference) continue;
    const auto value =
        SecretFiles(lrmd::secrets_directory(call.context.paths)).read({agent.instance, parameter.name});
    if (!value) return report(call.context, value.error(), call.xml);
    parameter.value = *value;
  }
  const std::string word = command.substr(std::string_view("force-").size());
  const auto ran = run(call, agent, word == "check" ? "monitor" : word);
  if (!ran) return report(call.context, ran.error(), call.xml);
  if (call.parsed.has("verbose")) {
    call.out(printable_lines(ran->output));
    call.err(printable_lines(ran->errors));
  } else if (const auto at = ran->errors.rfind(lrmd::kReasonPrefix);
             ran->code != 0 && at != std::string::npos) {
    const std::string reason = ran->errors.substr(at + lrmd::kReasonPrefix.size());
    call.err(fmt::format("crm_resource: {}\n", printable(reason.substr(0, reason.find('\n')))));
  }
  call.out(fmt::format("Operation {} for {} ({}) returned {} ({})\n", command, printable(agent.instance),
                       printable(agent.name()), ran->code, ocf_text(ran->code)));
  return ran->code;
}

int validate(const ResourceCall& call) {
  Agent agent{call.parsed.value("class", "ocf"),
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
    agent.parameters.push_back({pair.substr(0, equals), pair.substr(equals + 1), "", ""});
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
