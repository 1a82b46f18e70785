// TestLoop: time, timers and processes of one node, for tests.
#pragma once

#include <algorithm>
#include <map>

#include "base/ports.h"

namespace systole::qdevice {

// A loop and its processes: each takes as long as its program's plan says.
class TestLoop : public Clock, public Timers, public Processes {
 public:
  Time now() const override { return now_; }
  WallTime wall() const override { return {}; }
  Timers::Id after(Duration delay, std::function<void()> fire) override {
    due_[{now_ + std::max(delay, Duration{}), ++next_}] = std::move(fire);
    return next_;
  }
  void cancel(Timers::Id id) override {
    std::erase_if(due_, [id](const auto& entry) { return entry.first.second == id; });
  }
  void post(std::function<void()> task) override { after({}, std::move(task)); }
  Processes::Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override {
    const Plan plan = plans[spec.argv[0]];
    ++started[spec.argv[0]];
    waits = waits || !spec.urgent;
    const Processes::Id id = after(
        plan.takes, [done, plan] { done({.end = plan.end, .code = plan.code, .errors = plan.errors}); });
    running_[id] = {std::move(done), plan, spec.until_gone};
    return id;
  }
  void kill(Processes::Id id, int) override {
    const Running& process = running_.at(id);
    if (process.plan.unkillable && process.until_gone) return;
    cancel(id);
    after(process.plan.unkillable ? Milliseconds(5000) : Milliseconds(1),
          [done = process.done] { done({.end = ProcessResult::End::kKilledByUs, .code = 9}); });
  }
  void run(Duration span) {
    const Time end = now_ + span;
    while (!due_.empty() && due_.begin()->first.first <= end) {
      now_ = due_.begin()->first.first;
      const auto fire = std::move(due_.begin()->second);
      due_.erase(due_.begin());
      fire();
    }
    now_ = end;
  }
  struct Plan {
    Duration takes = Milliseconds(20);
    int code = 0;
    bool unkillable = false;
    ProcessResult::End end = ProcessResult::End::kExited;
    std::string errors = {};
  };
  std::map<std::string, Plan> plans;
  std::map<std::string, int> started;
  bool waits = false;  // Some process was not urgent: a busy host lets it wait.

 private:
  Time now_{Seconds(1000)};
  std::map<std::pair<Time, std::uint64_t>, std::function<void()>> due_;
  struct Running {
    std::function<void(ProcessResult)> done;
    Plan plan;
    bool until_gone = false;
  };
  std::map<Processes::Id, Running> running_;
  std::uint64_t next_ = 0;
};

}  // namespace systole::qdevice
