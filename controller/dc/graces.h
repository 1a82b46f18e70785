// Graces: how long an absent node that is probably healthy is left alone before it is fenced. Every member
// keeps them and tells those that join, because any may become DC during a wait. Pure: time is passed in.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "cib/document.h"
#include "controller/local/crash_record.h"
#include "controller/messages.pb.h"
#include "stonith/fencer.h"

namespace systole::controller {

class Graces {
 public:
  // systemd waits 1 s before it restarts the daemon, which then has to read its journal and join.
  static constexpr Seconds kRestart{5};

  // Why a node whose daemon has just crashed is fenced without that wait.
  enum class Refusal : std::uint8_t { kNone, kCrashLoop, kInterruptedAction, kNoProbes };

  explicit Graces(Time started) : started_(started) {}

  void note_quorum(Time now);
  void note_crash(NodeLife life, Time now);
  void forget_crash(NodeLife life);
  void note_fenced(NodeId node);  // Its earlier crashes no longer count.
  wire::Graces to_wire(Time now) const;
  void learn(const wire::Graces& told, Time now);

  // For a node that has not been seen since the cluster started: `deadtime` from the first quorum, or
  // from this daemon's start where there has been none.
  stonith::Grace to_boot(Duration deadtime, Time now) const;
  // For a node that is no member. `state` is its node_state.
  stonith::Grace to_restart(NodeId node, pugi::xml_node state, Time now) const;
  Refusal refusal(NodeId node, pugi::xml_node state, Time now) const;

 private:
  struct Crash {
    NodeLife life;
    Time when;
  };
  const Crash* fresh_crash(NodeId node, pugi::xml_node state, Time now) const;

  Time started_;
  std::optional<Time> first_quorum_;
  std::vector<Crash> crashes_;  // One for each incarnation.
};

}  // namespace systole::controller
