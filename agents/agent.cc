#include "agents/agent.h"

#include <algorithm>
#include <cstdlib>

namespace systole::agents {
namespace {

std::string xml_text(std::string_view text) {
  std::string escaped;
  for (const char character : text) {
    if (std::string_view("&<>\"").find(character) != std::string_view::npos)
      escaped += fmt::format("&#{};", static_cast<int>(character));
    else
      escaped += character;
  }
  return escaped;
}

std::string descriptions_xml(std::string_view description, std::string_view summary) {
  return fmt::format("<longdesc lang=\"en\">{}</longdesc>\n<shortdesc lang=\"en\">{}</shortdesc>\n",
                     xml_text(description), xml_text(summary));
}

std::string parameter_xml(const AgentParameter& one) {
  const balancer::Parameter& text = one.text;
  return fmt::format("<parameter name=\"{}\"{}{}>\n{}<content type=\"{}\"{}/>\n</parameter>\n", text.name,
                     one.required ? " required=\"1\"" : "", one.reloadable ? " reloadable=\"1\"" : "",
                     descriptions_xml(text.description, text.summary), text.type,
                     text.default_value.empty() ? "" : " default=\"" + xml_text(text.default_value) + "\"");
}

void print_usage(const Agent& agent) {
  fmt::print("usage: {} start|stop|monitor|status|{}{}validate-all|meta-data [NAME=VALUE]...\n\n{}\n\n",
             agent.name, agent.reloads ? "reload-agent|" : "", agent.promotes ? "promote|demote|" : "",
             agent.description);
  for (const AgentParameter& one : agent.parameters)
    fmt::print("  {:20}{}\n", one.text.name, one.text.summary);
}

bool export_argument(const Agent& agent, const std::string& argument) {
  const std::size_t equals = argument.find('=');
  const std::string name = argument.substr(0, equals);
  const auto named = [&](const AgentParameter& one) { return one.text.name == name; };
  if (equals == std::string::npos || std::ranges::none_of(agent.parameters, named)) {
    exit_reason(
        fmt::format("\"{}\" is not NAME=VALUE with a parameter that `{} help` lists", argument, agent.name));
    return false;
  }
  return ::setenv(("OCF_RESKEY_" + name).c_str(), argument.substr(equals + 1).c_str(), 1) == 0;
}

Ocf print_status(const Agent& agent) {
  const Ocf code = agent.act("monitor");
  fmt::print("{}\n", code == Ocf::kSuccess || code == Ocf::kDegraded || code == Ocf::kPromoted ? "running"
                     : code == Ocf::kNotRunning                                                ? "stopped"
                                                                                               : "failed");
  return code;
}

Ocf dispatch(const Agent& agent, std::string_view action) {
  if (action == "meta-data") {
    fmt::print("{}", agent_metadata(agent));
    return Ocf::kSuccess;
  }
  if (action == "help" || action == "usage" || action == "--help") {
    print_usage(agent);
    return Ocf::kSuccess;
  }
  if (action == "status") return print_status(agent);
  if (agent.reloads && (action == "reload-agent" || action == "reload")) return agent.act("reload");
  if (agent.promotes && (action == "promote" || action == "demote")) return agent.act(action);
  if (agent.promotes && action == "notify") return Ocf::kSuccess;
  for (const std::string_view known : {"start", "stop", "monitor", "validate-all"})
    if (action == known) return agent.act(action);
  exit_reason(fmt::format("{} has no action \"{}\"", agent.name, action));
  return Ocf::kUnimplemented;
}

}  // namespace

std::string agent_metadata(const Agent& agent) {
  std::string xml = fmt::format(
      "<?xml version=\"1.0\"?>\n<resource-agent name=\"{}\" version=\"1.0\">\n<version>1.1</version>\n{}"
      "<parameters>\n",
      agent.name, descriptions_xml(agent.description, agent.summary));
  for (const AgentParameter& one : agent.parameters) xml += parameter_xml(one);
  const auto action = [&](const char* name) {
    return fmt::format("<action name=\"{}\" timeout=\"{}s\"/>\n", name, agent.timeout);
  };
  xml += "</parameters>\n<actions>\n" + action("start") + action("stop");
  xml += R"(<action name="monitor" depth="0" timeout="20s" interval="10s"/>
<action name="meta-data" timeout="5s"/>
<action name="validate-all" timeout="20s"/>
)";
  if (agent.promotes)
    xml += R"(<action name="monitor" depth="0" timeout="20s" interval="9s" role="Promoted"/>
)" + action("promote") +
           action("demote");
  if (agent.reloads)
    xml += "<action name=\"reload\" timeout=\"60s\"/>\n<action name=\"reload-agent\" timeout=\"60s\"/>\n";
  return xml + "</actions>\n</resource-agent>\n";
}

int run_agent(const Agent& agent, std::span<char*> arguments) {
  if (arguments.empty()) {
    print_usage(agent);
    return static_cast<int>(Ocf::kInvalidArguments);
  }
  for (const char* argument : arguments.subspan(1))
    if (!export_argument(agent, argument)) return static_cast<int>(Ocf::kInvalidArguments);
  return static_cast<int>(dispatch(agent, arguments.front()));
}

}  // namespace systole::agents
