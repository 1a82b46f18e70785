#include "balancer/director/instance.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cstring>
#include <filesystem>
#include <fstream>

#include "balancer/checks/checker.h"
#include "base/os/process/user.h"
#include "base/paths.h"

namespace systole::balancer {
namespace {

const Paths& paths() {
  static const Paths kPaths = paths_from_environment();
  return kPaths;
}

std::unexpected<Error> system_failure(std::string_view action, const std::string& path) {
  const int error = errno;
  return fail(error == EACCES ? Errc::kDenied : Errc::kIo, "cannot {} {}: {}", action, path,
              std::strerror(error));
}

}  // namespace

std::string Instance::pid_file() const {
  return fmt::format("{}/{}.pid", is_resource || !paths().lvs.empty() ? paths().lvs_directory() : "/var/run",
                     name);
}
std::string Instance::status_socket() const { return paths().director_socket(name); }
std::string Instance::control_socket() const {
  return fmt::format("{}/{}.ctl", paths().lvs_directory(), name);
}

std::vector<Error> impossible_checks(const Config& config) {
  std::vector<Error> problems;
  for (const VirtualService& service : config.services) {
    for (const RealServer& server : service.servers) {
      for (const Check& check : server.checks) {
        const auto valid = validate_check(check);
        if (valid) continue;
        const bool in_pattern = valid.error().code == Errc::kParse && !server.pattern_origin.empty();
        problems.push_back({valid.error().code, (in_pattern ? server.pattern_origin : server.origin) + ": " +
                                                    valid.error().message});
      }
    }
  }
  return problems;
}

Result<Loaded> Instance::load() const {
  auto loaded = is_resource ? load_parameters(parameters, real_system()) : load_file(file, real_system());
  if (!loaded) return loaded;
  const std::vector<Error> problems = impossible_checks(loaded->config);
  if (problems.empty()) return loaded;
  // What only this node lacks must not count as a wrong parameter, which would bar the resource from all
  // nodes.
  if (problems[0].code == Errc::kNotFound) return fail(problems[0]);
  return fail(loaded->files.empty() ? Errc::kInvalidArgument : Errc::kInvalidConfig, "{}",
              problems[0].message);
}

std::optional<pid_t> Instance::running_pid() const {
  const Fd locked(open(pid_file().c_str(), O_RDONLY | O_CLOEXEC));
  struct flock lock {
    .l_type = F_WRLCK
  };
  if (!locked.open() || fcntl(locked.get(), F_GETLK, &lock) != 0 || lock.l_type == F_UNLCK) return perl_pid();
  return lock.l_pid;
}

std::optional<pid_t> Instance::perl_pid() const {
  const auto given = parameters.find("configfile");
  if (is_resource && given == parameters.end()) return std::nullopt;
  const std::string stem =
      is_resource ? "ldirectord." + std::filesystem::path(given->second).filename().string() : name;
  pid_t pid = 0;
  if (!(std::ifstream(fmt::format("/var/run/{}.pid", stem)) >> pid) || pid <= 1) return std::nullopt;
  // That program locks nothing, so the id may have gone to another process.
  std::error_code ended;
  const std::string program =
      std::filesystem::read_symlink(fmt::format("/proc/{}/exe", pid), ended).filename();
  std::string arguments;
  std::getline(std::ifstream(fmt::format("/proc/{}/cmdline", pid)), arguments);
  if (!program.starts_with("perl") || arguments.find("ldirectord") == std::string::npos) return std::nullopt;
  return pid;
}

Result<Fd> Instance::lock_pid_file() const {
  std::error_code ignored;
  std::filesystem::create_directories(paths().lvs_directory(), ignored);
  Fd locked(open(pid_file().c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644));
  if (!locked.open()) return system_failure("create", pid_file());
  const struct flock lock { .l_type = F_WRLCK };
  if (fcntl(locked.get(), F_SETLK, &lock) != 0) return fail(Errc::kExists, "{} is already running", name);
  const std::string text = fmt::format("{}\n", getpid());
  if (ftruncate(locked.get(), 0) != 0 || write(locked.get(), text.data(), text.size()) < 0) {
    return system_failure("write", pid_file());
  }
  return locked;
}

void Instance::remove_files() const {
  for (const std::string& path : {status_socket(), control_socket(), pid_file()}) unlink(path.c_str());
}

void open_to_cluster_group(const std::string& path) {
  const auto group = find_group("haclient");
  if (group && lchown(path.c_str(), static_cast<uid_t>(-1), *group) == 0) chmod(path.c_str(), 0660);
}

// One letter, then text: '+' and the warnings, or 'A' plus the error code, and the message.
std::string encode_outcome(const Result<std::string>& outcome) {
  if (outcome) return "+" + *outcome;
  return static_cast<char>('A' + static_cast<int>(outcome.error().code)) + outcome.error().message;
}

Result<std::string> decode_outcome(const std::optional<std::string>& message) {
  if (!message) return fail(Errc::kTimeout, "the director does not answer; stop it and start it again");
  if (message->empty()) return fail(Errc::kIo, "the director ended without an answer; see its log");
  if (message->starts_with('+')) return message->substr(1);
  return fail(static_cast<Errc>(message->front() - 'A'), "{}", message->substr(1));
}

}  // namespace systole::balancer
