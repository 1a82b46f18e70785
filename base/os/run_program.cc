#include "base/os/run_program.h"

#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "base/os/fd.h"

namespace systole {
namespace {

constexpr off_t kOutputKept = 1 << 20, kOutputAllowed = 64 << 20;

std::vector<char*> pointers_to(std::vector<std::string>& strings) {
  std::vector<char*> pointers;
  pointers.reserve(strings.size() + 1);
  for (std::string& each : strings) pointers.push_back(each.data());
  pointers.push_back(nullptr);
  return pointers;
}

off_t size_of(const Fd& file) {
  struct stat about {};
  return ::fstat(file.get(), &about) == 0 ? about.st_size : 0;
}

Result<pid_t> start_program(ProgramCall& call, const Fd& output) {
  const Fd input(::memfd_create("input", MFD_CLOEXEC));
  if (!output.open() || !input.open() ||
      ::pwrite(input.get(), call.input.data(), call.input.size(), 0) != std::ssize(call.input))
    return fail(Errc::kIo, "Could not run {}: {}", call.words.front(), std::strerror(errno));
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, input.get(), STDIN_FILENO);
  ::posix_spawn_file_actions_adddup2(&files, output.get(), STDOUT_FILENO);
  if (call.with_errors) ::posix_spawn_file_actions_adddup2(&files, output.get(), STDERR_FILENO);
  pid_t pid = 0;
  const int error =
      ::posix_spawnp(&pid, call.words.front().c_str(), &files, nullptr, pointers_to(call.words).data(),
                     call.environment ? pointers_to(*call.environment).data() : environ);
  ::posix_spawn_file_actions_destroy(&files);
  if (error == 0) return pid;
  return fail(error == ENOENT ? Errc::kNotFound : Errc::kIo, "Could not run {}: {}", call.words.front(),
              std::strerror(error));
}

// The status that waitpid() gives.
Result<int> await_program(const ProgramCall& call, pid_t pid, const Fd& output) {
  const auto began = std::chrono::steady_clock::now();
  const Fd process(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));  // Without one, poll() only sleeps.
  std::string problem;
  for (;;) {
    int status = 0;
    const pid_t ended = ::waitpid(pid, &status, WNOHANG);
    if (ended < 0)
      return fail(Errc::kIo, "Could not wait for {}: {}", call.words.front(), std::strerror(errno));
    if (ended == pid && problem.empty()) return status;
    if (ended == pid) return fail(Errc::kIo, "{} {}", call.words.front(), problem);
    if (size_of(output) > kOutputAllowed)
      problem = fmt::format("printed more than {} MiB", kOutputAllowed >> 20);
    if (call.timeout && std::chrono::steady_clock::now() - began > *call.timeout)
      problem = fmt::format("did not finish within {} s", call.timeout->count());
    if (!problem.empty()) ::kill(pid, SIGKILL);
    pollfd exit{process.get(), POLLIN, 0};
    ::poll(&exit, 1, 20);
  }
}

}  // namespace

// Output goes to a file in memory, because a pipe would stay open in what the program leaves running.
Result<ProgramEnd> run_program(ProgramCall call) {
  if (call.words.empty()) return fail(Errc::kInvalidArgument, "The command is empty");
  const Fd output(::memfd_create("output", MFD_CLOEXEC));
  const auto status =
      start_program(call, output).and_then([&](pid_t pid) { return await_program(call, pid, output); });
  if (!status) return fail(status.error());
  ProgramEnd end{WIFEXITED(*status) ? WEXITSTATUS(*status) : 128 + WTERMSIG(*status),
                 std::string(static_cast<std::size_t>(std::min(size_of(output), kOutputKept)), '\0')};
  const ssize_t size = ::pread(output.get(), end.output.data(), end.output.size(), 0);
  end.output.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return end;
}

}  // namespace systole
