#include "web/api/tasks.h"

#include "web/api/mask.h"

namespace systole::web {

std::string Tasks::start(Quota::Claim room, const std::string& user, std::string command,
                         std::function<Result<void>()> work) {
  constexpr std::size_t kMostEnded = 20;
  const std::lock_guard lock(mutex_);
  std::list<Task>& own = by_user_[user];
  std::size_t ended = 0;
  own.remove_if([&](const Task& task) { return task.ended() && ++ended >= kMostEnded; });
  auto run = [held = std::move(room), job = std::move(work)]() mutable {
    const Quota::Claim until_done = std::move(held);
    return std::exchange(job, nullptr)();
  };
  // With a salt, no id of an earlier run of the server means a task of this one.
  own.push_front({salted_digest(fmt::format("task {}", ++started_)), std::move(command),
                  std::async(std::launch::async, std::move(run))});
  return own.front().id;
}

Json Tasks::list(const std::string& user) {
  const std::lock_guard lock(mutex_);
  Json tasks = Json::array();
  for (const Task& task : by_user_[user]) {
    const bool ended = task.ended(), failed = ended && !task.outcome.get();
    tasks.push_back({{"id", task.id},
                     {"command", task.command},
                     {"state", !ended   ? "running"
                               : failed ? "failed"
                                        : "succeeded"},
                     {"message", failed ? task.outcome.get().error().message : ""}});
  }
  return tasks;
}

}  // namespace systole::web
