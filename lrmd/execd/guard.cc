#include "lrmd/execd/guard.h"

#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>

#include "base/os/process/child.h"

namespace systole::lrmd {
namespace {

constexpr std::size_t kMostGroups = 16384;  // Of more than that only the leaders die: see spawn.cc.
constexpr timespec kTimeToExit{5, 0};       // For the helper, once the daemon has ended.

void stand_guard(const std::atomic<pid_t>* groups, pid_t helper, int socket) {
  ::prctl(PR_SET_PDEATHSIG, SIGHUP);
  ::signal(SIGHUP, [](int) {});  // It interrupts ppoll().
  const sigset_t none = signal_set({});
  pollfd daemon{socket, 0, 0};
  while (::getppid() == helper && daemon.revents == 0) ::ppoll(&daemon, 1, nullptr, &none);
  std::for_each(groups, groups + kMostGroups, [](const std::atomic<pid_t>& slot) {
    if (const pid_t group = slot; group != 0) ::kill(-group, SIGKILL);
  });
  if (::getppid() == helper) ::ppoll(nullptr, 0, &kTimeToExit, &none);
  if (::getppid() == helper) ::kill(helper, SIGKILL);
}

}  // namespace

Guard::Guard(int socket) {
  void* shared = ::mmap(nullptr, kMostGroups * sizeof *groups_, PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared == MAP_FAILED) return;
  groups_ = static_cast<std::atomic<pid_t>*>(shared);
  const pid_t helper = ::getpid();
  // Who kills the helper by its name shall not hit its guard.
  std::ignore = fork_copy({.blocked = signal_set({SIGHUP}), .name = "execd-guard"},
                          [&] { stand_guard(groups_, helper, socket); });
}

void Guard::add(pid_t group) {
  if (groups_ == nullptr) return;
  const auto end = groups_ + kMostGroups;
  if (const auto free = std::find(groups_, end, 0); free != end) *free = group;
}

void Guard::remove(pid_t group) {
  if (groups_ == nullptr) return;
  const auto end = groups_ + kMostGroups;
  if (const auto found = std::find(groups_, end, group); found != end) *found = 0;
}

}  // namespace systole::lrmd
