#include "cli/agent/descendants.h"

#include <fmt/ranges.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <map>

#include "admin/session/host.h"
#include "base/os/fd.h"
#include "base/os/pipes.h"
#include "base/os/process/child.h"
#include "base/os/process_table.h"
#include "base/text.h"

namespace systole::cli::agent {
namespace {

constexpr Milliseconds kLookAgainAfter{2};

// A Result<ProgramEnd> in a pipe is this, then the output, and then the errors or the failure's message.
struct EndHeader {
  bool ran = false;
  Errc failure = Errc::kIo;
  int code = 0, signal = 0;
  std::size_t output_size = 0;
};

void send_end(const Fd& pipe, const Result<ProgramEnd>& end, const std::string* last_words) {
  const std::string said = last_words != nullptr ? *last_words : "";
  const EndHeader header = end ? EndHeader{true, Errc::kIo, end->code, end->signal, end->output.size()}
                               : EndHeader{false, end.error().code, 0, 0, said.size()};
  std::string bytes(sizeof header, '\0');
  std::memcpy(bytes.data(), &header, sizeof header);
  bytes += end ? end->output + end->errors : said + end.error().message;
  write_all(pipe.get(), bytes);
}

Result<ProgramEnd> receive_end(const Fd& pipe, std::string* last_words) {
  std::string bytes;
  std::array<char, 4096> buffer{};
  for (;;) {
    const ssize_t size = TEMP_FAILURE_RETRY(::read(pipe.get(), buffer.data(), buffer.size()));
    if (size <= 0) break;
    bytes.append(buffer.data(), static_cast<std::size_t>(size));
  }
  EndHeader header;
  if (bytes.size() >= sizeof header) std::memcpy(&header, bytes.data(), sizeof header);
  if (bytes.size() < sizeof header + header.output_size)
    return fail(Errc::kIo, "The process that was to run the agent has ended without a result");
  bytes.erase(0, sizeof header);
  if (!header.ran && last_words != nullptr) *last_words = bytes.substr(0, header.output_size);
  if (!header.ran) return fail(Error{header.failure, bytes.substr(header.output_size)});
  return ProgramEnd{header.code, bytes.substr(0, header.output_size), bytes.substr(header.output_size),
                    header.signal};
}

// The keeper only collects, as init would, because an agent may be waiting for an id to disappear. A child of
// it runs the program. The pipe ends when that child is gone, so that it is never taken for one of the run's.
[[noreturn]] void be_keeper(Fd pipe, const std::function<Result<ProgramEnd>()>& work,
                            const std::string* last_words) {
  if (::prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) ::_exit(1);
  const auto runner = fork_copy({}, [&] { send_end(pipe, work(), last_words); });
  if (!runner) ::_exit(1);
  for (;;) {
    const auto ended = TEMP_FAILURE_RETRY(::wait(nullptr));
    if (ended < 0) ::_exit(0);
    if (ended == *runner) pipe.reset();
  }
}

// The processes that have not ended, by their parents.
std::multimap<pid_t, pid_t> running_children() {
  std::multimap<pid_t, pid_t> children;
  for (const pid_t id : process_ids().value_or(std::vector<pid_t>()))
    if (const auto process = process_stat(id); process && !process->ended)
      children.emplace(process->parent, id);
  return children;
}

// Parents come before their children.
std::vector<pid_t> processes_below(pid_t root) {
  auto children = running_children();
  std::vector<pid_t> found{root};
  for (std::size_t next = 0; next < found.size(); ++next) {
    const auto [first, last] = children.equal_range(found[next]);
    for (auto child = first; child != last; ++child) found.push_back(child->second);
    children.erase(first, last);
  }
  found.erase(found.begin());
  return found;
}

// An id may pass to a foreign process at any time. A descriptor stays with its process, so each is opened
// first, and is used only if its id is still below the keeper afterwards.
Result<void> kill_some_below(pid_t keeper) {
  constexpr std::size_t kMostDescriptors = 256;
  std::vector<std::pair<pid_t, Fd>> held;
  for (const pid_t id : processes_below(keeper)) {
    Fd process(static_cast<int>(::syscall(SYS_pidfd_open, id, 0)));
    if (process.open())
      held.emplace_back(id, std::move(process));
    else if (errno != ESRCH && errno != EINVAL)
      return fail(Errc::kUnsupported, "process {} cannot be opened: {}", id, std::strerror(errno));
    if (held.size() == kMostDescriptors) break;
  }
  const std::vector<pid_t> still = processes_below(keeper);
  for (const auto& [id, process] : held)
    if (std::ranges::count(still, id) > 0 &&
        ::syscall(SYS_pidfd_send_signal, process.get(), SIGKILL, nullptr, 0) != 0 && errno != ESRCH)
      return fail(Errc::kIo, "process {} cannot be killed: {}", id, std::strerror(errno));
  return {};
}

Process process_of(pid_t id) {
  const std::string command = read_file(fmt::format("/proc/{}/cmdline", id)).value_or("");
  return {id, resolved_path(fmt::format("/proc/{}/exe", id)), split(command, std::string_view("\0", 1))};
}

}  // namespace

std::string processes_text(const std::vector<Process>& processes) {
  std::vector<std::string> texts;
  for (const Process& process : processes) {
    const std::string command = fmt::format("{}", fmt::join(process.words, " "));
    texts.push_back(fmt::format("{} ({})", process.id, beginning(trimmed(command), 80)));
  }
  return fmt::format("{}", fmt::join(texts, ", "));
}

Descendants::~Descendants() {
  if (keeper_ == 0) return;
  ::kill(keeper_, SIGKILL);
  TEMP_FAILURE_RETRY(::waitpid(keeper_, nullptr, 0));
}

Result<ProgramEnd> Descendants::run(const ProgramCall& call, const std::function<Result<void>()>& prepare) {
  if (resolved_path("/proc/self") != fmt::format("/proc/{}", ::getpid()))
    return fail(Errc::kIo, "/proc is not mounted, or it shows the processes of another namespace");
  Pipe end;
  if (!end.open()) return fail(Errc::kIo, "Could not make a pipe: {}", std::strerror(errno));
  const auto keeper = fork_copy({.death_signal = SIGKILL}, [&] {
    be_keeper(
        std::move(end.write), [&] { return prepare().and_then([&] { return run_program(call); }); },
        call.last_words);
  });
  if (!keeper) return fail(Errc::kIo, "Could not start a process: {}", keeper.error().text());
  keeper_ = *keeper;
  end.write.reset();
  return receive_end(end.read, call.last_words);
}

bool Descendants::keeper_runs() {
  if (keeper_ != 0 && ::waitpid(keeper_, nullptr, WNOHANG) != 0) keeper_ = 0;
  return keeper_ != 0;
}

std::vector<Process> Descendants::running() {
  // A look at /proc misses a process that forks and ends meanwhile. Only the keeper's end proves that none
  // is left.
  constexpr int kMostLooks = 1000;
  std::vector<Process> processes;
  for (int look = 0; look < kMostLooks && processes.empty() && keeper_runs(); ++look) {
    if (look > 0) sleep_for(kLookAgainAfter);
    for (const pid_t id : processes_below(keeper_)) processes.push_back(process_of(id));
  }
  return processes;
}

Result<void> Descendants::kill() {
  constexpr Seconds kPatience{20};
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  while (keeper_runs()) {
    if (std::chrono::steady_clock::now() > deadline)
      return fail(Errc::kTimeout, "these have not ended {} s after SIGKILL: {}", kPatience.count(),
                  processes_text(running()));
    if (auto sent = kill_some_below(keeper_); !sent) return sent;
    sleep_for(kLookAgainAfter);
  }
  return {};
}

}  // namespace systole::cli::agent
