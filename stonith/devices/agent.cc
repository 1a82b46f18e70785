#include "stonith/devices/agent.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "base/text.h"
#include "stonith/configuration.h"

namespace systole::stonith {
namespace {

// A file name that cannot leave its directory, break a line, or be taken for an option.
bool is_plain_name(std::string_view name) {
  return !name.empty() && name.size() <= 128 && name.find_first_of("_-.") != 0 &&
         std::ranges::all_of(name, is_id_character);
}

bool names_only(const Device& device, const std::string& node) {
  const auto is_node = [&node](const std::string& name) { return equal_ignoring_case(name, node); };
  return device.lists_hosts() && std::ranges::all_of(device.hosts, is_node) &&
         std::ranges::all_of(device.host_map, [&](const auto& entry) { return is_node(entry.first); });
}

std::string called_for(const Device& device, const std::string& action) {
  const auto found = device.action_names.find(action);
  return found == device.action_names.end() || found->second.empty() ? action : found->second;
}

std::string replaced(std::string text, std::string_view what, const std::string& with) {
  for (std::size_t at = 0; (at = text.find(what, at)) != std::string::npos; at += with.size()) {
    text.replace(at, what.size(), with);
  }
  return text;
}

// Splits first and replaces then, so that no value can become two arguments.
Result<std::vector<std::string>> command_argv(const Device& device, const std::string& parameter,
                                              const std::string& action, const std::string& target) {
  const auto command = device.parameters.find(parameter);
  if (command == device.parameters.end()) {
    return fail(Errc::kInvalidConfig, "device {} has no parameter \"{}\"", device.id, parameter);
  }
  std::vector<std::string> argv;
  const std::string& text = command->second;
  for (const std::string& word : split(text, " \t"))
    argv.push_back(replaced(replaced(word, "%a", action), "%n", target));
  if (argv.empty() || argv[0].front() != '/') {
    return fail(Errc::kInvalidConfig,
                "device {}: {} must begin with the absolute path of a program, not \"{}\"", device.id,
                parameter, text);
  }
  return argv;
}

Result<ProcessSpec> test_spec(const Device& device, const std::string& action, const std::string& target) {
  const std::string parameter = action == "status"    ? "status_command"
                                : action == "monitor" ? "monitor_command"
                                                      : "command";
  auto argv = command_argv(device, parameter, called_for(device, action), device.port_of(target));
  if (!argv) return fail(argv.error());
  ProcessSpec spec;
  spec.argv = std::move(*argv);
  spec.urgent = true;
  return spec;
}

// Under which name the agent takes the plug; empty: it takes none.
std::string host_argument(const Device& device, const AgentFacts& facts) {
  if (device.host_argument == "none") return {};
  if (!device.host_argument.empty()) return device.host_argument;
  // An agent whose metadata names neither may still read `port`, and Pacemaker 2.1 passes it.
  return facts.parameters.contains("plug") && !facts.parameters.contains("port") ? "plug" : "port";
}

}  // namespace

bool AgentFacts::offers(const std::string& action) const {
  if (known) return actions.count(action) != 0;
  return action == "off" || action == "on" || action == "reboot" || action == "status" || action == "monitor";
}

bool AgentFacts::one_machine() const {
  const auto takes = [this](const char* name) { return parameters.count(name) != 0; };
  if (takes("port_as_ip")) return true;
  return (takes("ip") || takes("ipaddr")) && !takes("port") && !takes("plug") && !takes("nodename");
}

std::string unassigned(const Device& device, const AgentFacts& facts) {
  const bool chosen = device.host_check == HostCheck::kStaticList || device.host_check == HostCheck::kNone;
  if (chosen || device.lists_hosts() || !facts.one_machine()) return {};
  return "can fence only one machine, and its node is not configured: set pcmk_host_list";
}

AgentFacts parse_facts(std::string_view xml) {
  AgentFacts facts;
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return facts;
  const auto root = document.document_element();
  for (const auto action : root.child("actions").children("action")) {
    const std::string name = action.attribute("name").value();
    facts.actions.insert(name);
    if (action.attribute("on_target").as_bool()) facts.on_target.insert(name);
    if (name == "on" && action.attribute("automatic").as_bool()) facts.unfences = true;
  }
  for (const auto parameter : root.child("parameters").children("parameter")) {
    const std::string name = parameter.attribute("name").value();
    const std::string_view standard = parameter.child("content").attribute("default").value();
    facts.cycles = facts.cycles || (name == "method" && standard == "cycle");
    facts.parameters.insert(name);
  }
  facts.known = !facts.actions.empty();
  return facts;
}

AgentFacts test_facts(const Device& device) {
  AgentFacts facts{true, {"off", "on", "reboot", "metadata"}, {}, false};
  if (device.parameters.count("status_command") != 0) facts.actions.insert("status");
  if (device.parameters.count("monitor_command") != 0) facts.actions.insert("monitor");
  return facts;
}

std::string test_metadata() {
  return R"(<?xml version="1.0"?>
<resource-agent name="fence_test" shortdesc="Runs a configured command as a fencing device">
  <longdesc>Built in. Runs a command for each action: for tests, laboratories and devices that a script can drive.
The command is split on white space; there is no shell. %a stands for the action, %n for the node (or what
pcmk_host_map gives for it). Exit status 0 is success.</longdesc>
  <parameters>
    <parameter name="command" required="1" unique="0">
      <getopt mixed="--command"/><content type="string"/>
      <shortdesc lang="en">Program with arguments, for off, on and reboot</shortdesc>
    </parameter>
    <parameter name="status_command" required="0" unique="0">
      <getopt mixed="--status-command"/><content type="string"/>
      <shortdesc lang="en">Program with arguments that tells whether the node has power: exit status 0 on, 2 off</shortdesc>
    </parameter>
    <parameter name="monitor_command" required="0" unique="0">
      <getopt mixed="--monitor-command"/><content type="string"/>
      <shortdesc lang="en">Program with arguments that tells whether the device itself works: exit status 0</shortdesc>
    </parameter>
  </parameters>
  <actions>
    <action name="on" automatic="0"/>
    <action name="off"/>
    <action name="reboot"/>
    <action name="status"/>
    <action name="monitor"/>
    <action name="metadata"/>
  </actions>
</resource-agent>
)";
}

bool is_agent_type(std::string_view type) { return type.starts_with("fence_") && is_plain_name(type); }

Result<AgentProgram> find_program(const std::string& type, const Paths& paths, Files& files) {
  if (is_agent_type(type)) {
    const std::string path = paths.fence_agents + "/" + type;
    if (files.status(path)) return AgentProgram{path, ""};
    return fail(Errc::kNotFound, "fence agent {} is not installed: no program {}", type, path);
  }
  const std::string_view name = type;
  const std::size_t slash = name.find('/');
  const bool valid =
      is_plain_name(name.substr(0, slash)) && (slash == name.npos || is_plain_name(name.substr(slash + 1)));
  if (!valid || type == kGlueAdapter)
    return fail(Errc::kInvalidArgument, "\"{}\" is not a fencing device type; see crm ra list stonith", type);
  const std::string prefix = fmt::format("{}/{}", paths.tools, kPluginPrefix);
  if (slash == name.npos && files.status(prefix + type)) return AgentProgram{prefix + type, ""};
  const std::string adapter = prefix + std::string(kGlueAdapter);
  if (files.status(adapter)) return AgentProgram{adapter, type};
  return fail(Errc::kNotFound, "fencing plugin {} is not installed; see crm ra list stonith", type);
}

ProcessSpec with_environment(ProcessSpec spec, const Paths& paths, const lrmd::Environment& inherited) {
  lrmd::Environment all = lrmd::common_environment(paths, inherited);
  // With this, fence agents drop their own login and power timeouts and leave the limit to us.
  all["PCMK_service"] = "pacemaker-fenced";
  spec.environment.assign(all.begin(), all.end());
  return spec;
}

ProcessSpec metadata_spec(const std::string& program, const std::string& plugin) {
  ProcessSpec spec;
  spec.argv = {program, "-o", "metadata"};
  spec.input = "action=metadata\n";
  if (!plugin.empty()) spec.input += "plugin=" + plugin + "\n";
  spec.output_limit = kLongestAnswer;
  return spec;
}

Result<ProcessSpec> device_spec(const Device& device, const AgentFacts& facts, const std::string& action,
                                const std::string& target, const Paths& paths, const AgentProgram& program) {
  if (!device.defect.empty()) {
    return fail(Errc::kInvalidConfig, "device {} cannot be used: {}", device.id, device.defect);
  }
  if (target.find_first_of("\n\r") != std::string::npos) {
    return fail(Errc::kInvalidArgument, "the target's name holds a line break");
  }
  if (device.type == kTestAgent) return test_spec(device, action, target);
  if (program.path.empty() && !is_agent_type(device.type)) {
    return fail(Errc::kInvalidConfig, "device {} has the type \"{}\", which is not a valid fence agent name",
                device.id, device.type);
  }
  ProcessSpec spec;
  spec.argv = {program.path.empty() ? paths.fence_agents + "/" + device.type : program.path};
  spec.urgent = true;
  if (action == "list") spec.output_limit = kLongestAnswer;
  spec.input = "action=" + called_for(device, action) + "\n";
  const auto is_outlet = [](const std::string& name) { return name == "plug" || name == "port"; };
  auto parameters = device.parameters;
  std::erase_if(parameters, [&](const auto& parameter) {
    return is_outlet(parameter.first) && (parameter.second.empty() || parameter.second == "dynamic");
  });
  if (!program.plugin.empty()) parameters["plugin"] = program.plugin;
  // Some agents fence the machine in `nodename`, so a configured one can stand for only one node.
  if (!target.empty() && !names_only(device, target)) parameters.erase("nodename");
  for (const auto& [name, value] : parameters) spec.input += fmt::format("{}={}\n", name, value);
  if (target.empty()) return spec;
  const std::string argument = host_argument(device, facts);
  if (argument != "nodename" && !parameters.contains("nodename")) spec.input += "nodename=" + target + "\n";
  // Agents take plug and port for one option, so a second line would override the configured outlet.
  const bool configured = is_outlet(argument) ? !fixed_outlet(device).empty() : parameters.contains(argument);
  if (!argument.empty() && !configured) {
    spec.input += argument + "=" + device.port_of(target) + "\n";
  }
  return spec;
}

std::set<std::string> parse_list(std::string_view output) {
  const std::vector<std::string> names = split(output, " ,;\t\r\n");
  return {names.begin(), names.end()};
}

}  // namespace systole::stonith
