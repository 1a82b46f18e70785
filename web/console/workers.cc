#include "web/console/workers.h"

namespace systole::web {

Workers::Workers(std::size_t threads, std::size_t most_waiting) : most_waiting_(most_waiting) {
  for (std::size_t i = 0; i < threads; ++i) {
    threads_.emplace_back([this](const std::stop_token& stop) {
      while (const Job job = next(stop)) job();
    });
  }
}

bool Workers::submit(Job job) {
  const std::lock_guard lock(mutex_);
  if (waiting_.size() >= most_waiting_) return false;
  waiting_.push_back(std::move(job));
  wake_.notify_one();
  return true;
}

Workers::Job Workers::next(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  if (!wake_.wait(lock, stop, [this] { return !waiting_.empty(); })) return {};
  Job job = std::move(waiting_.front());
  waiting_.pop_front();
  return job;
}

}  // namespace systole::web
