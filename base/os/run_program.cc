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
#include "base/os/child_end.h"
#include "base/os/fd.h"
#include "base/os/pipes.h"
#include "base/os/process/child.h"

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
  ::fcntl(pipe.get(), F_SETFL, 0);
  fork_orphan({.grouping = ChildSetup::Grouping::kOwnSession,
               .streams = {pipe.get(), ChildSetup::kNull, ChildSetup::kNull},
               .close_others = true,
               .directory = "/"},
              [] { ::execl("/bin/cat", "cat", static_cast<char*>(nullptr)); });
}

ChildSetup setup_for(const ProgramCall& call, const Streams& streams) {
  using enum ProgramCall::Capture;
  ChildSetup setup{.restored = signal_set({SIGPIPE}), .close_others = true, .user = call.identity};
  if (call.own_session) setup.grouping = ChildSetup::Grouping::kOwnSession;
  const auto give = [&](const Fd& pipe, std::size_t standard) {
    // A script may open /dev/stdin or /dev/stdout anew, which only the pipe's owner may do.
    if (setup.user) std::ignore = ::fchown(pipe.get(), setup.user->uid, setup.user->gid);
    setup.streams.at(standard) = pipe.get();
  };
  give(streams.input.theirs(), STDIN_FILENO);
  if (call.capture != kNothing) give(streams.output.pipe.theirs, STDOUT_FILENO);
  if (call.capture == kMerged) give(streams.output.pipe.theirs, STDERR_FILENO);
  if (call.capture == kApart) give(streams.errors.pipe.theirs, STDERR_FILENO);
  return setup;
}

Result<pid_t> start_program(const ProgramCall& call, Streams& streams) {
  const auto failure = [&](int error) {
    return fail(error == ENOENT ? Errc::kNotFound : Errc::kIo, "Could not run {}: {}", call.words.front(),
                std::strerror(error));
  };
  if (!streams.input.open() || !streams.output.open() || !streams.errors.open()) return failure(errno);
  streams.input.send(call.input);
  streams.input.end();
  const auto pid = start_child(
      {.words = call.words, .environment = call.environment, .may_be_shell_text = call.may_be_shell_text},
      setup_for(call, streams));
  if (!pid) return failure(pid.error().number);
  streams.output.pipe.theirs.reset();
  streams.errors.pipe.theirs.reset();
  return *pid;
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
  if (!status && call.last_words != nullptr) *call.last_words = streams.output.kept + streams.errors.kept;
  if (!status) return fail(status.error());
  if (call.capture != ProgramCall::Capture::kApart && streams.output.pipe.ours.open())
    discard_the_rest(streams.output.pipe.ours);
  const int signal = WIFSIGNALED(*status) ? WTERMSIG(*status) : 0;
  return ProgramEnd{signal == 0 ? WEXITSTATUS(*status) : 128 + signal, std::move(streams.output.kept),
                    std::move(streams.errors.kept), signal};
}

}  // namespace systole
