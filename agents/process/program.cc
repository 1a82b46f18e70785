#include "agents/process/program.h"

#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <map>

#include "agents/variables/variables.h"
#include "base/os/process/child.h"
#include "base/text.h"
#include "cib/document/values.h"

namespace systole::agents::process {
namespace {

constexpr const char* kUsualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

bool can_be_executed(const std::string& path) {
  struct stat file{};
  return ::stat(path.c_str(), &file) == 0 && S_ISREG(file.st_mode) && (file.st_mode & 0111) != 0;
}

Result<std::string> find_command(const std::string& command, const std::string& search_path) {
  if (command.starts_with('/') && can_be_executed(command)) return command;
  if (command.find('/') == std::string::npos)
    for (const std::string& directory : split(search_path, ":"))
      if (std::string path = fmt::format("{}/{}", directory, command);
          path.starts_with('/') && can_be_executed(path))
        return path;
  if (const std::size_t blank = command.find(' ');
      blank != std::string::npos && find_command(command.substr(0, blank), search_path))
    return fail(Errc::kInvalidArgument,
                "the command is only the program, {}; put the rest into the parameter arguments",
                command.substr(0, blank));
  if (!command.starts_with('/'))
    return fail(Errc::kNotFound, "there is no program {} in {}", command, search_path);
  return fail(Errc::kNotFound, "{} {}", command,
              ::access(command.c_str(), F_OK) == 0 ? "is not an executable file" : "does not exist");
}

// Also adds the variables that a login would set.
Result<void> read_account(Program& program, Variables& variables) {
  const std::string user_name = parameter("user"), group_name = parameter("group");
  auto user = user_name.empty() ? find_user(::geteuid()) : find_user(user_name);
  if (const auto number = number_from<uid_t>(user_name); !user && number) user = find_user(*number);
  if (!user && user_name.empty() && group_name.empty()) return {};
  if (!user) return fail(Errc::kNotFound, "the user {} does not exist", parameter("user", "root"));
  variables.insert(
      {{"USER", user->name}, {"LOGNAME", user->name}, {"HOME", user->home}, {"SHELL", user->shell}});
  auto group = group_name.empty() ? user->gid : find_group(group_name);
  if (!group) group = number_from<gid_t>(group_name);
  if (!group) return fail(Errc::kNotFound, "the group {} does not exist", group_name);
  if (user->uid != ::geteuid() || *group != ::getegid())
    program.account = UserIds{user->uid, *group, member_groups(*user, *group)};
  return {};
}

std::optional<int> signal_named(const std::string& given) {
  static const std::map<std::string, int> kSignals{{"term", SIGTERM}, {"int", SIGINT},    {"quit", SIGQUIT},
                                                   {"hup", SIGHUP},   {"usr1", SIGUSR1},  {"usr2", SIGUSR2},
                                                   {"kill", SIGKILL}, {"winch", SIGWINCH}};
  const std::string name = lower_case(given);
  for (const auto& [known, number] : kSignals)
    if (name == known || name == "sig" + known || name == std::to_string(number)) return number;
  return std::nullopt;
}

// What does not depend on the node.
Result<Program> read_settings() {
  const std::string command = parameter("command");
  if (command.empty())
    return fail(Errc::kInvalidArgument, "the parameter command is missing; name the program");
  if (const std::string first = command.substr(0, command.find(' '));
      first.find('/') != std::string::npos && !first.starts_with('/'))
    return fail(Errc::kInvalidArgument, "the command {} is a relative path; give its whole path", command);
  Program program{.directory = parameter("directory", "/")};
  if (!program.directory.starts_with('/'))
    return fail(Errc::kInvalidArgument, "the directory {} is a relative path; give its whole path",
                program.directory);
  const auto wait = cib::parse_duration(parameter("start_wait", "1s"));
  if (!wait || *wait < Milliseconds(0))
    return fail(Errc::kInvalidArgument, "start_wait is \"{}\", which is no duration such as 3s or 200ms",
                parameter("start_wait"));
  program.start_wait = *wait;
  if (const auto signal = read_stop_signal(); !signal) return fail(signal.error());
  auto allowance = read_allowance();
  if (!allowance) return fail(allowance.error());
  program.allowance = std::move(*allowance);
  auto arguments = parameter_words("arguments");
  if (!arguments) return fail(arguments.error());
  program.words = std::move(*arguments);
  program.words.insert(program.words.begin(), command);
  return program;
}

}  // namespace

std::vector<AgentParameter> program_parameters() {
  std::vector<AgentParameter> parameters{
      {{"command", "string", "", "Program",
        "The whole path of the program, or its name in the standard directories. It must stay in the "
        "foreground."},
       true},
      {{"arguments", "string", "", "Arguments",
        "Blanks separate them, and quotes and backslashes work as in a shell. Nothing is expanded, because "
        "no shell reads them."}},
      {{"user", "string", "root", "User", "The program runs as this user, with that user's groups."}},
      {{"group", "string", "", "Group", "The program's primary group. By default it is the user's."}},
      {{"directory", "string", "/", "Working directory", "The directory in which the program starts."}},
      {{"environment", "string", "", "Environment variables",
        "A list of NAME=VALUE, written like the arguments. The program also gets PATH, HOME, USER, LOGNAME, "
        "SHELL and LANG, and nothing else."}},
      {{"stop_signal", "string", "TERM", "Stop signal",
        "A stop sends this signal to the program. Its descendants get it when the program has ended, or "
        "after four fifths of the time until KILL. "
        "Those that remain get KILL 5 s before the stop would time out, or after three quarters of a timeout "
        "below 20 s."}},
      {.text = {"reload_signal", "string", "", "Reload signal",
                "The action reload sends this signal, such as HUP, to the program and to none of its "
                "descendants. Without it, "
                "a reload fails. A change of this parameter restarts nothing."},
       .reloadable = true},
      {{"start_wait", "string", "1s", "Time that a start waits",
        "The start fails if the program ends within this time. A health check is the better way to wait "
        "until it is ready."}},
  };
  parameters.append_range(allowance_parameters());
  return parameters;
}

Result<int> read_stop_signal() {
  const std::string given = parameter("stop_signal", "TERM");
  if (const auto signal = signal_named(given)) return *signal;
  return fail(Errc::kInvalidArgument,
              "stop_signal is \"{}\"; use TERM, INT, QUIT, HUP, USR1, USR2, WINCH or KILL", given);
}

Result<std::optional<int>> read_reload_signal() {
  const std::string given = parameter("reload_signal");
  if (const auto signal = signal_named(given); given.empty() || (signal && signal != SIGKILL)) return signal;
  return fail(Errc::kInvalidArgument,
              "reload_signal is \"{}\"; use HUP, USR1, USR2, WINCH, INT, QUIT or TERM", given);
}

Result<Program> read_program() {
  auto program = read_settings();
  if (!program) return program;
  auto variables = given_variables();
  if (!variables) return fail(variables.error());
  if (const auto known = read_account(*program, *variables); !known) return fail(known.error());
  const char* language = std::getenv("LANG");
  variables->insert({{"PATH", kUsualPath}, {"LANG", language != nullptr ? language : "C.UTF-8"}});
  for (const auto& [name, value] : *variables)
    program->environment.push_back(fmt::format("{}={}", name, value));
  const auto path = find_command(program->words.front(), variables->at("PATH"));
  if (!path) return fail(path.error());
  program->words.front() = *path;
  if (struct stat place{}; ::stat(program->directory.c_str(), &place) != 0 || !S_ISDIR(place.st_mode))
    return fail(Errc::kNotFound, "the directory {} does not exist", program->directory);
  return program;
}

Result<pid_t> start_program(const Program& program, int output) {
  if (const auto allowed = prepare_allowance(program.allowance); !allowed) return fail(allowed.error());
  // It has a session of its own, because a script's `kill 0` must not reach the keeper.
  const auto child = start_child({.words = program.words,
                                  .environment = program.environment,
                                  .before_exec = [&](Executable&) { apply_allowance(program.allowance); }},
                                 {.grouping = ChildSetup::Grouping::kOwnSession,
                                  .restored = every_signal(),
                                  .blocked = signal_set({}),
                                  .streams = {ChildSetup::kInherit, output, output},
                                  .user = program.account,
                                  .directory = program.directory});
  if (child) return *child;
  const StepError error = child.error();
  if (error.concerns_user())
    return fail(Errc::kIo, "cannot become the user {}: {}", parameter("user", "root"), error.text());
  if (error.step == StepError::Step::kDirectory)
    return fail(Errc::kIo, "cannot enter the directory {}: {}", program.directory, error.text());
  if (error.step != StepError::Step::kExec)
    return fail(Errc::kIo, "cannot start a process: {}", error.text());
  return fail(Errc::kIo, "cannot execute {}: {}{}", program.words.front(), error.text(),
              error.number == ENOEXEC  ? "; a script needs a first line such as #!/bin/sh"
              : error.number == ENOENT ? "; the interpreter in its first line is missing"
                                       : "");
}

}  // namespace systole::agents::process
