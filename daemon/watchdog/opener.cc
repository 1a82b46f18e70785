#include "daemon/watchdog/opener.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "base/os/process/child.h"

namespace systole::daemon {
namespace {

constexpr int kOpenerSocket = ChildSetup::kChannel;
constexpr int kOpenerPatienceMs = 1000;
constexpr int kPowerOffPatienceMs = 2000;  // No watchdog has a shorter timeout.
constexpr Milliseconds kLookAtTimer{500};  // Nothing wakes the process when the daemon starts the timer.
constexpr char kOpenRequest = '?';

// An errno, and with 0 a file descriptor.
struct OpenerReply {
  OpenerReply() {
    message.msg_iov = &part;
    message.msg_iovlen = 1;
    message.msg_control = control;
    message.msg_controllen = sizeof control;
  }
  OpenerReply(const OpenerReply&) = delete;
  OpenerReply& operator=(const OpenerReply&) = delete;

  int error = 0;
  iovec part{&error, sizeof error};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))]{};
  msghdr message{};
};

int open_character_device(const char* path) {
  struct stat status {};
  if (::stat(path, &status) != 0) return -1;
  if (S_ISCHR(status.st_mode)) return ::open(path, O_WRONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
  errno = ENOTTY;
  return -1;
}

void reply_with_device(const char* path) {
  const Fd device(open_character_device(path));
  OpenerReply reply;
  if (device.open()) {
    const int fd = device.get();
    cmsghdr* header = CMSG_FIRSTHDR(&reply.message);
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    header->cmsg_len = CMSG_LEN(sizeof fd);
    std::memcpy(CMSG_DATA(header), &fd, sizeof fd);
  } else {
    reply.error = errno;
    reply.message.msg_controllen = 0;
  }
  ::sendmsg(kOpenerSocket, &reply.message, MSG_NOSIGNAL);
}

// Unlike reboot(2), sysrq's reset calls no driver, so nothing can stop the watchdog and then hang. A
// power-off does call them, so a reset follows it if this process still runs.
void trigger(char request, const char* watchdog, const ResetFiles& files) {
  struct stat status{};
  if (::stat(watchdog, &status) != 0 || !S_ISCHR(status.st_mode)) return;
  const Fd sysrq(::open(files.sysrq_trigger.c_str(), O_WRONLY | O_CLOEXEC));
  if (::write(sysrq.get(), &request, 1) != 1) return;
  ::poll(nullptr, 0, kPowerOffPatienceMs);
  const char reset = static_cast<char>(Ending::kReset);
  [[maybe_unused]] const ssize_t written = ::write(sysrq.get(), &reset, 1);
}

// No log on a disk would keep the line. The kernel prints it on its consoles, as critical.
void reset_in_place_of_watchdog(const char* watchdog, const ResetFiles& files) {
  constexpr std::string_view kLine =
      "<2>systoled: the watchdog has not reset this host in time; resetting it now\n";
  const Fd log(::open(files.kernel_log.c_str(), O_WRONLY | O_CLOEXEC));
  [[maybe_unused]] const ssize_t written = ::write(log.get(), kLine.data(), kLine.size());
  trigger(static_cast<char>(Ending::kReset), watchdog, files);
}

int sleep_ms(const BackupTimer& timer) {
  const Time now = std::chrono::steady_clock::now();
  const auto left = std::chrono::ceil<Milliseconds>(timer.deadline().value_or(now + kLookAtTimer) - now);
  return static_cast<int>(std::clamp(left, Milliseconds(), kLookAtTimer).count());
}

void serve_daemon(const char* path, const ResetFiles& files, BackupTimer& timer) {
  for (const int signal : {SIGHUP, SIGINT, SIGTERM}) std::signal(signal, SIG_IGN);
  ::mlockall(MCL_CURRENT);  // The reset must not wait for its code to be read from a disk that hangs.
  pollfd daemon{kOpenerSocket, POLLIN, 0};
  while (daemon.fd >= 0 || timer.deadline()) {
    if (timer.expires(std::chrono::steady_clock::now())) reset_in_place_of_watchdog(path, files);
    if (::poll(&daemon, 1, sleep_ms(timer)) <= 0) continue;
    if (char request = 0; ::recv(kOpenerSocket, &request, 1, 0) == 1) {
      request == kOpenRequest ? reply_with_device(path) : trigger(request, path, files);
    } else {
      daemon.fd = -1;  // poll() only sleeps from now on.
      timer.on_daemon_ended();
    }
  }
}

const char* open_remedy(int error) {
  if (error == EBUSY) return "; another program has it (sbd, watchdog, or systemd's RuntimeWatchdogSec)";
  if (error == ENOENT) return "; load the watchdog's driver";
  return error == ENOTTY ? "; it is not a watchdog" : "";
}

}  // namespace

DeviceOpener::DeviceOpener(std::string path, const ResetFiles& files)
    : path_(std::move(path)), timer_(files.timer) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) return;
  socket_.reset(ends[0]);
  const Fd theirs(ends[1]);
  // If it does not start, open() reports that.
  std::ignore = fork_copy({.name = "watchdog-opener",
                           .streams = {ChildSetup::kClose, ChildSetup::kClose, ChildSetup::kClose},
                           .channel = theirs.get(),
                           .close_others = true},
                          [&] { serve_daemon(path_.c_str(), files, timer_); });
}

void DeviceOpener::end_host(Ending how) {
  const char request = static_cast<char>(how);
  ::send(socket_.get(), &request, 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

Result<Fd> DeviceOpener::open() {
  const auto gone = [this] {
    return fail(Errc::kIo, "the process that opens {} is not running; restart the daemon", path_);
  };
  if (!asked_ && ::send(socket_.get(), &kOpenRequest, 1, MSG_NOSIGNAL | MSG_DONTWAIT) != 1) return gone();
  pollfd answer{socket_.get(), POLLIN, 0};
  asked_ = ::poll(&answer, 1, kOpenerPatienceMs) <= 0;
  if (asked_) return fail(Errc::kTimeout, "{} did not open within {} ms", path_, kOpenerPatienceMs);
  OpenerReply reply;
  if (::recvmsg(socket_.get(), &reply.message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC) <= 0) return gone();
  const cmsghdr* header = CMSG_FIRSTHDR(&reply.message);
  if (header == nullptr) {
    const int error = reply.error != 0 ? reply.error : EMFILE;
    return fail(Errc::kIo, "cannot open {}: {}{}", path_, std::strerror(error), open_remedy(error));
  }
  int fd = -1;
  std::memcpy(&fd, CMSG_DATA(header), sizeof fd);
  return Fd(fd);
}

}  // namespace systole::daemon
