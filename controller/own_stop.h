// OwnStop: a member stops its resources without a DC.
//
// In order, it carries out the plans of local/stop_plan.h as a DC would: a failure ends the transition, and
// each transition is followed by another plan, until one has no new stop or demotion.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "base/timer.h"
#include "controller/dc/transition.h"
#include "controller/local/runner.h"
#include "controller/local/stop_plan.h"

namespace systole::controller {

class OwnStop {
 public:
  static constexpr Seconds kAtOnceWithin{10};

  struct Parts {
    Timers& timers;
    Logger log;
    Runner& runner;
    unsigned cores;
    std::function<StopSetting()> setting;
  };
  explicit OwnStop(Parts parts) : parts_(std::move(parts)) {}

  // Each of these two replaces what was asked for before, and calls `done` on a later turn.
  void in_order(StopGoal goal, std::function<void()> done);
  // For a node that has no time: stops all but `kept` together, and is done after kAtOnceWithin at the
  // latest.
  void at_once(const std::set<std::string>& kept, std::function<void()> done);
  // Begins no further action, and does not call `done`. What is under way goes on.
  void call_off();
  bool active() const { return done_ != nullptr; }

 private:
  void plan();
  void advance();
  void perform(int index);
  Runner::Ended on_result(int index, wire::Action action);
  void ended(int index, const wire::Action& action, const lrmd::OpResult& result);
  void finish();

  Parts parts_;
  StopGoal goal_ = StopGoal::kLeave;
  std::function<void()> done_;
  std::optional<Transition> transition_;  // None for at_once().
  std::set<std::string> tried_;           // The keys of all stops and demotions so far.
  bool has_lowered_ = false;              // The transition has added one. So the number of plans is bounded.
  FailedStops failed_;
  // The actions under way, each with its deadline: an agent that is stuck in the kernel outlasts its timeout.
  std::map<int, Timer> awaited_;
  std::uint64_t round_ = 0;  // Results of an earlier one are ignored.
  Timer next_turn_{parts_.timers};
  Lifetime alive_;
};

}  // namespace systole::controller
