#include "agents/fence/glue/child.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "base/os/fd.h"

namespace systole::fence::glue {
namespace {

constexpr std::size_t kMostOutput = 1 << 20;

std::vector<char*> pointers_to(std::vector<std::string>& strings) {
  std::vector<char*> pointers;
  pointers.reserve(strings.size() + 1);
  for (std::string& each : strings) pointers.push_back(each.data());
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

// Output goes to a file in memory, because a pipe would stay open in what the plugin leaves running.
Result<Ended> run_child(Command command) {
  const Fd output(::memfd_create("output", MFD_CLOEXEC));
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  int error = ::posix_spawn_file_actions_adddup2(&files, output.get(), STDOUT_FILENO);
  pid_t child = 0;
  if (error == 0) {
    error = ::posix_spawn(&child, command.argv.front().c_str(), &files, nullptr,
                          pointers_to(command.argv).data(), pointers_to(command.environment).data());
  }
  ::posix_spawn_file_actions_destroy(&files);
  if (error != 0) return fail(Errc::kIo, "cannot run {}: {}", command.argv.front(), std::strerror(error));
  int status = 0;
  if (::waitpid(child, &status, 0) != child)
    return fail(Errc::kIo, "cannot wait for {}: {}", command.argv.front(), std::strerror(errno));
  Ended ended{WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status),
              std::string(kMostOutput, '\0')};
  const ssize_t size = ::pread(output.get(), ended.output.data(), kMostOutput, 0);
  ended.output.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return ended;
}

}  // namespace systole::fence::glue
