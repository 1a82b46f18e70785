// Workers: a fixed number of threads for blocking jobs, with a bounded queue.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace systole::web {

class Workers {
 public:
  using Job = std::function<void()>;

  Workers(std::size_t threads, std::size_t most_waiting);

  bool submit(Job job);  // False: the queue is full.

 private:
  Job next(const std::stop_token& stop);

  const std::size_t most_waiting_;
  std::mutex mutex_;
  std::condition_variable_any wake_;
  std::deque<Job> waiting_;
  std::vector<std::jthread> threads_;  // Last, so that they end first.
};

}  // namespace systole::web
