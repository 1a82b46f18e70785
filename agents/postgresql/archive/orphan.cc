#include "agents/postgresql/archive/orphan.h"

#include <poll.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>

#include "agents/postgresql/own_settings.h"
#include "base/os/pipes.h"
#include "base/os/process/child.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

Path group_note() { return Path(own_config()).replace_extension(".archiving"); }
Path success_note() { return Path(own_config()).replace_extension(".archived"); }

// After a restore or a major upgrade, another file can have the same name, and the same inode.
std::string identity_of_file(const Path& file) {
  struct stat status{};
  if (::stat(file.c_str(), &status) != 0) return "";
  return fmt::format("{} {} {} {}", file.filename().string(), status.st_ino, status.st_mtim.tv_sec,
                     status.st_mtim.tv_nsec);
}

// Lets a traced process run as if it were not. It is not reaped, so its group lasts until the tracer ends.
bool ends_with_success(pid_t traced) {
  for (siginfo_t event{};
       ::waitid(P_PID, static_cast<id_t>(traced), &event, WEXITED | WNOWAIT | __WALL) == 0;) {
    if (event.si_code != CLD_TRAPPED) return event.si_code == CLD_EXITED && event.si_status == 0;
    int status = 0;
    ::waitpid(traced, &status, __WALL);
    const long signal = WSTOPSIG(status);
    if (status >> 16 != PTRACE_EVENT_STOP)
      ::ptrace(PTRACE_CONT, traced, nullptr, signal);
    else
      ::ptrace(signal == SIGTRAP ? PTRACE_CONT : PTRACE_LISTEN, traced, nullptr, nullptr);
  }
  return false;
}

// Only a process's parent and its tracer learn its exit status. A wrapper around archive_command would do
// too, but it would hide the user's setting from backup tools, and ALTER SYSTEM would replace it.
void watch_command(pid_t command, const std::string& identity) {
  constexpr int kAttachedWithinMs = 1000;
  Pipe attached;
  if (!attached.open()) return;
  fork_orphan(ChildSetup::detached(attached.write.get()), [&] {
    const bool traces = ::ptrace(PTRACE_SEIZE, command, nullptr, nullptr) == 0;
    attached.write.reset();
    if (traces && ends_with_success(command)) (void)write_text(success_note(), identity);
  });
  attached.write.reset();
  pollfd end{.fd = attached.read.get(), .events = POLLIN, .revents = 0};
  ::poll(&end, 1, kAttachedWithinMs);
}

}  // namespace

// If a note cannot be written or tracing is forbidden, the file is only archived twice.
void kill_archiver(const Layout& layout, pid_t archiver, const std::string& name) {
  const std::string identity = name.empty() ? "" : identity_of_file(layout.data / "pg_wal" / name);
  const AsRoot root;
  const auto children = split(read_text(fmt::format("/proc/{0}/task/{0}/children", archiver)).value_or(""));
  if (!identity.empty() && children.size() == 1)
    watch_command(leading_number<pid_t>(children.front()), identity);
  (void)write_text(group_note(), std::to_string(archiver));
  ::kill(archiver, SIGKILL);
}

// Each process of the server leads a process group.
bool archive_command_goes_on() {
  const AsRoot root;
  const auto group = leading_number<pid_t>(read_text(group_note()).value_or(""));
  if (group > 1 && ::kill(-group, 0) == 0) return true;
  (void)erase(group_note());
  return false;
}

bool is_archived_by_orphan(const Path& file) {
  const std::string identity = identity_of_file(file);
  const AsRoot root;
  return !identity.empty() && read_text(success_note()) == identity;
}

}  // namespace systole::agents::postgresql
