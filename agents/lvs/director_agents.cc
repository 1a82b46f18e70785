// ocf:systole:LVS and ocf:systole:ldirectord. Both run `ldirectord --resource NAME COMMAND`, which reads the
// parameters from the environment and exits with an OCF code.

#include <array>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "agents/lvs/agent.h"
#include "base/os/run_program.h"

namespace systole::agents {
namespace {

using balancer::kDefaultConfigFile;

constexpr const char* kDebianProgram = "/usr/sbin/ldirectord";

// Agents are in PREFIX/agents/systole, or in a build's resource.d/systole; programs are in bin beside those.
std::string own_director() {
  std::error_code error;
  const auto agent = std::filesystem::read_symlink("/proc/self/exe", error);
  return agent.parent_path().parent_path().parent_path() / "bin" / "ldirectord";
}

// A node has one director for a resource, whichever instance of a clone it runs.
std::string resource_name() {
  const char* variable = std::getenv("OCF_RESOURCE_INSTANCE");
  const std::string name = variable != nullptr && *variable != '\0' ? variable : "default";
  return name.substr(0, name.find(':'));
}

// Copies the director's messages to the log. The last one says why a command failed.
void relay_messages(const std::string& messages, bool failed) {
  std::istringstream lines(messages);
  std::string last;
  for (std::string line; std::getline(lines, line); last = line)
    if (!last.empty()) say(last);
  if (!last.empty()) (failed ? exit_reason : say)(last);
}

Ocf run_director(const std::string& program, std::string_view action) {
  std::string command(action);
  if (action == "monitor") command = "status";
  if (action == "validate-all") command = "validate";
  const auto end = run_program(
      {.words = {program, "--resource", resource_name(), command}, .capture = ProgramCall::Capture::kMerged});
  if (!end) {
    exit_reason(end.error().message);
    return end.error().code == Errc::kNotFound ? Ocf::kNotInstalled : Ocf::kGeneric;
  }
  const bool is_ocf =
      end->code <= static_cast<int>(Ocf::kNotRunning) || end->code == static_cast<int>(Ocf::kDegraded);
  const Ocf code = is_ocf ? static_cast<Ocf>(end->code) : Ocf::kGeneric;
  if (action != "monitor" || (code != Ocf::kSuccess && code != Ocf::kNotRunning))
    relay_messages(end->output, code != Ocf::kSuccess);
  return code;
}

Ocf ldirectord_action(std::string_view action) {
  const std::string program = parameter("ldirectord", kDebianProgram);
  std::error_code error;
  const bool ours = program == kDebianProgram || std::filesystem::equivalent(program, own_director(), error);
  if (!ours && action != "stop" && action != "monitor") {
    exit_reason(fmt::format(
        "This agent runs only Systole's ldirectord; to run {}, use ocf:heartbeat:ldirectord", program));
    return Ocf::kNotConfigured;
  }
  ::setenv("OCF_RESKEY_configfile", parameter("configfile", kDefaultConfigFile).c_str(), 1);
  return run_director(own_director(), action);
}

}  // namespace

Agent lvs_agent() {
  Agent agent{
      "LVS", "Load balancer (IPVS director)",
      "Balances a virtual service over real servers with the kernel's IPVS, and checks their health. The "
      "service is given by parameters or by a file. Changes apply without dropping connections."};
  for (const balancer::Parameter& text : balancer::parameter_table())
    agent.parameters.push_back({text, false, true});
  agent.reloads = true;
  agent.act = [](std::string_view action) { return run_director(own_director(), action); };
  return agent;
}

Agent ldirectord_agent() {
  Agent agent{
      "ldirectord", "Load balancer configured by ldirectord.cf",
      "Runs Systole's ldirectord with an ldirectord.cf or a keepalived.conf. It takes the parameters of "
      "ocf:heartbeat:ldirectord."};
  for (balancer::Parameter text : balancer::parameter_table()) {
    if (text.name == "configfile") {
      text.default_value = kDefaultConfigFile;
      text.description = "The ldirectord.cf or keepalived.conf that defines the virtual services.";
    }
    if (text.with_file) agent.parameters.push_back({text, false, true});
  }
  agent.parameters.push_back({{"ldirectord", "string", kDebianProgram, "Path of ldirectord",
                               "The default stands for Systole's ldirectord, wherever it is installed. Other "
                               "programs are refused."}});
  agent.reloads = true;
  agent.act = ldirectord_action;
  return agent;
}

}  // namespace systole::agents
