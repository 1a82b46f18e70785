// Workers: a fixed number of threads for blocking jobs, which their owners share fairly. Callers bound the
// number of jobs with a Quota.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

namespace systole::web {

class Workers {
 public:
  using Job = std::function<void()>;

  Workers(std::size_t threads, std::size_t threads_of_one);

  void submit(std::string owner, Job job);

 private:
  void work(const std::stop_token& stop);

  const std::size_t threads_of_one_;
  std::mutex mutex_;
  std::condition_variable_any wake_;
  std::deque<std::pair<std::string, Job>> waiting_;
  std::multiset<std::string> running_;  // Their owners.
  std::vector<std::jthread> threads_;  // Last, so that they end first.
};

}  // namespace systole::web
