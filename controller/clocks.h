// Clocks: how far the wall clocks of other nodes are from this one's. Each change of the document bears the
// time at the node where it was asked for. The cluster goes on with clocks that differ, but a log of several
// nodes cannot be read then, rules by date are judged differently after each change of the DC, and
// certificates may have expired.
//
// A cluster at rest makes no changes. So while a member's clock differs, this node asks for the members'
// time. It also asks, and tells its own time, when its own clock has been set, and every few minutes.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/ports.h"
#include "base/time.h"
#include "base/timer.h"
#include "controller/messages.pb.h"

namespace systole::controller {

class Clocks {
 public:
  static constexpr Seconds kMost{10};  // Beyond that the log says so, once for each node.

  Clocks(Ports ports, Logger log, std::function<void(const wire::Message&)> send)
      : ports_(ports), log_(std::move(log)), send_(std::move(send)) {}
  ~Clocks() { ports_.timers->cancel(ask_); }
  Clocks(const Clocks&) = delete;
  Clocks& operator=(const Clocks&) = delete;

  // Something that another node stamped `when` has come here.
  void heard(const std::string& node, WallTime when);
  void on_message(const std::string& node, const wire::WallClock& told);  // Of another node.
  void on_view(const std::vector<std::string>& members);
  // By name: how far a node's clock is ahead of this one's. Those that have changed nothing lately are
  // missing.
  const std::map<std::string, Duration>& ahead() const { return ahead_; }

 private:
  struct Said {
    Time at;
    Duration ahead{};
  };
  bool believed(const std::string& node, Duration ahead, Time now);
  void tell(bool asks);
  void ask_later();
  Duration wall_offset() const;
  void watch_own_clock();

  Ports ports_;
  Logger log_;
  std::function<void(const wire::Message&)> send_;
  Timers::Id ask_ = 0;
  Timer watch_{*ports_.timers};
  Duration offset_ = wall_offset();      // When this node's clock was last seen to be set.
  unsigned announcements_ = 0;           // How often the members have yet to be told of that.
  Time compared_ = ports_.clock->now();  // When they were last told.
  Time answer_from_{};                   // All members hear an answer, so several questions need only one.
  std::map<std::string, Duration> ahead_;
  std::set<std::string> logged_;        // As differing. Unlike `ahead_`, it outlasts a node's absence.
  std::map<std::string, Said> behind_;  // Said once so far.
};

}  // namespace systole::controller
