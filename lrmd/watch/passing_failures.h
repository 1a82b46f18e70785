// PassingFailures: takes back this node's failures of a resource once their cause has passed.
//
// A start or a monitor that fails for lack of a carrier or a network, or because another host has the
// address, names that obstacle (watching_agents.h). It is watched for as long as the failure is counted. When
// it has gone, the fail count loses what obstacles have added to it, and the DC may use the node again.
//
// A flapping link must not take the address back each time. So while the address runs somewhere, each further
// obstacle must stay away for longer. An address that runs nowhere has nothing to lose, and does not wait.
#pragma once

#include <deque>
#include <optional>
#include <set>

#include "base/paths.h"
#include "base/timer.h"
#include "lrmd/watch/watch.h"

namespace systole::lrmd {

class PassingFailures {
 public:
  // How long an obstacle must have been gone: at first, the second time within kMemory, and at most.
  static constexpr Duration kSteady = Seconds(1), kSteadyAgain = Seconds(30), kSteadyMost = Seconds(480);
  static constexpr Duration kMemory = Seconds(1800);

  // What has a fail count of its own.
  struct Counter {
    std::string resource, task;
    Milliseconds interval{0};
    auto operator<=>(const Counter&) const = default;

    // What follows "fail-count-" in the name of the node attribute.
    std::string suffix() const { return fmt::format("{}#{}_{}", resource, task, interval.count()); }
  };
  using Done = std::function<void(Result<void>)>;
  struct Cluster {
    std::function<int(const Counter&)> count;  // On this node.
    std::function<void(const Counter&, int, Done)> set_count;
    std::function<std::set<std::string>()> running;  // The resources that run on any node. It is costly.
  };

  // Goes on with what the previous daemon watched, because fail counts can outlast a daemon.
  PassingFailures(Ports ports, Logger log, const Paths& paths, Cluster cluster);

  // An operation has failed, and is about to be counted. `obstacle` is empty if the failure has another
  // cause.
  void on_failure(const Counter& counter, const std::string& obstacle);
  void on_change();  // A count may have changed, or what runs.

 private:
  struct Share {
    int others = 0;                      // The part of the fail count that has other causes.
    std::optional<Time> uncounted = {};  // Since when the fail count has been seen to be no higher than that.
  };
  struct Blocked {
    int key = 0;  // In `watch_`.
    std::string obstacle;
    std::string watched;  // The subject in `watch_`; empty: none.
    std::map<Counter, Share> shares;
    std::deque<Time> returns;  // When its obstacles have ended, within kMemory.
  };

  Blocked& blocked(const std::string& resource);
  bool review_shares(Blocked& blocked);
  void review();
  void passed(const std::string& resource);
  void load();
  void store();

  Ports ports_;
  Logger log_;
  std::string path_;
  Cluster cluster_;
  std::map<std::string, Blocked> resources_;
  int last_key_ = 0;
  Watch watch_;
  Timer review_;
  Lifetime alive_;
};

}  // namespace systole::lrmd
