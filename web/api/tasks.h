// Tasks: the actions that go on after their confirmation has been answered. Safe from any thread.
#pragma once

#include <future>
#include <list>
#include "web/api/json.h"
#include "web/http/quota.h"

namespace systole::web {

class Tasks {
 public:
  // Before anything is changed. Null if too many are running.
  Quota::Claim reserve(const std::string& user) { return running_.claim(user); }

  // Runs `work` on a thread of its own, and returns the task's id.
  std::string start(Quota::Claim room, const std::string& user, std::string command,
                    std::function<Result<void>()> work);

  Json list(const std::string& user);  // Newest first.

 private:
  struct Task {
    std::string id, command;
    std::shared_future<Result<void>> outcome;

    bool ended() const { return outcome.wait_for(Seconds(0)) == std::future_status::ready; }
  };

  Quota running_{limits::kTasks, limits::kTasksPerUser};
  std::mutex mutex_;
  std::uint64_t started_ = 0;
  std::map<std::string, std::list<Task>> by_user_;  // Newest first.
};

}  // namespace systole::web
