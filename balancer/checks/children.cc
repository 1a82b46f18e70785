#include "balancer/checks/children.h"

#include <sys/wait.h>

#include <csignal>

namespace systole::balancer::checks {

Children::Children(Poller& poller) : timer_(poller, [this] { reap(); }) {
  ::getrlimit(RLIMIT_NOFILE, &descriptor_limit_);
}

Children::~Children() {
  for (const auto& child : dying_) {
    ::kill(-child.first, SIGKILL);
    ::waitpid(child.first, nullptr, WNOHANG);
  }
}

void Children::abandon(pid_t pid) {
  ::kill(-pid, SIGTERM);
  if (dying_.empty()) timer_.after(Seconds(1));
  dying_.emplace_back(pid, Poller::now() + Seconds(1));
}

// A child is reaped only after SIGKILL: until then its number, which names the group, cannot be reused.
void Children::reap() {
  const Time now = Poller::now();
  std::erase_if(dying_, [now](const auto& child) {
    if (now < child.second) return false;
    ::kill(-child.first, SIGKILL);
    return ::waitpid(child.first, nullptr, WNOHANG) != 0;
  });
  if (!dying_.empty()) timer_.after(Milliseconds(250));
}

}  // namespace systole::balancer::checks
