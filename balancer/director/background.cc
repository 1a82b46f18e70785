#include "balancer/director/background.h"

#include <fcntl.h>

#include <condition_variable>
#include <csignal>
#include <cstring>
#include <deque>
#include <mutex>
#include <thread>

#include "base/os/run_program.h"

namespace systole::balancer {
namespace {

Result<std::optional<UserIds>> identity_for(const Command& command) {
  if (command.user.empty()) return std::nullopt;
  const auto user = find_user(command.user);
  if (!user) return fail(Errc::kNotFound, "there is no user {}", command.user);
  const auto group = command.group.empty() ? user->gid : find_group(command.group);
  if (!group) return fail(Errc::kNotFound, "there is no group {}", command.group);
  return UserIds::with_one_group(user->uid, *group);
}

}  // namespace

struct Worker::Queue {
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<std::function<void()>> jobs;
  std::size_t most_waiting = 0;
  bool started = false;
  bool busy = false;
  bool closed = false;

  void work() {
    std::unique_lock lock(mutex);
    while (true) {
      changed.wait(lock, [&] { return closed || !jobs.empty(); });
      if (closed) return;
      std::function<void()> job = std::move(jobs.front());
      jobs.pop_front();
      busy = true;
      lock.unlock();
      std::exchange(job, nullptr)();
      lock.lock();
      busy = false;
      changed.notify_all();
    }
  }
};

Worker::Worker(std::size_t most_waiting) : queue_(std::make_shared<Queue>()) {
  queue_->most_waiting = most_waiting;
}

Worker::~Worker() {
  const std::lock_guard lock(queue_->mutex);
  queue_->closed = true;
  queue_->changed.notify_all();
}

bool Worker::post(std::function<void()> job) {
  const std::lock_guard lock(queue_->mutex);
  if (queue_->jobs.size() >= queue_->most_waiting) return false;
  queue_->jobs.push_back(std::move(job));
  if (!std::exchange(queue_->started, true)) std::thread([queue = queue_] { queue->work(); }).detach();
  queue_->changed.notify_all();
  return true;
}

bool Worker::wait_until_idle(Time deadline) {
  std::unique_lock lock(queue_->mutex);
  return queue_->changed.wait_until(lock, deadline, [&] { return queue_->jobs.empty() && !queue_->busy; });
}

Result<void> run_command(const Command& command, const std::string& input, Seconds timeout) {
  const auto identity = identity_for(command);
  if (!identity) return fail(identity.error());
  const auto end = run_program({.words = command.words,
                                .input = input,
                                .capture = ProgramCall::Capture::kNothing,
                                .timeout = timeout,
                                .own_session = true,
                                .identity = *identity,
                                .may_be_shell_text = true});
  if (!end && end.error().code == Errc::kTimeout)
    return fail(Errc::kTimeout, "it was killed after {} s", timeout.count());
  if (!end && end.error().code == Errc::kNotFound)
    return fail(Errc::kNotFound, "it is missing or not executable");
  if (!end) return fail(end.error());
  if (end->signal != 0) return fail(Errc::kIo, "it was ended by signal {}", end->signal);
  if (end->code != 0) return fail(Errc::kIo, "it exited with status {}", end->code);
  return {};
}

}  // namespace systole::balancer
