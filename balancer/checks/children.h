// Children: ends and reaps the processes of abandoned external checks without waiting for them.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <vector>

#include "balancer/checks/poller.h"

namespace systole::balancer::checks {

class Children {
 public:
  explicit Children(Poller& poller);
  ~Children();

  // Sends SIGTERM to the child's process group, and SIGKILL a second later.
  void abandon(pid_t pid);
  // So many refuse to die that no more should be started.
  bool overwhelmed() const { return dying_.size() >= 1024; }
  const rlimit& descriptor_limit() const { return descriptor_limit_; }  // As before the checker raised it.

 private:
  void reap();

  std::vector<std::pair<pid_t, Time>> dying_;
  Timer timer_;
  rlimit descriptor_limit_{};
};

}  // namespace systole::balancer::checks
