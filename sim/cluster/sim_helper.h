// SimHelper: the process helper of one daemon, which can get stuck as systole-execd can. It then starts,
// kills and reports nothing, while the programs that already run go on. The daemon's real watch is on top.
#pragma once

#include <deque>
#include <map>

#include "lrmd/watched_processes.h"

namespace systole::sim {

class SimHelper : private Processes {
 public:
  SimHelper(Processes& programs, Timers& timers, Logger log, std::function<void()> give_up);

  lrmd::WatchedProcesses& watched() { return watched_; }
  bool is_stuck() const { return stuck_; }
  void set_stuck(bool stuck);

 private:
  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override;
  void kill(Id id, int signal) override;
  void serve(std::function<void()> work);

  Processes& programs_;
  Timers& timers_;
  bool stuck_ = false;
  std::deque<std::function<void()>> waiting_;
  std::map<Id, Id> started_;  // The id that `programs_` has given to each.
  Id last_ = 0;
  lrmd::WatchedProcesses watched_;
};

}  // namespace systole::sim
