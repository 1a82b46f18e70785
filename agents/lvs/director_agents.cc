// ocf:systole:LVS and ocf:systole:ldirectord. Both run `ldirectord --resource NAME COMMAND`, which reads the
// parameters from the environment and exits with an OCF code.
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "agents/lvs/agent.h"
#include "base/os/fd.h"

namespace systole::agents {
namespace {

constexpr const char* kDefaultConfigFile = "/etc/ha.d/ldirectord.cf";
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
void relay_messages(const Fd& messages, bool failed) {
  std::ifstream lines(fmt::format("/proc/self/fd/{}", messages.get()));
  std::string last;
  for (std::string line; std::getline(lines, line); last = line)
    if (!last.empty()) say(last);
  if (!last.empty()) (failed ? exit_reason : say)(last);
}

Ocf run_director(std::string program, std::string_view action) {
  std::string option = "--resource", name = resource_name(), command(action);
  if (action == "monitor") command = "status";
  if (action == "validate-all") command = "validate";
  // A file, not a pipe: the director outlives this agent.
  const Fd messages(::memfd_create("messages", MFD_CLOEXEC));
  const std::array<char*, 5> arguments{program.data(), option.data(), name.data(), command.data(), nullptr};
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, messages.get(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&actions, messages.get(), STDERR_FILENO);
  pid_t pid = 0;
  const int problem = posix_spawn(&pid, program.c_str(), &actions, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  if (problem != 0) {
    exit_reason(fmt::format("Could not run {}: {}", program, std::strerror(problem)));
    return problem == ENOENT ? Ocf::kNotInstalled : Ocf::kGeneric;
  }
  int status = -1;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  const bool known = WIFEXITED(status) && WEXITSTATUS(status) <= static_cast<int>(Ocf::kNotRunning);
  const Ocf code = known ? static_cast<Ocf>(WEXITSTATUS(status)) : Ocf::kGeneric;
  if (action != "monitor" || (code != Ocf::kSuccess && code != Ocf::kNotRunning))
    relay_messages(messages, code != Ocf::kSuccess);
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
