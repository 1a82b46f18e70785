#include "admin/session/agent_call.h"

#include "admin/session/host.h"
#include "admin/session/local_agents.h"
#include "admin/session/secret_files.h"
#include "cib/document/values.h"
#include "lrmd/agent_traces.h"
#include "lrmd/invocation.h"
#include "lrmd/secrets/secret.h"
#include "lrmd/systemd/unit_files.h"
#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

// Agents tell by these that they are cloned.
void add_clone_defaults(pugi::xml_node primitive, cib::rules::AttributeMap& meta) {
  const pugi::xml_node clone = top_resource(primitive);
  if (!is_clone(clone)) return;
  meta.emplace("clone", "0");
  meta.emplace("clone-max", std::to_string(clone.select_nodes("../../nodes/node").size()));
  meta.emplace("clone-node-max", "1");
  for (const char* name : {"notify", "globally-unique"}) meta.emplace(name, "false");
  if (std::string_view(clone.name()) != "master" && !cib::is_true(meta.get("promotable"))) return;
  meta["promotable"] = "true";
  for (const auto& [name, older] :
       {std::pair("promoted-max", "master-max"), std::pair("promoted-node-max", "master-node-max")}) {
    const std::string value(meta.get(name, meta.get(older, "1")));
    meta[name] = value;
    meta[older] = value;
  }
}

std::vector<std::string> agent_variables(const Context& context, const AgentCall& agent,
                                         const std::string& action, Milliseconds timeout) {
  std::vector<std::string> all{"OCF_ROOT=" + context.paths.ocf_root,
                               "OCF_RA_VERSION_MAJOR=1",
                               "OCF_RA_VERSION_MINOR=1",
                               "OCF_RESOURCE_INSTANCE=" + agent.instance,
                               "OCF_RESOURCE_PROVIDER=" + agent.provider,
                               "OCF_RESOURCE_TYPE=" + agent.type,
                               std::string("OCF_RESKEY_crm_feature_set=") + lrmd::kAgentFeatureSet,
                               fmt::format("OCF_RESKEY_CRM_meta_timeout={}", timeout.count()),
                               "OCF_RESKEY_CRM_meta_name=" + action,
                               "OCF_EXIT_REASON_PREFIX=ocf-exit-reason:"};
  for (const auto& [name, value] : agent.parameters)
    all.push_back(fmt::format("OCF_RESKEY_{}={}", name, value));
  if (const auto level = agent.parameters.get("OCF_CHECK_LEVEL"); !level.empty())
    all.push_back(fmt::format("OCF_CHECK_LEVEL={}", level));
  for (auto [name, value] : agent.meta) {
    std::ranges::replace(name, '-', '_');
    all.push_back(fmt::format("OCF_RESKEY_CRM_meta_{}={}", name, value));
  }
  // Agents call the tools: they must find the same cluster.
  const Paths& paths = context.paths;
  lrmd::Environment inherited;
  for (const auto& [name, value] : context.environment) {
    if (!name.starts_with("OCF_") || name.starts_with("OCF_TRACE_")) inherited.emplace(name, value);
  }
  if (file_exists(lrmd::merged_sbin(paths))) inherited.try_emplace("HA_SBIN_DIR", lrmd::merged_sbin(paths));
  for (const auto& [name, value] : lrmd::common_environment(paths, inherited))
    all.push_back(fmt::format("{}={}", name, value));
  return all;
}

}  // namespace

Result<ProgramEnd> run_agent(const Context& context, const AgentCall& agent, const std::string& action,
                             std::optional<Milliseconds> timeout) {
  const auto program = local_agent_program(context.paths, agent.agent_class, agent.provider, agent.type);
  if (!program) return fail(program.error());
  if (agent.agent_class == "heartbeat")
    return fail(Errc::kUnsupported,
                "Heartbeat scripts are run only by the cluster; call {} with its arguments", *program);
  const std::string agent_class = local_class(context.paths, agent.agent_class, agent.type);
  const bool script = agent_class != "ocf", unit = agent_class == "systemd";
  // systemd's own timeouts are 90 s by default.
  const auto limit = timeout.value_or(Seconds(unit ? 100 : 20));
  if (unit) {
    return run_isolated({*program, action == "monitor" ? "probe" : action, lrmd::unit_name(agent.type),
                         std::to_string(limit.count())},
                        {}, "", limit);
  }
  std::vector<std::string> variables = agent_variables(context, agent, action, limit);
  if (const std::string note = lrmd::shield_traces(variables); !note.empty()) context.console->err(note);
  return run_isolated({*program, script && action == "monitor" ? "status" : action}, variables, "", limit);
}

Result<AgentCall> AgentCall::of(cib::rules::Resolver& resolver, pugi::xml_node primitive,
                                const std::string& node, const Paths& paths) {
  const pugi::xml_node agent = resolver.definition(primitive);
  const cib::rules::AttributeMap configured = resolver.parameters(primitive, node);
  AgentCall call{agent.attribute("class").value(),
                 agent.attribute("provider").value(),
                 agent.attribute("type").value(),
                 primitive.attribute("id").value(),
                 configured,
                 resolver.meta(primitive, node)};
  add_clone_defaults(primitive, call.meta);
  for (const auto& [name, value] : configured) {
    if (value != lrmd::kSecretReference) continue;
    const auto secret = SecretFiles(lrmd::secrets_directory(paths)).read({call.instance, name});
    if (!secret) return fail(secret.error());
    call.parameters[name] = call.secrets.emplace_back(*secret);
  }
  return call;
}

std::string exit_reason_of(const ProgramEnd& end) {
  // As for the daemon, it begins a line. A shell's trace has the word in other places too.
  const auto at = ("\n" + end.errors).rfind(fmt::format("\n{}", lrmd::kReasonPrefix));
  if (at == std::string::npos) return {};
  const std::string rest = end.errors.substr(at + lrmd::kReasonPrefix.size());
  return rest.substr(0, rest.find('\n'));
}

}  // namespace systole::cli
