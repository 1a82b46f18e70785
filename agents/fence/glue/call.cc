#include "agents/fence/glue/call.h"

#include <sstream>

#include "lrmd/glue_plugins.h"

namespace systole::fence::glue {
namespace {

constexpr const char* kStonith = "/usr/sbin/stonith";
// The last directory has ha_log.sh, with which external plugins log.
constexpr const char* kSearchPath = "/usr/sbin:/usr/bin:/sbin:/bin:/usr/share/cluster-glue";

std::string take(std::map<std::string, std::string>& parameters, const std::string& name) {
  auto entry = parameters.extract(name);
  return entry ? std::move(entry.mapped()) : std::string();
}

Result<std::vector<std::string>> arguments_for(const Call& call) {
  using Words = std::vector<std::string>;
  const bool external = call.plugin.starts_with(lrmd::kGlueExternal);
  const std::string script = lrmd::kGluePlugins + call.plugin;
  if (call.action == "metadata") return Words{kStonith, "-t", call.plugin, "-m"};
  if (call.action == "monitor" || call.action == "list") {
    const bool list = call.action == "list";
    if (external) return Words{script, list ? "gethosts" : "status"};
    return Words{kStonith, "-t", call.plugin, "-E", list ? "-l" : "-S"};
  }
  if (call.action != "reboot" && call.action != "off" && call.action != "on") {
    return fail(Errc::kUnsupported, "action \"{}\" is not supported; use reboot, off, on, list or monitor",
                call.action);
  }
  if (call.target.empty() || call.target.front() == '-' || call.target.find('=') != std::string::npos)
    return fail(Errc::kInvalidArgument, "{} needs the name of a node in plug or nodename", call.action);
  const std::string action = call.action == "reboot" ? "reset" : call.action;
  if (external) return Words{script, action, call.target};
  return Words{kStonith, "-t", call.plugin, "-E", "-T", action, call.target};
}

}  // namespace

Result<Call> parse_call(std::string_view input) {
  Call call;
  std::istringstream lines{std::string(input)};
  int number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (line.empty() || line.front() == '#') continue;
    const std::size_t equals = line.find('=');
    if (equals == 0 || equals == std::string::npos || line.find('\0') != std::string::npos)
      return fail(Errc::kParse, "line {} of the input is not NAME=VALUE", number);
    call.parameters[line.substr(0, equals)] = line.substr(equals + 1);
  }
  call.plugin = take(call.parameters, "plugin");
  call.action = take(call.parameters, "action");
  const std::string plug = take(call.parameters, "plug"), node = take(call.parameters, "nodename");
  call.target = plug.empty() ? node : plug;
  if (!lrmd::is_glue_name(call.plugin))
    return fail(Errc::kInvalidArgument, "plugin=TYPE is missing or invalid; stonith -L lists the types");
  return call;
}

Result<Command> command_for(const Call& call, const std::string& tools,
                            const std::vector<std::string>& inherited) {
  auto argv = arguments_for(call);
  if (!argv) return fail(argv.error());
  std::map<std::string, std::string> variables = call.parameters;
  variables["PATH"] = tools + ":" + kSearchPath;
  for (const std::string& variable : inherited) {
    if (variable.starts_with("PATH=")) variables["PATH"] += ":" + variable.substr(5);
    if (const std::size_t equals = variable.find('='); equals != std::string::npos)
      variables.try_emplace(variable.substr(0, equals), variable.substr(equals + 1));
  }
  variables["HOME"] = "/root";
  variables["LC_ALL"] = "C";
  Command command{std::move(*argv), {}};
  for (const auto& [name, value] : variables)
    command.environment.push_back(fmt::format("{}={}", name, value));
  return command;
}

std::string host_lines(const std::string& output) {
  std::string lines;
  std::istringstream words(output);
  for (std::string host; words >> host;) lines += host + ",\n";
  return lines;
}

}  // namespace systole::fence::glue
