#include "base/os/run_program.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <tuple>

#include <fcntl.h>
#include <grp.h>
#include "base/os/child_end.h"
#include "base/os/descriptors.h"
#include "base/os/exec_arguments.h"
#include "base/os/fd.h"
#include "base/os/pipes.h"

namespace systole {
namespace {

constexpr std::size_t kOutputAllowed = 64 << 20;

// What the program prints on one stream.
struct Printed {
  ProgramPipe pipe;
  std::string kept;
  std::size_t size = 0;

  bool open() { return pipe.open(ProgramPipe::Direction::kFromProgram); }
  // Takes what the pipe holds now, and no more, because a writer may never pause. Closes it after its last
  // writer.
  void take(std::size_t most_kept) {
    pollfd state{pipe.ours.get(), POLLIN, 0};
    if (TEMP_FAILURE_RETRY(::poll(&state, 1, 0)) <= 0) return;
    int held = 0;
    ::ioctl(state.fd, FIONREAD, &held);
    std::string text(static_cast<std::size_t>(held), '\0');
    text.resize(static_cast<std::size_t>(std::max<ssize_t>(::read(state.fd, text.data(), text.size()), 0)));
    size += text.size();
    kept.append(text, 0, most_kept - kept.size());
    if ((state.revents & POLLHUP) != 0) pipe.ours.reset();
  }
};

struct Streams {
  ProgramInput input;
  Printed output, errors;
};

// A process that the program has left running still has the pipe, and would die of SIGPIPE when it next
// prints. So `cat` takes our place. It is nobody's child here, and ends with the pipe's last writer.
void discard_the_rest(const Fd& pipe) {
  const pid_t pid = ::fork();
  if (pid > 0) TEMP_FAILURE_RETRY(::waitpid(pid, nullptr, 0));
  if (pid != 0) return;
  ::setsid();
  if (::fork() != 0) ::_exit(0);
  ::dup2(pipe.get(), STDIN_FILENO);
  ::fcntl(STDIN_FILENO, F_SETFL, 0);
  const int nothing = ::open("/dev/null", O_WRONLY);
  for (const int standard : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(nothing, standard);
  if (::chdir("/") == 0 && close_descriptors(Closing::kNow, STDERR_FILENO + 1))
    ::execl("/bin/cat", "cat", static_cast<char*>(nullptr));
  ::_exit(127);
}

// In the child of a process that may have threads: nothing here may allocate.
bool prepare_child(const ProgramCall& call, const Streams& streams) {
  using enum ProgramCall::Capture;
  if (call.own_session) ::setsid();
  ::signal(SIGPIPE, SIG_DFL);
  const auto& who = call.identity;
  const auto give = [&](const Fd& pipe, int standard) {
    // A script may open /dev/stdin or /dev/stdout anew, which only the pipe's owner may do.
    if (who) std::ignore = ::fchown(pipe.get(), who->user, who->group);
    ::dup2(pipe.get(), standard);
  };
  give(streams.input.theirs(), STDIN_FILENO);
  if (call.capture != kNothing) give(streams.output.pipe.theirs, STDOUT_FILENO);
  if (call.capture == kMerged) give(streams.output.pipe.theirs, STDERR_FILENO);
  if (call.capture == kApart) give(streams.errors.pipe.theirs, STDERR_FILENO);
  if (!close_descriptors(Closing::kAtExec, STDERR_FILENO + 1)) return false;
  return !who || (::setgroups(1, &who->group) == 0 && ::setgid(who->group) == 0 && ::setuid(who->user) == 0);
}

Result<pid_t> start_program(ProgramCall& call, Streams& streams) {
  const auto failure = [&](int error) {
    return fail(error == ENOENT ? Errc::kNotFound : Errc::kIo, "Could not run {}: {}", call.words.front(),
                std::strerror(error));
  };
  int ends[2];
  if (!streams.input.open() || !streams.output.open() || !streams.errors.open() ||
      ::pipe2(ends, O_CLOEXEC) != 0)
    return failure(errno);
  Fd from_child(ends[0]), to_parent(ends[1]);  // Carries errno if the program does not start.
  streams.input.send(call.input);
  streams.input.end();
  const std::vector<char*> arguments = pointers_to(call.words);
  const std::vector<char*> variables =
      call.environment ? pointers_to(*call.environment) : std::vector<char*>();
  const auto execute =
      call.may_be_shell_text || call.words.front().find('/') == std::string::npos ? ::execvpe : ::execve;
  const pid_t pid = ::fork();
  if (pid < 0) return failure(errno);
  int error = 0;
  if (pid == 0) {
    if (prepare_child(call, streams))
      execute(arguments[0], arguments.data(), call.environment ? variables.data() : environ);
    error = errno;
    ::_exit(::write(to_parent.get(), &error, sizeof error) > 0 ? 0 : 127);
  }
  to_parent.reset();
  streams.output.pipe.theirs.reset();
  streams.errors.pipe.theirs.reset();
  if (TEMP_FAILURE_RETRY(::read(from_child.get(), &error, sizeof error)) <= 0) return pid;
  ::waitpid(pid, nullptr, 0);
  return failure(error);
}

// The status that waitpid() gives.
Result<int> await_program(const ProgramCall& call, pid_t pid, Streams& streams) {
  const auto began = std::chrono::steady_clock::now();
  const Fd process = child_end(pid);
  std::optional<Error> problem;
  for (;;) {
    int status = 0;
    const pid_t ended = ::waitpid(pid, &status, WNOHANG);
    if (ended < 0)
      return fail(Errc::kIo, "Could not wait for {}: {}", call.words.front(), std::strerror(errno));
    streams.input.flush();
    streams.output.take(call.most_kept);
    streams.errors.take(call.most_kept);
    if (ended == pid && !problem) return status;
    if (ended == pid) return fail(problem->code, "{} {}", call.words.front(), problem->message);
    if (streams.output.size + streams.errors.size > kOutputAllowed)
      problem = {Errc::kIo, fmt::format("printed more than {} MiB", kOutputAllowed >> 20)};
    if (call.timeout && std::chrono::steady_clock::now() - began > *call.timeout)
      problem = {Errc::kTimeout, fmt::format("did not finish within {} s", to_ms(*call.timeout) / 1000)};
    if (problem) ::kill(call.own_session ? -pid : pid, SIGKILL);
    pollfd events[] = {{process.get(), POLLIN, 0},
                       streams.input.room(),
                       {streams.output.pipe.ours.get(), POLLIN, 0},
                       {streams.errors.pipe.ours.get(), POLLIN, 0}};
    ::poll(events, std::size(events), kChildPollInterval.count());
  }
}

}  // namespace

Result<ProgramEnd> run_program(ProgramCall call) {
  if (call.words.empty()) return fail(Errc::kInvalidArgument, "The command is empty");
  Streams streams;
  const auto status =
      start_program(call, streams).and_then([&](pid_t pid) { return await_program(call, pid, streams); });
  if (!status) return fail(status.error());
  if (call.capture != ProgramCall::Capture::kApart && streams.output.pipe.ours.open())
    discard_the_rest(streams.output.pipe.ours);
  const int signal = WIFSIGNALED(*status) ? WTERMSIG(*status) : 0;
  return ProgramEnd{signal == 0 ? WEXITSTATUS(*status) : 128 + signal, std::move(streams.output.kept),
                    std::move(streams.errors.kept), signal};
}

}  // namespace systole
