#include "admin/session/host.h"

#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/timex.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <future>
#include <memory>
#include <system_error>
#include <thread>

#include "admin/session/tcp_ports.h"
#include "base/os/addresses.h"
#include "base/os/fd.h"
#include "base/os/process/user.h"
#include "base/text.h"

namespace systole::cli {
namespace {

std::unexpected<Error> failed(const char* verb, const std::string& path) {
  const int error = errno;
  const Errc code = error == ENOENT                     ? Errc::kNotFound
                    : error == EACCES || error == EPERM ? Errc::kDenied
                                                        : Errc::kIo;
  return fail(code, "cannot {} {}: {}", verb, path, std::strerror(error));
}

}  // namespace

WallTime host_now() { return std::chrono::time_point_cast<Duration>(std::chrono::system_clock::now()); }

std::string host_name() {
  char name[256] = {};
  if (gethostname(name, sizeof name - 1) != 0) return "localhost";
  return name;
}

std::string user_name() {
  if (geteuid() == 0)
    return "root";  // scripts run thousands of tools: the user database is not asked for this one
  const auto user = find_user(geteuid());
  return user ? user->name : std::to_string(geteuid());
}

Result<std::string> read_file(const std::string& path, std::size_t most) {
  Fd owned(path == "-" ? -1 : ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (path != "-" && !owned.open()) return failed("read", path);
  const int fd = path == "-" ? 0 : owned.get();
  std::string content;
  if (struct stat status = {}; ::fstat(fd, &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0)
    content.reserve(std::min(static_cast<std::size_t>(status.st_size), most) + 1);
  char buffer[65536];
  for (;;) {
    const ssize_t n = ::read(fd, buffer, sizeof buffer);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed("read", path);
    if (n == 0) return content;
    content.append(buffer, static_cast<std::size_t>(n));
    if (content.size() > most) return fail(Errc::kParse, "{} is larger than {} MiB", path, most >> 20);
  }
}

Result<void> write_file(const std::string& path, std::string_view content, unsigned mode) {
  struct stat status = {};
  if (::stat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode)) {
    return fail(Errc::kIo, "cannot write {}: it is not a regular file, so changes cannot be kept there",
                path);
  }
  const std::string beside = path + "." + std::to_string(getpid());
  ::unlink(beside.c_str());  // A crash may have left it, and process ids repeat after a reboot.
  Fd file(::open(beside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
  if (!file.open()) return failed("write", beside);
  if (!write_all(file.get(), content) || ::fsync(file.get()) != 0) {
    const auto error = failed("write", path);
    ::unlink(beside.c_str());
    return error;
  }
  if (::rename(beside.c_str(), path.c_str()) != 0) {
    const auto error = failed("replace", path);
    ::unlink(beside.c_str());
    return error;
  }
  const Fd directory(::open((std::filesystem::path(path).parent_path() / ".").c_str(), O_RDONLY | O_CLOEXEC));
  if (directory.open() && ::fsync(directory.get()) != 0 && errno != EINVAL) return failed("sync", path);
  return {};
}

Result<void> overwrite_file(const std::string& path, std::string_view content, unsigned mode) {
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOCTTY, mode));
  struct stat status = {};
  if (!file.open() || ::fstat(file.get(), &status) != 0) return failed("write", path);
  const bool regular = S_ISREG(status.st_mode);
  const auto size = static_cast<off_t>(content.size());
  if (regular && size > 0 && ::fallocate(file.get(), FALLOC_FL_KEEP_SIZE, 0, size) != 0 &&
      (errno == ENOSPC || errno == EDQUOT || errno == EFBIG))
    return failed("write", path);
  if (!write_all(file.get(), content)) return failed("write", path);
  if (regular && (::ftruncate(file.get(), size) != 0 || ::fsync(file.get()) != 0))
    return failed("write", path);
  return {};
}

bool is_regular_file(const std::string& path) {
  struct stat status = {};
  return ::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode);
}

bool file_exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

std::string resolved_path(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::canonical(path, ignored);
}

std::string own_program() { return resolved_path("/proc/self/exe"); }

bool is_executable(const std::string& path) {
  struct stat status = {};
  return ::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) && (status.st_mode & 0111) != 0;
}

std::vector<std::string> list_folder(const std::string& path) {
  std::vector<std::string> names;
  DIR* folder = ::opendir(path.c_str());
  if (folder == nullptr) return names;
  while (const dirent* entry = ::readdir(folder)) {
    if (entry->d_name[0] != '.') names.emplace_back(entry->d_name);
  }
  ::closedir(folder);
  std::sort(names.begin(), names.end());
  return names;
}

Result<void> remove_file(const std::string& path) {
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) return failed("remove", path);
  return {};
}

void sleep_for(Duration time) {
  timespec left{};
  left.tv_sec = std::chrono::duration_cast<Seconds>(time).count();
  left.tv_nsec = (time % Seconds(1)).count();
  ::nanosleep(&left, nullptr);
}

Result<DiskSpace> disk_space(const std::string& path) {
  struct statvfs now{};
  struct stat entry{};
  if (::statvfs(path.c_str(), &now) != 0 || ::stat(path.c_str(), &entry) != 0)
    return failed("look at the file system of", path);
  const bool no_inodes =
      now.f_files > 0 && now.f_favail == 0;  // No file can be made, whatever blocks are free.
  return DiskSpace{no_inodes ? 0 : std::uint64_t{now.f_bavail} * now.f_frsize,
                   std::uint64_t{now.f_blocks} * now.f_frsize, entry.st_dev};
}

std::optional<bool> clock_synchronised() {
  timex now{};  // Asks, changes nothing.
  const int state = ::adjtimex(&now);
  if (state < 0) return std::nullopt;
  return state != TIME_ERROR && (now.status & STA_UNSYNC) == 0;
}

Result<ProgramEnd> run_isolated(const std::vector<std::string>& argv,
                                const std::vector<std::string>& environment, std::string_view input,
                                Duration timeout) {
  return run_program({argv, environment, std::string(input), ProgramCall::Capture::kApart, timeout, true});
}

// id(1) asks the directory services, whose modules a statically linked program cannot load.
ipc::Identity identity_named(const std::string& user) {
  if (user.empty() || user == "root" || user == "hacluster") return {user};
  const auto numbers = [&](const char* option) {
    std::vector<gid_t> found;
    if (const auto end = run_isolated({"/usr/bin/id", option, "--", user}, {}, "", Seconds(30));
        end && end->code == 0)
      for (const std::string& word : split(end->output))
        if (const auto number = number_from<gid_t>(word)) found.push_back(*number);
    return found;
  };
  const auto uid = numbers("-u");
  return uid.size() == 1 && uid.front() != 0 ? ipc::identity_of(uid.front(), numbers("-G"))
                                             : ipc::Identity{user};
}

Result<void> try_connection(const std::string& host, unsigned port) {
  const auto addresses = resolve(host, static_cast<std::uint16_t>(port));
  if (!addresses) return fail(Errc::kNotFound, "The name {} cannot be resolved", host);
  int error = 0;
  for (const SocketAddress& each : *addresses) {
    const Fd socket(::socket(each.family(), SOCK_STREAM | SOCK_CLOEXEC, 0));
    const timeval limit{3, 0};
    ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    if (::connect(socket.get(), each.get(), each.size()) == 0) return {};
    error = errno == EINPROGRESS ? ETIMEDOUT : errno;
  }
  return fail(Errc::kIo, "Cannot connect to {} TCP port {}: {}", host, port,
              std::generic_category().message(error));
}

std::vector<Result<void>> try_connections(const std::vector<TcpPort>& ports) {
  constexpr Seconds kPatience{4};
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  std::vector<std::future<Result<void>>> attempts;
  for (const TcpPort& each : ports) {
    // A look-up cannot be interrupted, so its thread is left to end by itself.
    std::packaged_task<Result<void>()> attempt([each] { return try_connection(each.host, each.port); });
    attempts.push_back(attempt.get_future());
    std::thread(std::move(attempt)).detach();
  }
  std::vector<Result<void>> answers;
  for (std::size_t i = 0; i < ports.size(); ++i) {
    if (attempts[i].wait_until(deadline) == std::future_status::ready)
      answers.push_back(attempts[i].get());
    else
      answers.emplace_back(fail(Errc::kTimeout, "No answer from {} TCP port {} within {} s", ports[i].host,
                                ports[i].port, kPatience.count()));
  }
  return answers;
}

}  // namespace systole::cli
