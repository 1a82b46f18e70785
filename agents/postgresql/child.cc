#include "agents/postgresql/child.h"

#include <poll.h>
#include <sys/wait.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <thread>

#include "base/os/private_log.h"
#include "base/os/process/child.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

// A failure goes to the child's output, so that the agent never waits for a disk that hangs.
[[noreturn]] void become(const Owner& owner, const Child::Call& call, pid_t agent, int input, int output) {
  using enum ChildSetup::Grouping;
  const bool server = !call.log.empty();
  Variables variables = call.environment;
  variables.insert({{"PATH", "/usr/local/bin:/usr/bin:/bin"}, {"HOME", owner.home}, {"USER", owner.name}});
  if (server)
    variables.insert({{"LANG", "C"}, {"PG_OOM_ADJUST_FILE", "/proc/self/oom_score_adj"}});
  else
    variables["LC_ALL"] = "C";  // The agent reads what a tool prints.
  std::vector<std::string> environment;
  for (const auto& [name, value] : variables) environment.push_back(fmt::format("{}={}", name, value));
  const AsRoot root;
  // When memory runs out, the kernel should end a session, and not the postmaster with all of them.
  auto ready = set_up_process({.grouping = call.own_group ? kOwnGroup : kInherited,
                               .umask = 0077,
                               .oom_score = server ? "-900" : nullptr,
                               .name = server ? "postgres" : nullptr,
                               .streams = {input, output, output},
                               .user = UserIds{owner.uid, owner.gid},  // act_as() has set the groups.
                               .death_signal = server ? 0 : SIGKILL,
                               .directory = call.directory},
                              agent);
  // A stop finds a server by its name and directory, so it has both before it leaves the agent's process
  // group.
  if (ready && server) ready = set_up_process({.grouping = kOwnSession});
  const StepError error = ready ? replace_process({call.words, environment}) : ready.error();
  fmt::print(stderr, "cannot run {}: {}\n", call.words.front(), error.text());
  ::_exit(127);
}

}  // namespace

void pause_for(Duration time) { std::this_thread::sleep_for(time); }

Result<std::unique_ptr<Child>> Child::start(const Owner& owner, const Call& call) {
  ProgramInput input;
  ProgramPipe output;
  const auto failure = [&](int error) {
    return fail(Errc::kIo, "cannot run {}: {}", call.words.front(), std::strerror(error));
  };
  if (call.log.empty()) {
    if (!input.open() || !output.open(ProgramPipe::Direction::kFromProgram)) return failure(errno);
  } else {
    output.theirs = open_private_log(call.log);
    if (!output.theirs.open())
      return fail(Errc::kIo, "cannot write to {}: {}", call.log.string(), std::strerror(errno));
  }
  const pid_t agent = ::getpid();
  const auto pid = fork_copy({}, [&] {
    become(owner, call, agent, call.log.empty() ? input.theirs().get() : ChildSetup::kNull,
           output.theirs.get());
  });
  if (!pid) return failure(pid.error().number);
  return std::make_unique<Child>(*pid, std::move(output.ours), std::move(input), call.own_group);
}

Result<std::unique_ptr<Child>> Child::copy(const std::function<std::string()>& work) {
  ProgramPipe output;
  if (!output.open(ProgramPipe::Direction::kFromProgram))
    return fail(Errc::kIo, "cannot make a process: {}", std::strerror(errno));
  const auto pid = fork_copy({}, [&] {
    output.ours.reset();
    ::dprintf(output.theirs.get(), "%s\n", work().c_str());
  });
  if (!pid) return fail(Errc::kIo, "cannot make a process: {}", pid.error().text());
  return std::make_unique<Child>(*pid, std::move(output.ours));
}

Child::~Child() {
  if (!output_.open() || exit_code()) return;
  if (own_group_) ::kill(-pid_, SIGKILL);
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
}

std::optional<std::string> Child::line(Time deadline) {
  while (unread_.find_first_of("\r\n") == std::string::npos && !closed_) {
    std::array<pollfd, 2> events = {{{output_.get(), POLLIN, 0}, input_.room()}};
    const auto patience = static_cast<int>(std::max<std::int64_t>(0, to_ms(deadline - clock_now())));
    if (::poll(events.data(), events.size(), patience) <= 0) return std::nullopt;
    input_.flush();
    if (events[0].revents == 0) continue;
    std::array<char, 4096> block{};
    const ssize_t got = ::read(output_.get(), block.data(), block.size());
    closed_ = got <= 0;
    if (got > 0) unread_.append(block.data(), static_cast<std::size_t>(got));
  }
  if (unread_.empty()) return std::nullopt;
  const std::size_t end = std::min(unread_.find_first_of("\r\n"), unread_.size());
  std::string found = unread_.substr(0, end);
  unread_.erase(0, end + 1);
  return found;
}

std::optional<int> Child::exit_code() {
  if (int status = 0; !code_ && ::waitpid(pid_, &status, WNOHANG) == pid_)
    code_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  return code_;
}

Result<std::vector<std::string>> Child::finish(Duration limit) {
  const Time deadline = clock_now() + limit;
  std::vector<std::string> lines;
  while (auto next = line(deadline)) lines.push_back(std::move(*next));
  while (!exit_code() && clock_now() < deadline) pause_for(Milliseconds(1));
  if (!code_) return fail(Errc::kTimeout, "no answer within {} s", limit / Seconds(1));
  if (*code_ == 0) return lines;
  return fail(Errc::kIo, "{}", lines.empty() ? fmt::format("exit status {}", *code_) : last_words(lines));
}

Result<std::vector<std::string>> run_tool(const Owner& owner, std::vector<std::string> words, Duration limit,
                                          const Variables& environment) {
  const auto child = Child::start(owner, {.words = std::move(words), .environment = environment});
  if (!child) return fail(child.error());
  (*child)->end_input();
  return (*child)->finish(limit);
}

std::string last_words(const std::vector<std::string>& lines) {
  constexpr std::ptrdiff_t kLines = 3;
  constexpr std::size_t kLongest = 400;
  const std::string all =
      fmt::to_string(fmt::join(lines.end() - std::min(std::ssize(lines), kLines), lines.end(), " "));
  return std::string(beginning(fmt::to_string(fmt::join(split(all), " ")), kLongest));
}

}  // namespace systole::agents::postgresql
