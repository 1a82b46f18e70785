#include "balancer/director/background.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>

#include <condition_variable>
#include <csignal>
#include <cstring>
#include <deque>
#include <mutex>
#include <thread>

#include "base/os/run_program.h"

namespace systole::balancer {
namespace {

using Identity = ProgramCall::Identity;

Result<std::optional<Identity>> identity_for(const Command& command) {
  if (command.user.empty()) return std::nullopt;
  std::vector<char> buffer(64 << 10);
  passwd user{};
  passwd* found_user = nullptr;
  getpwnam_r(command.user.c_str(), &user, buffer.data(), buffer.size(), &found_user);
  if (found_user == nullptr) return fail(Errc::kNotFound, "there is no user {}", command.user);
  Identity identity{user.pw_uid, user.pw_gid};
  if (command.group.empty()) return identity;
  group entry{};
  group* found_group = nullptr;
  getgrnam_r(command.group.c_str(), &entry, buffer.data(), buffer.size(), &found_group);
  if (found_group == nullptr) return fail(Errc::kNotFound, "there is no group {}", command.group);
  identity.group = entry.gr_gid;
  return identity;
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
