#include "agents/process/keeper.h"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include <csignal>
#include <cstring>
#include <map>

#include "agents/process/record.h"
#include "base/os/log_writer.h"
#include "base/os/pipes.h"
#include "base/os/process/child.h"
#include "base/secrets.h"

namespace systole::agents::process {
namespace {

using Pace = std::chrono::steady_clock;

// The output of a program that runs is stored for a start that fails, so the pauses can grow with its age.
constexpr Milliseconds kShortestPause{250}, kLongestPause{10'000};
// This is journald's default for a service. The daemon's unit has lifted it, because all programs share that
// unit.
constexpr int kMostLines = 10'000;
constexpr Seconds kPeriodOfLines{30};
constexpr std::size_t kKeptOutput = 2048, kLongestLoggedLine = 4096, kPipeSize = 65536;
// What the keeper writes to the agent when the program runs. Anything else is an error. It closes the pipe
// when the program has ended.
constexpr std::string_view kLaunched = "\n";

void tell(const Fd& pipe, std::string_view text) {
  [[maybe_unused]] const ssize_t written = ::write(pipe.get(), text.data(), text.size());
}

// What one write has put there. Empty at the end, or if a pipe that does not block has nothing.
std::string hear(const Fd& pipe) {
  std::string text(kPipeSize, '\0');
  const ssize_t size = ::read(pipe.get(), text.data(), text.size());
  text.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
  return text;
}

// The journal is preferred to syslog, because its entries can name the resource in a field.
LogTargets output_targets(const std::string& name) {
  if (const char* file = std::getenv("SYSTOLE_LOG"); file != nullptr && *file != '\0')
    return {.file = file, .journal = ""};
  if (::access(kJournalSocket, F_OK) == 0) return {.syslog = true, .journal = kJournalSocket};
  if (::access("/dev/log", F_OK) == 0) return {.syslog = true, .journal = ""};
  return {.file = fmt::format("/var/log/systole-{}.log", name), .journal = ""};
}

// A log that stands still loses lines, and holds up neither the program nor the keeper.
class OutputLog {
 public:
  explicit OutputLog(std::string name) : name_(std::move(name)) {
    program_invocation_short_name = name_.data();
    const std::string node = parameter("CRM_meta_on_node", "-");
    const LogTargets targets = output_targets(name_);
    is_limited_ = targets.syslog;
    try {
      writer_.emplace(targets, node);
    } catch (const std::exception&) {
      writer_.emplace(LogTargets{.syslog = true, .journal = ""}, node);
    }
    writer_->start();
    log_ = Logger(writer_->sink(), "output").about(parameter("CRM_meta_on_node"), name_);
  }

  void add(std::string_view text) {
    for (const char character : text) {
      // The program must not be able to write terminal codes into the log.
      if (character != '\n' && character != '\r')
        line_ += static_cast<unsigned char>(character) < ' ' && character != '\t' ? '?' : character;
      if (character == '\n' || line_.size() == kLongestLoggedLine) end_line();
    }
  }
  void end_line() {
    if (line_.empty()) return;
    const std::string line = without_secrets(std::exchange(line_, {}), parameters_);
    if (admits_line()) log_.info("{}", line);
    last_.append(line).append("\n");
    last_.erase(0, last_.size() - std::min(last_.size(), kKeptOutput));
  }
  const std::string& last() const { return last_; }

 private:
  // One program must not push everything else out of the system's log.
  bool admits_line() {
    if (!is_limited_) return true;
    const auto now = Pace::now();
    if (now >= period_ends_) {
      period_ends_ = now + kPeriodOfLines;
      lines_ = 0;
    }
    if (++lines_ == kMostLines + 1)
      log_.warning("The program has written {} lines within {} s, so its output is dropped for the next {} s",
                   kMostLines, kPeriodOfLines.count(),
                   std::chrono::ceil<Seconds>(period_ends_ - now).count());
    return lines_ <= kMostLines;
  }

  std::string name_, line_, last_;
  bool is_limited_ = false;
  Pace::time_point period_ends_;
  std::int64_t lines_ = 0;  // In this period.
  // Those in which a password may stand.
  std::map<std::string, std::string> parameters_{{"arguments", parameter("arguments")},
                                                 {"environment", parameter("environment")}};
  std::optional<LogWriter> writer_;
  Logger log_;
};

// Returns the program's status when no descendant is left.
int keep(Record record, const std::string& path, OutputLog& log, Fd output, const Fd& signals, Fd agent) {
  ::fcntl(output.get(), F_SETFL, O_NONBLOCK);
  const auto has_new_output = [&] { return agent.open() && log.last() != record.last_output; };
  const auto began = Pace::now();
  auto next_store = began;
  for (bool has_children = true; has_children;) {
    std::array<pollfd, 2> ready{{{signals.get(), POLLIN, 0}, {output.get(), POLLIN, 0}}};
    ::poll(ready.data(), ready.size(), has_new_output() ? static_cast<int>(kShortestPause.count()) : -1);
    if (ready[1].revents == POLLHUP) output.reset();
    if (ready[0].revents != 0) hear(signals);
    pid_t child = 0;
    for (int status = 0; (child = ::waitpid(-1, &status, WNOHANG)) > 0;)
      if (child == record.program && !record.status) record.status = status;
    has_children = child == 0;
    log.add(hear(output));  // After the reaping, so that it has the last words of those that have ended.
    const bool is_an_end = (record.status && agent.open()) || !has_children;
    if (is_an_end) log.end_line();
    if (!is_an_end && (!has_new_output() || Pace::now() < next_store)) continue;
    if (agent.open()) record.last_output = log.last();
    if (!has_children) record.keeper = 0;
    (void)store(record, path);  // Without it, a monitor or a stop finds out from the list of processes.
    next_store =
        Pace::now() + std::clamp<Duration>((Pace::now() - began) / 10, kShortestPause, kLongestPause);
    if (record.status) agent.reset();
  }
  return record.status.value_or(0);
}

Result<int> run_keeper(const Program& program, const Family& family, const std::string& name,
                       const std::string& path, Fd& agent) {
  // Until it has the mark, it stays in the agent's process group. So if the start is killed, the keeper
  // either dies with it or is found by the stop.
  if (auto joined = family.join(); !joined) return fail(joined.error());
  const auto failure = [](int error) {
    return fail(Errc::kIo, "cannot start the program's keeper: {}", std::strerror(error));
  };
  const auto detached = set_up_process(ChildSetup::detached(agent.get()));
  if (!detached) return failure(detached.error().number);
  ::prctl(PR_SET_NAME, "systole-keeper");
  for (int number = 1; number < NSIG; ++number) std::signal(number, number == SIGCHLD ? SIG_DFL : SIG_IGN);
  const sigset_t children = signal_set({SIGCHLD});
  ::sigprocmask(SIG_BLOCK, &children, nullptr);
  const Fd signals(::signalfd(-1, &children, SFD_CLOEXEC));
  Pipe output;
  if (!signals.open() || !output.open() || ::prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) return failure(errno);
  // Many programs open /dev/stdout anew, which only the pipe's owner may do.
  if (program.account && ::fchown(output.write.get(), program.account->uid, program.account->gid) != 0)
    return fail(Errc::kDenied, "cannot become the user {}: {}", parameter("user", "root"),
                std::strerror(errno));
  const auto started = start_program(program, output.write.get());
  if (!started) return fail(started.error());
  output.write.reset();
  const Record record{.keeper = ::getpid(), .program = *started};
  // Without a record the start fails. The keeper stays for the stop that follows.
  const auto stored = store(record, path);
  tell(agent, stored ? kLaunched : stored.error().message);
  OutputLog log(name);
  const int status = keep(record, path, log, std::move(output.read), signals, std::move(agent));
  Family::leave();  // That tells a stop that nothing is left, even if the log's disk hangs.
  return status;
}

}  // namespace

Result<void> launch(const Program& program, const Family& family, const std::string& name,
                    const std::string& record) {
  if (const std::string file = output_targets(name).file;
      !file.empty() && std::getenv("SYSTOLE_LOG") == nullptr)
    say(fmt::format("This host has no syslog, so the program's output goes to {}", file));
  Pipe pipe;
  if (!pipe.open()) return fail(Errc::kIo, "cannot make a pipe: {}", std::strerror(errno));
  const auto keeper = fork_copy({}, [&] {
    pipe.read.reset();
    const auto kept = run_keeper(program, family, name, record, pipe.write);
    // The daemon sees only the keeper's end if a script runs this agent, and must be able to tell a crash.
    if (kept) ::_exit(WIFSIGNALED(*kept) ? 128 + WTERMSIG(*kept) : WEXITSTATUS(*kept));
    Family::leave();  // A monitor that follows the failed start can come before this process has ended.
    tell(pipe.write, kept.error().message);
  });
  if (!keeper) return fail(Errc::kIo, "cannot start a process: {}", keeper.error().text());
  pipe.write.reset();
  if (const std::string answer = hear(pipe.read); answer != kLaunched)
    return fail(Errc::kIo, "{}", answer.empty() ? "the program's keeper was killed" : answer);
  pollfd closed{pipe.read.get(), POLLIN, 0};
  if (::poll(&closed, 1, static_cast<int>(program.start_wait.count())) == 0) return {};
  const Record ended = load_record(record);
  return fail(Errc::kIo, "{}{} {}",
              ended.status == 0 ? "the program must stay in the foreground, but " : "while it was starting, ",
              program.words.front(), ended.describe_end());
}

}  // namespace systole::agents::process
