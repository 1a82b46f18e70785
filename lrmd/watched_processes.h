// WatchedProcesses: passes everything on to the process helper, and notices when the helper itself hangs.
// Every timeout ends in an order to kill, which the helper must carry out. So nothing else would notice.
//
// The helper is pinged once a second. It answers whatever its programs do, so an agent that waits for a disk
// does not make it silent. Missed pings are counted, and not time, so a pause of the machine does not count.
#pragma once

#include <set>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/timer.h"

namespace systole::lrmd {

class WatchedProcesses : public Processes {
 public:
  static constexpr Seconds kSilentAfter{5};
  static constexpr Seconds kGiveUpAfter{15};
  using Ping = std::function<void(std::function<void()> answered)>;

  // `give_up` must end the daemon as a crash does. It is called when the helper has been silent for
  // kGiveUpAfter while it had a program to kill.
  WatchedProcesses(Timers& timers, Logger log, Processes& helper, Ping ping, std::function<void()> give_up);

  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override;
  void kill(Id id, int signal) override;

  bool is_silent() const { return silent_ >= kSilentAfter; }

 private:
  void tick();
  void heard();

  Logger log_;
  Processes& helper_;
  Ping ping_;
  std::function<void()> give_up_;
  std::set<Id> running_;
  std::set<Id> killed_;  // Those of `running_` that were sent SIGKILL.
  bool pinging_ = false;
  Seconds silent_{0};
  Seconds overdue_{0};  // The part of `silent_` in which `killed_` was not empty.
  Timer timer_;
  Lifetime alive_;
};

}  // namespace systole::lrmd
