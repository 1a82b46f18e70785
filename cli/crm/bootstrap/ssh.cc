#include "cli/crm/bootstrap/ssh.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>

#include "base/os/fd.h"
#include "base/os/pipes.h"
#include "base/os/process/child.h"
#include "base/os/run_program.h"
#include "cli/crm/bootstrap/conf_file.h"
#include "cli/crm/bootstrap/wire.h"
#include "cli/tool/output.h"

namespace systole::crm::bootstrap {
namespace {

// Whatever precedes it is output of the remote shell's start-up files.
constexpr std::string_view kGreeting = "systole-bootstrap-ready\n";
constexpr std::size_t kMaxBuffered = 8 << 20;
constexpr std::chrono::seconds kLoginLimit{300};   // A person may be typing a password.
constexpr std::chrono::seconds kReplyLimit{1800};  // ssh's keepalives notice a dead host much sooner.
constexpr int kSshFailed = 255, kCommandNotFound = 127;

bool send_frame(int fd, const std::string& message) {
  Encoder frame;
  frame.put(message);
  return write_all(fd, frame.bytes());
}

// False: the stream has ended, or has sent too much.
bool receive_bytes(int fd, std::string& buffer) {
  std::array<char, 16384> chunk{};
  const ssize_t count = ::read(fd, chunk.data(), chunk.size());
  if (count < 0) return errno == EINTR;
  buffer.append(chunk.data(), static_cast<std::size_t>(count));
  return count > 0 && buffer.size() < kMaxBuffered;
}

// Requests and replies alternate, so the buffer holds one frame at most.
bool take_frame(std::string& buffer, std::string& message) {
  if (!Decoder(buffer).get(message)) return false;
  buffer.clear();
  return true;
}

std::vector<std::string> ssh_command(const std::string& destination, HostKeys host_keys,
                                     const char* program) {
  std::vector<std::string> command{
      "ssh", "-T", "-l", "root", "-oConnectTimeout=20", "-oServerAliveInterval=10"};
  if (!Fd(::open("/dev/tty", O_RDWR | O_CLOEXEC)).open()) command.emplace_back("-oBatchMode=yes");
  if (host_keys == HostKeys::kKnownOnly) command.emplace_back("-oStrictHostKeyChecking=yes");
  command.insert(command.end(), {"--", destination, program});
  return command;
}

class SshSession {
 public:
  SshSession(std::string destination, std::function<bool()> interrupted, HostKeys host_keys)
      : destination_(std::move(destination)), interrupted_(std::move(interrupted)), host_keys_(host_keys) {}
  SshSession(const SshSession&) = delete;
  SshSession& operator=(const SshSession&) = delete;
  ~SshSession() { close(true); }

  Result<std::string> exchange(const std::string& request) {
    if (pid_ == 0) {
      if (auto connected = connect(); !connected) return fail(connected.error());
    }
    std::string reply;
    const bool sent = send_frame(requests_.get(), request);
    if (sent && read_until(kReplyLimit, [&] { return take_frame(output_, reply); })) return reply;
    close(true);
    return fail(Errc::kIo, "Lost the ssh connection to {}: {}", destination_, errors());
  }

 private:
  Result<void> connect() {
    if (!is_host_name_or_address(destination_))
      return fail(Errc::kInvalidArgument, "\"{}\" is not a host name or address",
                  cli::printable(destination_));
    if (auto started = start(); !started) return started;
    bool cancelled = false;
    const bool answered = read_until(kLoginLimit, [&] {
      cancelled = interrupted_();
      return cancelled || output_.ends_with(kGreeting);
    });
    output_.clear();
    if (answered && !cancelled) return {};
    const int status = close(replies_.open());
    if (cancelled) return fail(Errc::kCancelled, "Interrupted");
    return login_error(status);
  }

  Result<void> start() {
    Pipe in, out, err;
    if (!in.open() || !out.open() || !err.open())
      return fail(Errc::kIo, "Cannot create a pipe for ssh: {}", std::strerror(errno));
    // ssh stays in the terminal's process group to prompt there. It must outlive Ctrl-C, as the undo needs
    // it.
    const auto pid = start_child({ssh_command(destination_, host_keys_, "systole crm cluster serve")},
                                 {.blocked = signal_set({SIGINT, SIGHUP}),
                                  .streams = {in.read.get(), out.write.get(), err.write.get()}});
    if (!pid) return fail(Errc::kIo, "Cannot run ssh: {}. Install openssh-client", pid.error().text());
    pid_ = *pid;
    requests_ = std::move(in.write);
    replies_ = std::move(out.read);
    diagnostics_ = std::move(err.read);
    output_.clear();
    errors_.clear();
    return {};
  }

  std::unexpected<Error> login_error(int status) const {
    if (status == kCommandNotFound)
      return fail(Errc::kNotFound,
                  "The program systole is not in root's PATH on {}. Install the package systole there, or on "
                  "a remote node systole-remote",
                  destination_);
    if (status != kSshFailed)
      return fail(
          Errc::kIo,
          "`systole crm cluster serve` did not start on {}: {}\nInstall the same version of Systole there.",
          destination_, errors());
    return fail(
        Errc::kIo,
        "Cannot log in to {0} as root: {1}\nMake `ssh root@{0} true` work from this host: start sshd on "
        "{0}, accept its host key, and add this host's public key (ssh-keygen, ssh-copy-id) to "
        "/root/.ssh/authorized_keys there.",
        destination_, errors());
  }

  // False: the session ended or the time ran out first.
  bool read_until(std::chrono::seconds limit, const std::function<bool()>& done) {
    const auto end = std::chrono::steady_clock::now() + limit;
    while (!done()) {
      if (!replies_.open() || std::chrono::steady_clock::now() >= end) return false;
      read_available(200);
    }
    return true;
  }

  void read_available(int timeout_ms) {
    std::array<pollfd, 2> streams{{{replies_.get(), POLLIN, 0}, {diagnostics_.get(), POLLIN, 0}}};
    if (::poll(streams.data(), streams.size(), timeout_ms) <= 0) return;
    if (streams[0].revents != 0 && !receive_bytes(replies_.get(), output_)) replies_.reset();
    if (streams[1].revents != 0 && !receive_bytes(diagnostics_.get(), errors_)) diagnostics_.reset();
  }

  // Returns ssh's exit status; that of a failed login if it was terminated.
  int close(bool terminate) {
    if (pid_ == 0) return 0;
    requests_.reset();
    replies_.reset();
    if (terminate) ::kill(pid_, SIGTERM);
    int status = 0;
    while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
    }
    pid_ = 0;
    read_available(0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : kSshFailed;
  }

  std::string errors() const {
    std::string text = errors_;
    std::erase(text, '\r');
    while (text.ends_with('\n')) text.pop_back();
    return text.empty() ? "no answer" : cli::printable_lines(text);
  }

  std::string destination_;
  std::function<bool()> interrupted_;
  HostKeys host_keys_;
  pid_t pid_ = 0;  // 0: not connected.
  Fd requests_, replies_, diagnostics_;
  std::string output_, errors_;
};

}  // namespace

Exchange ssh_exchange(const std::string& destination, std::function<bool()> interrupted, HostKeys host_keys) {
  return [session = std::make_shared<SshSession>(destination, std::move(interrupted), host_keys)](
             const std::string& request) { return session->exchange(request); };
}

Result<std::string> run_script_over_ssh(const std::string& destination, const std::string& script) {
  ProgramCall call;
  call.words = ssh_command(destination, HostKeys::kAsConfigured, "sh -s");
  call.input = script;
  call.capture = ProgramCall::Capture::kApart;
  call.timeout = kLoginLimit;
  auto end = run_program(std::move(call));
  if (!end) return fail(end.error().code, "Cannot run ssh to {}: {}", destination, end.error().message);
  if (end->code == 0) return std::move(end->output);
  std::erase(end->errors, '\r');
  while (end->errors.ends_with('\n')) end->errors.pop_back();
  const std::string errors = cli::printable_lines(end->errors);
  if (end->code != kSshFailed) return fail(Errc::kIo, "Failed on {}: {}", destination, errors);
  return fail(Errc::kIo, "Cannot log in to {0} as root: {1}\nMake `ssh root@{0} true` work from this host.",
              destination, errors);
}

Result<void> serve_requests(Host& host) {
  std::string buffer, request;
  bool open = write_all(STDOUT_FILENO, kGreeting);
  while (open && receive_bytes(STDIN_FILENO, buffer))
    if (take_frame(buffer, request)) open = send_frame(STDOUT_FILENO, answer_request(host, request));
  if (!buffer.empty()) return fail(Errc::kParse, "The input is not a request of crm cluster");
  return {};
}

}  // namespace systole::crm::bootstrap
