// Alerts: watches a Node and calls the configured alert agents. It only observes: the node never waits for
// it.
//
// Every member reports node and fencing events, a node reports its own resource operations, and the DC
// reports changes of node attributes. Runs on the main loop.
#pragma once

#include <optional>
#include <tuple>

#include "controller/alerts/alert_queue.h"
#include "controller/node.h"

namespace systole::controller {

class Alerts {
 public:
  // Uses the clock, the timers and the processes of `ports`, which should run programs without privileges.
  // Must outlive the node's last event.
  Alerts(Ports ports, Logger log, Node& node, AlertQueue::Environment environment);

  // For a daemon that is about to exit. Calls `done` when no quick agent is running, at the latest after 3 s.
  void drain(std::function<void()> done);
  std::map<std::string, std::string> failures();  // AlertQueue::failures() of the alerts that still exist.

  // For events whose sender needs the outcome: see AlertQueue::add_awaited().
  std::vector<AlertCall> calls_for(AlertEvent event);
  void deliver(AlertCall call, AlertQueue::Done done) {
    queue_.add_awaited(std::move(call), std::move(done));
  }

 private:
  using Attributes =
      std::map<std::tuple<std::string, std::string, bool>, std::string>;  // Node, name, permanent.

  void on_view(const membership::View& view);
  void on_change(const cib::Change& change);
  void compare_remote_nodes(bool report);
  void compare_attributes(bool report);
  void forget_removed();
  void raise(const AlertEvent& event);
  void drain_until(Time latest, std::function<void()> done);

  Ports ports_;
  Node& node_;
  AlertQueue queue_;
  std::uint64_t sequence_ = 0;
  std::map<NodeLife, std::string> members_;  // With their names, which a reload may remove.
  std::optional<std::set<std::string>> remote_nodes_;  // The connected ones, while there is an alert.
  std::optional<Attributes> attributes_;     // While an alert selects attributes.
};

}  // namespace systole::controller
