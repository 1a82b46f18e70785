#include "balancer/director/instance.h"

#include <fcntl.h>
#include <grp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cstring>
#include <filesystem>

#include "balancer/checks/checker.h"

namespace systole::balancer {
namespace {

std::string from_environment(const char* name, const std::string& otherwise) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : otherwise;
}

std::string run_directory() {
  return from_environment("SYSTOLE_LVS_DIR", from_environment("SYSTOLE_RUN_DIR", "/run/systole") + "/lvs");
}

tl::unexpected<Error> system_failure(std::string_view action, const std::string& path) {
  const int error = errno;
  return fail(error == EACCES ? Errc::kDenied : Errc::kIo, "cannot {} {}: {}", action, path,
              std::strerror(error));
}

Result<sockaddr_un> socket_address(const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX};
  if (path.size() >= sizeof address.sun_path) {
    return fail(Errc::kInvalidArgument, "the socket path {} is too long; use a shorter name", path);
  }
  path.copy(address.sun_path, path.size());
  return address;
}

}  // namespace

std::string Instance::pid_file() const {
  return fmt::format("{}/{}.pid",
                     is_resource ? run_directory() : from_environment("SYSTOLE_LVS_DIR", "/var/run"), name);
}
std::string Instance::status_socket() const { return fmt::format("{}/{}.sock", run_directory(), name); }
std::string Instance::control_socket() const { return fmt::format("{}/{}.ctl", run_directory(), name); }

std::vector<std::string> impossible_checks(const Config& config) {
  std::vector<std::string> problems;
  for (const VirtualService& service : config.services) {
    for (const RealServer& server : service.servers) {
      for (const Check& check : server.checks) {
        if (const auto valid = validate_check(check); !valid)
          problems.push_back(server.origin + ": " + valid.error().message);
      }
    }
  }
  return problems;
}

Result<Loaded> Instance::load() const {
  auto loaded = is_resource ? load_parameters(parameters, real_system()) : load_file(file, real_system());
  if (!loaded) return loaded;
  const std::vector<std::string> problems = impossible_checks(loaded->config);
  if (!problems.empty())
    return fail(loaded->files.empty() ? Errc::kInvalidArgument : Errc::kInvalidConfig, "{}", problems[0]);
  return loaded;
}

std::optional<pid_t> Instance::running_pid() const {
  const Fd locked(open(pid_file().c_str(), O_RDONLY | O_CLOEXEC));
  struct flock lock {
    .l_type = F_WRLCK
  };
  if (!locked.open() || fcntl(locked.get(), F_GETLK, &lock) != 0 || lock.l_type == F_UNLCK)
    return std::nullopt;
  return lock.l_pid;
}

Result<Fd> Instance::lock_pid_file() const {
  std::error_code ignored;
  std::filesystem::create_directories(run_directory(), ignored);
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

Result<Fd> listen_at(const std::string& path) {
  const auto address = socket_address(path);
  if (!address) return fail(address.error());
  Fd listener(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  unlink(path.c_str());
  if (bind(listener.get(), reinterpret_cast<const sockaddr*>(&*address), sizeof *address) != 0 ||
      chmod(path.c_str(), 0600) != 0 || listen(listener.get(), 16) != 0) {
    return system_failure("listen at", path);
  }
  return listener;
}

void open_to_cluster_group(const std::string& path) {
  group entry{};
  group* found = nullptr;
  std::vector<char> buffer(64U << 10);
  if (getgrnam_r("haclient", &entry, buffer.data(), buffer.size(), &found) != 0 || found == nullptr) return;
  if (lchown(path.c_str(), static_cast<uid_t>(-1), entry.gr_gid) == 0) chmod(path.c_str(), 0660);
}

Result<Fd> connect_to(const std::string& path, Seconds timeout) {
  const auto address = socket_address(path);
  if (!address) return fail(address.error());
  Fd connection(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  set_socket_timeout(connection.get(), timeout);
  if (connect(connection.get(), reinterpret_cast<const sockaddr*>(&*address), sizeof *address) != 0) {
    return system_failure("connect to", path);
  }
  return connection;
}

void set_socket_timeout(int socket, Seconds timeout) {
  const timeval limit{.tv_sec = timeout.count()};
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    setsockopt(socket, SOL_SOCKET, option, &limit, sizeof limit);
}

void send_all(int socket, std::string_view data) {
  while (!data.empty()) {
    const ssize_t sent = send(socket, data.data(), data.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) return;
    data.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(sent, 0)));
  }
  shutdown(socket, SHUT_WR);
}

std::optional<std::string> receive_all(int socket) {
  std::string data;
  std::array<char, 4096> buffer{};
  while (true) {
    const ssize_t count = recv(socket, buffer.data(), buffer.size(), 0);
    if (count == 0) return data;
    if (count < 0 && errno != EINTR) return std::nullopt;
    data.append(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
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
