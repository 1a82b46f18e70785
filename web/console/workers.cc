#include "web/console/workers.h"

#include <algorithm>
#include <utility>

namespace systole::web {

Workers::Workers(std::size_t threads, std::size_t threads_of_one) : threads_of_one_(threads_of_one) {
  for (std::size_t i = 0; i < threads; ++i)
    threads_.emplace_back([this](const std::stop_token& stop) { work(stop); });
}

void Workers::submit(std::string owner, Job job) {
  const std::lock_guard lock(mutex_);
  waiting_.emplace_back(std::move(owner), std::move(job));
  wake_.notify_one();
}

// The next job is the oldest of the owner who has the fewest running.
void Workers::work(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  auto next = waiting_.end();
  const auto finds_job = [&] {
    next =
        std::ranges::min_element(waiting_, {}, [this](const auto& job) { return running_.count(job.first); });
    return next != waiting_.end() && running_.count(next->first) < threads_of_one_;
  };
  while (wake_.wait(lock, stop, finds_job)) {
    const auto owner = running_.insert(next->first);
    Job job = std::move(next->second);
    waiting_.erase(next);
    lock.unlock();
    std::exchange(job, nullptr)();
    lock.lock();
    running_.erase(owner);
    wake_.notify_one();
  }
}

}  // namespace systole::web
