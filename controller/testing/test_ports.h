// For tests and fuzz targets: a clock that they move, random numbers and files.
#pragma once

#include <map>

#include "base/ids.h"
#include "base/ports.h"
#include "membership/testing/memory_files.h"

namespace systole::controller {

// Events in order of time, then of asking.
class TestLoop : public Clock, public Timers {
 public:
  Time now() const override { return now_; }
  WallTime wall() const override { return WallTime(Seconds(1'800'000'000)) + (now_ - Time{}); }
  Id after(Duration delay, std::function<void()> fire) override;
  void cancel(Id id) override;
  void post(std::function<void()> task) override { after(Duration::zero(), std::move(task)); }
  bool step();
  void run_for(Duration span);

 private:
  std::map<std::pair<Time, Id>, std::function<void()>> queue_;
  std::map<Id, Time> when_;
  Time now_{Seconds(1000)};
  Id next_ = 1;
};

inline Timers::Id TestLoop::after(Duration delay, std::function<void()> fire) {
  const Id id = next_++;
  const Time when = now_ + std::max(delay, Duration::zero());
  queue_.emplace(std::pair(when, id), std::move(fire));
  when_.emplace(id, when);
  return id;
}

inline void TestLoop::cancel(Id id) {
  const auto found = when_.find(id);
  if (found == when_.end()) return;
  queue_.erase({found->second, id});
  when_.erase(found);
}

inline bool TestLoop::step() {
  if (queue_.empty()) return false;
  const auto first = queue_.begin();
  now_ = first->first.first;
  when_.erase(first->first.second);
  const auto fire = std::move(first->second);
  queue_.erase(first);
  fire();
  return true;
}

inline void TestLoop::run_for(Duration span) {
  const Time end = now_ + span;
  while (!queue_.empty() && queue_.begin()->first.first <= end) step();
  now_ = end;
}

class TestRandom : public Random {
 public:
  explicit TestRandom(NodeLife self) : state_(raw(self.incarnation) * 1000 + raw(self.node)) {}
  std::uint64_t next() override { return state_ = state_ * 6364136223846793005ULL + 1442695040888963407ULL; }
  void fill(std::span<std::uint8_t> out) override {
    for (auto& b : out) b = static_cast<std::uint8_t>(next() >> 32);
  }

 private:
  std::uint64_t state_;
};

// Every program is installed; else there is what daemons have written since the host's boot.
class TestFiles : public membership::MemoryFiles {
 public:
  Result<Status> status(const std::string&) override { return Status{100, 0755, 0, false, {}}; }
};

}  // namespace systole::controller
