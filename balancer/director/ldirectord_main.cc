// ldirectord: the load balancer's director.
#include <filesystem>

#include "balancer/config/parameter_table.h"
#include "balancer/director/commands.h"
#include "base/version.h"

namespace systole::balancer {
namespace {

constexpr const char* kUsage = R"(Usage: ldirectord [OPTIONS] [--] [CONFIGURATION] COMMAND
       ldirectord --print-table [CONFIGURATION]

Checks real servers and keeps the kernel's IPVS table in step with their health.
CONFIGURATION is an ldirectord.cf or a keepalived.conf: a path, or a name in
/etc/ha.d or /etc/ha.d/conf. The default is /etc/ha.d/ldirectord.cf.

Commands:
  start                 Start the director; return when the table is written
  stop                  Stop it (SIGTERM)
  restart               Stop and start it
  try-restart           Restart it if it runs
  reload, force-reload  Read the configuration again (SIGHUP)
  status                Exit with 0 if it runs, 3 if it is stopped, 1 if it died
  validate              Check the configuration

Options:
  -d, --debug           Stay in the foreground and log to standard output
      --dry-run         Run the checks and scripts, but leave the kernel alone
      --print-table     Print the table with all servers healthy, as ipvsadm -Sn does
      --resource NAME   Take the configuration from OCF_RESKEY_* variables
  -h, -?, --help        Print this help
  -v, --version         Print the version
)";

int refuse_usage(std::string_view problem) {
  fmt::print(stderr, "ldirectord: {}; see ldirectord --help\n", problem);
  return 2;
}

void choose_file(Instance& instance, const std::vector<std::string>& operands) {
  const std::filesystem::path given = operands.empty() ? kDefaultConfigFile : operands[0];
  instance.name = "ldirectord." + (operands.empty() ? "ldirectord" : given.filename().string());
  std::filesystem::path file = given;
  std::error_code ignored;
  for (const auto& candidate : {given, "/etc/ha.d" / given, "/etc/ha.d/conf" / given}) {
    if (!std::filesystem::exists(candidate, ignored)) continue;
    file = candidate;
    break;
  }
  instance.configuration = instance.file = std::filesystem::absolute(file, ignored);
}

Parameters parameters_from_environment() {
  Parameters parameters;
  for (const Parameter& parameter : parameter_table()) {
    const char* value = std::getenv(fmt::format("OCF_RESKEY_{}", parameter.name).c_str());
    if (value != nullptr && *value != '\0') parameters[std::string(parameter.name)] = value;
  }
  return parameters;
}

int ldirectord(const std::vector<std::string>& arguments) {
  Instance instance;
  std::vector<std::string> operands;
  bool prints_table = false, takes_options = true;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (!takes_options || !word.starts_with('-')) {
      operands.push_back(word);
    } else if (word == "-h" || word == "-?" || word == "--help" || word == "-v" || word == "--version") {
      std::fputs(word == "-v" || word == "--version" ? "ldirectord (Systole) " SYSTOLE_VERSION "\n" : kUsage,
                 stdout);
      return 0;
    } else if (word == "--resource" && i + 1 < arguments.size()) {
      instance.is_resource = true;
      instance.name = arguments[++i];
    } else if (word == "-d" || word == "--debug") {
      instance.debug = true;
    } else if (word == "--dry-run") {
      instance.dry_run = true;
    } else if (word == "--print-table") {
      prints_table = true;
    } else if (word == "--") {
      takes_options = false;
    } else {
      return refuse_usage(fmt::format("unknown or incomplete option {}", word));
    }
  }
  std::string command;
  if (!prints_table) {
    if (operands.empty() || !is_command(operands.back()))
      return refuse_usage("a command such as start or status must come last");
    command = operands.back();
    operands.pop_back();
  }
  if (operands.size() > (instance.is_resource ? 0U : 1U)) return refuse_usage("too many arguments");
  if (!instance.is_resource) {
    choose_file(instance, operands);
  } else if (instance.name.empty() || instance.name.find('/') != std::string::npos) {
    return refuse_usage("--resource takes a resource's name");
  } else {
    instance.parameters = parameters_from_environment();
  }
  return prints_table ? print_table(instance) : run_ldirectord_command(instance, command);
}

}  // namespace
}  // namespace systole::balancer

int main(int argc, char** argv) { return systole::balancer::ldirectord({argv + 1, argv + argc}); }
