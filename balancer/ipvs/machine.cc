#include "balancer/ipvs/machine.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <sstream>

#include "base/os/fd.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

constexpr std::chrono::seconds kProgramTimeout{15};

Error sysctl_error(const char* verb, std::string name, int number) {
  std::replace(name.begin(), name.end(), '/', '.');
  Errc code = Errc::kIo;
  if (number == ENOENT || number == ENOTDIR) code = Errc::kNotFound;
  if (number == EACCES || number == EPERM || number == EROFS) code = Errc::kDenied;
  if (number == EINVAL) code = Errc::kInvalidArgument;
  return {code, fmt::format("Could not {} the sysctl {}: {}", verb, name, std::strerror(number))};
}

Result<std::string> find_system_program(const std::string& name) {
  for (const char* directory : {"/usr/local/sbin/", "/usr/sbin/", "/sbin/", "/usr/bin/", "/bin/"})
    if (::access((directory + name).c_str(), X_OK) == 0) return directory + name;
  return fail(Errc::kUnsupported, "The program {} is not installed", name);
}

Result<pid_t> spawn_program(const std::string& path, std::vector<std::string> words, int input, int output) {
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  std::string search_path = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";
  const std::array<char*, 2> environment{search_path.data(), nullptr};
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&actions, output, STDERR_FILENO);
  pid_t pid = 0;
  const int problem =
      posix_spawn(&pid, path.c_str(), &actions, nullptr, arguments.data(), environment.data());
  posix_spawn_file_actions_destroy(&actions);
  if (problem != 0) return fail(Errc::kIo, "Could not run {}: {}", path, std::strerror(problem));
  return pid;
}

// False if the time ran out before the end of the output.
bool collect_output(int descriptor, std::string& output) {
  const auto deadline = std::chrono::steady_clock::now() + kProgramTimeout;
  std::array<char, 4096> buffer{};
  while (std::chrono::steady_clock::now() < deadline) {
    pollfd readable{descriptor, POLLIN, 0};
    if (::poll(&readable, 1, 1000) <= 0) continue;
    const ssize_t count = ::read(descriptor, buffer.data(), buffer.size());
    if (count == 0) return true;
    if (count > 0) output.append(buffer.data(), static_cast<std::size_t>(count));
  }
  return false;
}

class RealMachine : public Machine {
 public:
  Result<std::string> read_sysctl(const std::string& name) override {
    const Fd file(::open(("/proc/sys/" + name).c_str(), O_RDONLY | O_CLOEXEC));
    std::array<char, 4096> buffer{};
    const ssize_t count = file.open() ? ::read(file.get(), buffer.data(), buffer.size()) : -1;
    if (count < 0) return fail(sysctl_error("read", name, errno));
    return squeeze_blanks(std::string(buffer.data(), static_cast<std::size_t>(count)));
  }

  Result<void> write_sysctl(const std::string& name, const std::string& value) override {
    const std::string line = value + "\n";
    const Fd file(::open(("/proc/sys/" + name).c_str(), O_WRONLY | O_CLOEXEC));
    if (!file.open() || ::write(file.get(), line.data(), line.size()) < 0)
      return fail(sysctl_error("set", name, errno));
    return {};
  }

  std::vector<std::string> list_sysctls(const std::string& directory) override {
    std::vector<std::string> names;
    std::error_code error;
    for (std::filesystem::directory_iterator entry("/proc/sys/" + directory, error), end;
         !error && entry != end; entry.increment(error))
      names.push_back(entry->path().filename());
    return names;
  }

  Result<std::string> run(const std::vector<std::string>& words, const std::string& input) override {
    auto path = find_system_program(words.front());
    if (!path) return path;
    const Fd source(::memfd_create("input", MFD_CLOEXEC));
    std::array<int, 2> ends{-1, -1};
    if (!source.open() ||
        ::pwrite(source.get(), input.data(), input.size(), 0) != static_cast<ssize_t>(input.size()) ||
        ::pipe2(ends.data(), O_CLOEXEC) != 0)
      return fail(Errc::kIo, "Could not run {}: {}", *path, std::strerror(errno));
    const Fd reader(ends[0]);
    Fd writer(ends[1]);
    const auto pid = spawn_program(*path, words, source.get(), writer.get());
    if (!pid) return fail(pid.error());
    writer.reset();
    std::string output;
    const bool in_time = collect_output(reader.get(), output);
    if (!in_time) ::kill(*pid, SIGKILL);
    int status = -1;
    while (::waitpid(*pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (!in_time) return fail(Errc::kIo, "{} did not finish within {} s", *path, kProgramTimeout.count());
    if (status != 0)
      return fail(Errc::kIo, "{} failed: {}", *path, beginning(output.substr(0, output.find('\n')), 300));
    return output;
  }
};

}  // namespace

Machine& real_machine() {
  static RealMachine machine;
  return machine;
}

std::string squeeze_blanks(const std::string& text) {
  std::istringstream words(text);
  std::string squeezed;
  for (std::string word; words >> word;) squeezed += (squeezed.empty() ? "" : " ") + word;
  return squeezed;
}

}  // namespace systole::balancer
