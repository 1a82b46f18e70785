// Inside the fencer: what it knows, and the parts that its sources are divided into.
//
// The protocol between fencers. A request belongs to its origin, the member that was asked: it names the
// executor in an ordered message, names another when that one fails or leaves, and gives up at the deadline.
// The first end of a request in the total order counts, on every member alike. What a member knows of open
// requests lasts for one view: after a change each origin says again what it still wants.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>

#include "stonith/fencer.h"
#include "stonith/guard.h"
#include "stonith/messages.h"
#include "stonith/requests/turns.h"
#include "stonith/shot.h"
#include "stonith/watchdog/fallback.h"

namespace systole::stonith {

// What spoke for a shot when it was asked for. Where that is no longer so, it is called off.
struct Grounds {
  bool majority = false;  // Of the configured nodes.
  bool absent = false;    // The target was no member.
  bool quorate = false;   // This view has quorum; a quorum device may take it away.
  bool own_wish = false;  // The target asked for it itself, as a DC that cannot stop a resource.
};

// A request of this node's.
struct Pending {
  RequestId id;  // A new one in each view.
  Request request;
  std::vector<std::function<void(const Outcome&)>> done;
  std::uint32_t attempt = 0;
  NodeLife executor{};     // Node 0: none named.
  std::set<NodeId> tried;  // In vain.
  std::vector<std::string> failures;
  bool merged = false;  // Into another's request.
  Grounds grounds;
  std::optional<Time> not_before;
  bool delay_served = false;   // Request::delay is part of not_before.
  bool with_fallback = false;  // The devices have failed, and the fallback is at work.
  bool brake_logged = false;
  bool let_go = false;   // By the brake, in this view.
  std::size_t vain = 0;  // So many requests for the same have failed before.
  Time began{};
  Timers::Id deadline_timer = 0, last_timer = 0, hold_timer = 0;
};

// A request that is under way in this view, whoever asked.
struct Open {
  Request request;
  std::uint32_t attempt = 0;
  std::optional<RequestId> merged;
  NodeId executor{};
};

// What this node is carrying out.
struct Execution {
  std::shared_ptr<Shot> shot;
  Request request;
  Grounds grounds;
  std::map<RequestId, std::uint32_t> answers;  // To whom, and for which attempt.
  RequestId latest;                            // Of the answers.
};

inline bool cuts(const std::string& action) { return action == "off" || action == "reboot"; }

// Does carrying out `one` also do what `other` asks?
inline bool covers(const Request& one, const Request& other) {
  if (one.target != other.target || one.life != other.life) return false;
  return one.action == other.action || (one.action == "off" && other.action == "reboot");
}

// A success of this node that it has not heard itself yet.
struct Telling {
  RequestId id;
  Request request;
  Time since;
};

struct Fencer::State {
  using Key = std::uint64_t;  // Of a pending request.

  State(Ports p, Logger l, Paths pa, NodeLife s, std::string n, Effects e)
      : ports(p),
        log(std::move(l)),
        paths(std::move(pa)),
        self(s),
        name(std::move(n)),
        effects(std::move(e)),
        runner(ports, log, paths, name) {}

  // Origin.
  void issue(Key key);
  bool held(Key key, Pending& pending);
  Pending* find(const RequestId& id);
  NodeLife completed(const std::string& target, NodeLife life) const;
  std::optional<NodeLife> choose(const Pending& pending) const;
  bool able(const std::string& node, const Request& request) const;
  void allow(Key key, Milliseconds time);
  void devices_failed(Key key, const std::string& why);
  std::size_t others_under_way(const Pending& p) const;
  void out_of_time(Key key);
  std::size_t tried_in_vain(const Request& request) const;
  void give_up(Key key, const std::string& why);
  void close(Key key, const Outcome& outcome);
  // Two nodes: requests/race.cc.
  bool faces(const std::string& target) const;  // This node is alone, and `target` is the other of two.
  Turns turns_against(const std::string& peer) const;
  void expect_late_shot(const Request& request, const std::string& executor);
  std::optional<Milliseconds> wait_of_old_peer(const Request& request) const;
  Request after_orphaned_order(Request request) const;
  Time start_of_turn(Pending& p);
  void wait_for_turn(Key key, Pending& p);
  void poll_power(Key key);
  void poll_level(Key key, const std::vector<Step>& steps, std::size_t next);
  // Messages.
  void on(NodeId sender, const TakesTurns& message);
  void on(NodeId sender, const Details& message);
  void on(NodeId, const Unknown&) {}
  Ended with_details(Ended entry);
  void on(NodeId sender, const Order& order);
  void on(NodeId sender, const Failed& failed);
  void on(NodeId sender, const Ended& ended);
  void on(NodeId sender, const Confirmed& confirmed);
  void on(NodeId sender, const HistoryPage& page);
  using Over = std::function<bool(const RequestId&, const Request&, bool merged)>;
  void finish(const RequestId& ender, const Outcome& outcome, const Over& over);
  void send(Message message);
  void flush();
  // Executor.
  void execute(const Order& order);
  void executed(std::uint64_t key, const Shot::Result& result);
  std::string objection(const Request& request, const Grounds& grounds) const;
  std::string rejoined(const Request& request, const Grounds& had) const;
  Grounds grounds(const Request& request) const;
  bool outvoted(const Request& request, const Grounds& had) const;
  bool lost_majority(const Request& request, const Grounds& had) const;
  bool goes_first(const Request& request) const;
  std::size_t nodes() const { return configured > 0 ? configured : registry.nodes.size(); }
  bool majority() const;  // Of the configured nodes.
  void abandon(const RequestId& id, bool succeeded);
  void stop_what_must_not_go_on();
  void fail_what_must_not_go_on();
  // View.
  void send_history();
  void mark_ended(const RequestId& id);
  void record(const Ended& ended);
  const NodeLife* member(NodeId node) const;
  std::string name_of(NodeId node) const;
  NodeId id_of(const std::string& node) const;
  // Devices.
  void configure(const cib::Document& document);
  void evaluate_rules();
  static Task task(const Request& request, const std::string& executor) {
    return {request.target, request.action, executor, request.timeout};
  }
  Plan plan(const Task& what) const;
  bool has_fallback(const std::string& target) const;
  std::string why_not_asked(const std::string& id, const std::string& action,
                            const std::string& target) const;
  DeviceRunner::Id query(const std::string& id, const std::string& action, const std::string& target,
                         Milliseconds timeout, std::function<void(const DeviceReply&)> done);
  void refresh_list(const Device& device);
  void check_device(const Device& device, Milliseconds timeout, std::function<void(int, std::string)> done);

  Ports ports;
  Logger log;
  Paths paths;
  NodeLife self;
  std::string name;
  Effects effects;
  DeviceRunner runner;
  Registry registry;
  std::map<std::string, Registry> elsewhere;  // As the other nodes see it, if there are rules.
  Fallback* fallback = nullptr;
  std::size_t configured = 0;
  Lists lists;
  StormBrake brake;
  membership::View view;
  bool quorate = true;
  bool slept = false;  // This node, before the view came about.
  bool sole_quorum = false;
  Time exposed_until{};            // Until then a device may still carry out an order to fence this node.
  Time orphaned_until{};           // The same, for an order that was cancelled or whose executor has left.
  std::optional<Time> race_began;  // The first request since the other of two nodes was lost.
  std::map<NodeId, Incarnation> turn_takers;
  std::map<RequestId, Details::Entry> details;  // Of requests that have not ended.
  std::map<NodeId, std::string> names;
  std::map<std::string, NodeLife> last_lives;
  std::map<Key, Pending> pending;
  std::map<RequestId, Open> open;
  std::vector<Request> successes;  // Of this view, in their order.
  std::map<std::uint64_t, Execution> executions;
  std::vector<Telling> telling;
  std::uint64_t next_execution = 1;
  std::deque<Ended> history;  // Newest first.
  std::set<RequestId> ended;  // The newest of them, those merged into others too.
  std::deque<RequestId> ended_in_order;
  std::deque<Bytes> outbox;
  Timers::Id outbox_timer = 0;
  std::set<std::string> started;
  std::uint64_t next_number = 1;
  std::shared_ptr<bool> alive = std::make_shared<bool>(true);
};

}  // namespace systole::stonith
