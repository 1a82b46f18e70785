// Runs numbered jobs on several threads.
#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <thread>
#include <vector>

namespace systole::crm {

// The caller's thread is one of them. It returns when all jobs are done.
inline void run_side_by_side(std::size_t threads, std::size_t jobs,
                             const std::function<void(std::size_t)>& job) {
  std::atomic<std::size_t> next{0};
  const auto work = [&] {
    for (std::size_t i = next++; i < jobs; i = next++) job(i);
  };
  std::vector<std::jthread> others;
  while (others.size() + 1 < std::min(threads, jobs)) others.emplace_back(work);
  work();
}

}  // namespace systole::crm
