// Work that must not hold up the checks: scripts, mail and slow readers.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "balancer/config/model.h"
#include "base/result.h"

namespace systole::balancer {

// Runs jobs in order on a thread of its own.
class Worker {
 public:
  explicit Worker(std::size_t most_waiting);
  ~Worker();  // Drops the waiting jobs. The running one goes on, so a job must own what it uses.
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  bool post(std::function<void()> job);  // False if too many wait.
  bool wait_until_idle(Time deadline);

 private:
  struct Queue;
  std::shared_ptr<Queue> queue_;
};

// Runs it without a shell, and waits. After `timeout` its process group is killed.
Result<void> run_command(const Command& command, const std::string& input, Seconds timeout);

// The message with its headers. Whatever the arguments hold, they cannot add a header.
std::string compose_mail(const Alerts& alerts, const std::string& subject, const std::string& body);
Result<void> send_mail(const Alerts& alerts, const std::string& message);

}  // namespace systole::balancer
