// Race: when one of two nodes may fence the other. It applies the head start (head_start.h) or the turns
// (turns.h) to what this node knows: when it lost the other, whether it stood still, and whether an order
// against itself may still take effect.
#pragma once

#include "stonith/requests/device_pool.h"
#include "stonith/requests/device_times.h"
#include "stonith/requests/head_start.h"
#include "stonith/requests/roster.h"
#include "stonith/requests/turns.h"

namespace systole::stonith {

// When a request's attempt may begin.
struct Start {
  Time at{};
  Wait wait = Wait::kNone;
  bool served_delay = false;          // Request::delay has passed by then.
  bool served_device_delays = false;  // So have those of the first level's devices.
  Milliseconds patience = kPatience;
  bool waives_grace = false;  // The request's grace is no part of the wait.
  FenceTurns turns{};         // When an order may be repeated.
};

class Race {
 public:
  Race(const Context& context, const Roster& roster, const DevicePool& devices, const DeviceTimes& times,
       std::function<bool()> lacks_carrier);
  ~Race() { context_.ports.timers->cancel(tick_); }
  Race(const Race&) = delete;
  Race& operator=(const Race&) = delete;

  void on_view(bool had_company);  // After the roster has it.

  // `executor` may have given a device the order to fence this node, and nobody can take that back.
  enum class Threat {
    kGoesOn,    // The view has changed, and the executor may still be at work.
    kOrphaned,  // The same, and the executor has left.
    kFailed,
    kCalledOff,
  };
  void expect(Threat threat, const Request& request, const std::string& executor);
  void on_attempt();  // This node begins one against the other.
  void end_race();    // The other has been fenced, or is a member again.

  // For a target that this node faces. Nothing begins before `ready`. `missed`: an earlier answer has passed.
  // `now` is the reading of the clock that `ready` was computed from: a second one would always be later.
  Start start(const Request& request, Time now, Time ready, bool missed);
  // For the other node while it is a member: how long its own cancelled order may still take effect.
  Milliseconds orphaned_order_wait(const Request& request) const;
  Forecast forecast(const std::string& target) const;

  Result<void> check_invariants() const;

 private:
  // Until when an order may take effect, by each of the two rules.
  struct Exposure {
    Time by_turns{}, by_head_start{};
  };

  bool takes_turns() const { return devices_.registry().takes_turns; }
  Milliseconds head_start(const std::string& one, const std::string& other) const;
  std::optional<Milliseconds> time_to_stop(const std::string& target, const std::string& executor) const;
  Start start_by_quorum(const Request& request, Time now, Time ready) const;
  Start start_by_turns(const Request& request, Time now, Time ready, bool missed);
  bool yields(const Request& request, const Place& place, const Delays& delays, Duration grace) const;
  Start start_by_head_start(const Request& request, Time now, Time ready, bool missed);
  std::string likely_executor(const std::string& target) const;
  void forecast_race(const std::string& target, const Plan& plan, Forecast& forecast) const;
  void tick();
  void note_standstill();

  const Context& context_;
  const Roster& roster_;
  const DevicePool& devices_;
  const DeviceTimes& times_;
  std::function<bool()> lacks_carrier_;
  Exposure exposed_;   // To any order against this node.
  Exposure orphaned_;  // To one that was cancelled, or whose executor has left.

  // Of the present separation.
  std::optional<Time> lost_at_;  // When the view without the other node came.
  std::optional<Time> began_;    // The schedule counts from here.
  bool attempted_ = false;
  bool stood_still_ = false;  // Meanwhile the other node's schedule has run on.

  // While both are members: the main loop may hang without the ring noticing.
  Timers::Id tick_ = 0;
  Time awake_at_{};
  std::optional<Time> woke_at_;
};

}  // namespace systole::stonith
