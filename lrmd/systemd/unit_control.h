// UnitControl: start, stop, reload and monitor of one systemd unit, with OCF results.
//
// A result is taken from the unit's state once its job has ended, never from a signal alone, so that a
// daemon-reload or a lost connection in mid-operation changes nothing. The caller enforces the timeout.
#pragma once

#include <functional>
#include <string>

#include "base/advised_timeouts.h"
#include "lrmd/systemd/manager.h"

namespace systole::lrmd {

struct UnitOutcome {
  int rc = 0;
  std::string reason;
};

class UnitControl {
 public:
  struct Options {
    Duration timeout = Seconds(100);
    // The cluster runs the unit: while it is active, a drop-in orders it before kClusterUnit and turns off
    // its Restart=.
    bool managed = false;
  };
  using Say = std::function<void(const std::string&)>;

  UnitControl(UnitManager& manager, std::string unit, Options options, Say say);

  UnitOutcome start();
  UnitOutcome stop();
  // A unit stays active after a failed reload, so here the result of the job counts too.
  UnitOutcome reload();
  // One-time check: waits for a unit that starts or stops. "Not installed" for a missing or masked unit.
  UnitOutcome probe();
  // Recurring check: waits for a start or restart, but a unit that stops has failed.
  UnitOutcome monitor();
  // As probe(), but kEndedInOrder for a unit that has ended without a failure.
  UnitOutcome check_for_crash();
  // The unit's own timeouts, and some time for systemd to end what outlasts them.
  AdvisedTimeouts advice();

 private:
  using Settled = std::function<bool(const UnitState&)>;

  Result<UnitState> read();
  Result<UnitState> await(const Settled& settled);
  Result<UnitState> run_job(UnitManager::Verb verb, const Settled& settled);
  bool waits_only_for_cluster(std::uint32_t job);
  bool waits_for_cluster(const QueuedJob& job);
  bool has_leftovers(const UnitState& state);
  Result<UnitState> confirm_start(UnitState state);
  UnitOutcome judge_status(const UnitState& state);
  std::string why_down(const UnitState& state);
  void adopt(const UnitState& state, Duration patience);
  void release(const UnitState& state);
  void report_wait(const std::string& what);
  Duration elapsed() const { return manager_.now() - began_; }

  UnitManager& manager_;
  std::string unit_;
  Options options_;
  Say say_;
  Time began_;
  bool reached_ = false;  // systemd has answered at least once.
  std::uint32_t job_ = 0;
  std::string last_said_;
};

// Blocks until some of `units` are not active, and returns those.
std::vector<std::string> wait_for_inactive(UnitManager& manager, const std::vector<std::string>& units);

}  // namespace systole::lrmd
