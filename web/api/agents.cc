#include "web/api/agents.h"

#include "admin/edit/advised_monitors.h"
#include "admin/language/parse.h"
#include "admin/language/xml.h"
#include "base/secrets.h"
#include "web/api/mask.h"

namespace systole::web {
namespace {

// The other advised timeouts apply without being configured.
Json advised_operations(const crm::Agent& agent, const cib::Document& document) {
  Json list = Json::array();
  for (const crm::AdvisedMonitor& monitor :
       crm::advised_monitors(agent, crm::Configuration(document.root()))) {
    Json operation{{"name", "monitor"}, {"interval", monitor.interval}};
    if (!monitor.timeout.empty()) operation["timeout"] = monitor.timeout;
    if (monitor.promoted) operation["role"] = "Promoted";
    list.push_back(std::move(operation));
  }
  return list;
}

}  // namespace

Result<Json> agent_list(cli::Session& cluster) {
  const auto classes = cluster.agent_classes();
  if (!classes) return fail(classes.error());
  std::set<std::string> names;
  for (const std::string& agent_class : *classes) {
    const auto providers = agent_class == "ocf" ? cluster.agent_providers(agent_class) : crm::Words{""};
    if (!providers) return fail(providers.error());
    // A class may be unavailable, as systemd is in a container; the others are still of use.
    for (const std::string& provider : *providers)
      for (const std::string& type : cluster.agent_types(agent_class, provider).value_or(crm::Words{}))
        names.insert(crm::Agent{agent_class, provider, type}.name());
  }
  return Json{{"agents", names}};
}

Result<Json> agent_description(cli::Session& cluster, const std::string& name) {
  const auto object = crm::parse_object({"primitive", "example", name});
  if (!is_plain_word(name) || !object || !object->node().attribute("class"))
    return fail(Errc::kInvalidArgument, "The name of an agent has the form ocf:PROVIDER:TYPE or CLASS:TYPE");
  const auto part = [&](const char* key) { return std::string(crm::attr(object->node(), key)); };
  // Without the daemon the session would run the agent itself, in this process's sandbox.
  if (const auto running = cluster.local_node(); !running) return fail(running.error());
  const auto xml = cluster.agent_metadata(part("class"), part("provider"), part("type"));
  if (!xml) return fail(xml.error());
  auto agent = crm::parse_metadata(*xml, part("class"), part("provider"), part("type"));
  if (!agent) return fail(Errc::kInvalidConfig, "{}", agent.error().message);
  const auto document = cluster.document();
  if (!document) return fail(document.error());
  if (agent->agent_class == "stonith")
    for (crm::AgentParameter& option : crm::describe_options(cib::OptionScope::kFencing, "").parameters)
      if (agent->parameter(option.name) == nullptr) agent->parameters.push_back(std::move(option));
  for (crm::AgentParameter& parameter : agent->parameters)
    parameter.required = crm::must_be_given(*agent, parameter);
  return Json{{"name", agent->name()},
              {"summary", agent->shortdesc},
              {"description", agent->longdesc},
              {"parameters", parameters_json(agent->parameters)},
              {"operations", advised_operations(*agent, *document)},
              {"meta", parameters_json(crm::describe_options(cib::OptionScope::kResource, "").parameters)}};
}

Json parameters_json(const std::vector<crm::AgentParameter>& parameters) {
  Json list = Json::array();
  for (const crm::AgentParameter& parameter : parameters)
    list.push_back({{"name", parameter.name},
                    {"type", parameter.type.empty() ? "string" : parameter.type},
                    {"required", parameter.required},
                    {"unique", parameter.unique},
                    {"deprecated", parameter.deprecated},
                    {"secret", parameter.is_private || is_secret_name(parameter.name)},
                    {"default", parameter.default_value},
                    {"options", parameter.options},
                    {"summary", parameter.shortdesc},
                    {"description", parameter.longdesc}});
  return list;
}

}  // namespace systole::web
