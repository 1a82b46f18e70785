// Inside the fencer: its parts, and what ordered messages do to them.
//
// The protocol between fencers. A request belongs to its origin, the member that was asked: it names the
// executor in an ordered message, names another when that one fails or leaves, and gives up at the deadline.
// The first end of a request in the total order counts, on every member alike. What a member knows of open
// requests lasts for one view: after a change each origin says again what it still wants.
#pragma once

#include <deque>

#include "base/lifetime.h"
#include "stonith/requests/origin.h"

namespace systole::stonith {

struct Fencer::State {
  State(Ports ports, Logger log, Paths paths, NodeLife self, std::string name, Effects given);
  ~State();
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  void on(NodeId sender, const Order& order);
  void on(NodeId sender, const Failed& failed) { origin.on_failed(sender, failed); }
  void on(NodeId sender, const Ended& ended);
  void on(NodeId sender, const Confirmed& confirmed);
  void on(NodeId sender, const HistoryPage& page);
  void on(NodeId, const Details& details) { history.note(details); }
  void on(NodeId, const Background& background) { history.note(background); }
  void on(NodeId sender, const Waiting& waiting);
  void on(NodeId sender, const Timings& timings);
  void on(NodeId sender, const Debts& debts) { owed.on_message(sender, debts); }
  void on(NodeId sender, const Login& login);
  void on(NodeId, const Unknown&) {}
  using Over = std::function<bool(const RequestId&, const Request&, bool merged)>;
  void finish(const RequestId& ender, const Outcome& outcome, const Over& over);
  void flush();

  Effects effects;
  Context context;
  DevicePool devices;
  Roster roster;
  History history;
  DeviceTimes times;
  OpenOrders orders;
  Race race;
  OwedPower owed;
  PowerReturns returns;
  Executions executions;
  Origin origin;
  std::deque<Bytes> outbox;  // What the ring has not taken yet.
  Timers::Id outbox_timer = 0;
  Lifetime alive;
};

}  // namespace systole::stonith
