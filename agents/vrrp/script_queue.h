// When each notify script begins. They begin in order, and each waits a little for the one before it, but no
// script holds up another for longer than VRRP itself would take. Pure.
#pragma once

#include <deque>

#include "agents/vrrp/router.h"

namespace systole::agents::vrrp {

struct Script {
  std::string hook;  // The parameter that has its command.
  Change change;
};

class ScriptQueue {
 public:
  // Adds the scripts that `environment` has for the change. They begin within `patience`.
  void add(const Change& change, const Environment& environment, Time now, Duration patience);
  // A script for MASTER also waits while `peer_busy`. Call ended() once for each that this returns.
  std::optional<Script> take(Time now, bool peer_busy);
  void ended() { --running_; }

  std::optional<Time> next_deadline() const;
  bool is_idle() const { return running_ == 0 && waiting_.empty(); }

 private:
  struct Waiting {
    Script script;
    Time latest;
    bool is_second = false;  // keepalived starts the two scripts of one change side by side.
  };
  std::deque<Waiting> waiting_;
  int running_ = 0;
};

}  // namespace systole::agents::vrrp
