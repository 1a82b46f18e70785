// Origin: the requests that this node was asked. It decides when each may begin, names the executor in an
// ordered message, names another when that one fails or leaves, and gives up at the deadline.
#pragma once

#include <map>
#include <set>

#include "base/lifetime.h"
#include "stonith/guard.h"
#include "stonith/requests/executions.h"
#include "stonith/requests/history.h"
#include "stonith/requests/open_orders.h"
#include "stonith/requests/power_watch.h"
#include "stonith/requests/race.h"
#include "stonith/watchdog/fallback.h"

namespace systole::stonith {

class Origin {
 public:
  using Key = std::uint64_t;  // Of a request, through all views.
  using Done = std::function<void(const Outcome&)>;
  struct Parts {
    const Context& context;
    const Roster& roster;
    const OpenOrders& orders;
    const Executions& executions;
    DevicePool& devices;
    History& history;
    Race& race;
  };

  explicit Origin(const Parts& parts) : parts_(parts) {}
  ~Origin();
  Origin(const Origin&) = delete;
  Origin& operator=(const Origin&) = delete;

  void set_fallback(Fallback* fallback) { fallback_ = fallback; }
  bool has_fallback(const std::string& target) const;
  bool able(const std::string& node, const Request& request) const;
  RequestId next_id() { return {parts_.context.self, next_number_++}; }

  void ask(Request request, Done done);
  bool withdraw(const std::string& target);
  void on_view(const std::set<RequestId>& spared);  // After the other parts; see Executions::on_view().
  // An order was admitted. Returns what the executor should know, if the request is this node's.
  Executions::Terms on_order(const RequestId& id, bool merged);
  void on_failed(NodeId sender, const Failed& failed);
  // Some member has asked to cut this node's power, or that has ended: it counts for the rate limit.
  void saw_cut(const std::string& target) { brake_.saw(target, parts_.context.now()); }
  std::vector<Key> select(const std::function<bool(const RequestId&, const Request&)>& wanted) const;
  void close(Key key, const Outcome& outcome);  // Tells those who asked.

  std::map<RequestId, OpenRequest> open_requests() const;
  Result<void> check_invariants() const;

 private:
  struct Pending {
    RequestId id;  // A new one in each view.
    Request request;
    std::vector<Done> done;
    Grounds grounds;
    Time began{};
    std::size_t vain = 0;  // So many requests for the same have failed before.

    // Before the first attempt.
    std::optional<Start> start;
    bool started = false;           // The start has come, and was kept to.
    bool let_go = false;            // By the rate limit, in this view.
    bool lacks_priorities = false;  // It was asked for before the other of two nodes was lost.
    bool brake_logged = false;
    std::unique_ptr<PowerWatch> watch;

    std::uint32_t attempt = 0;
    NodeLife executor{};     // Node 0: none named.
    bool ordered = false;    // The members have had the order for this attempt.
    bool spared = false;     // The target has rejoined during the first attempt's delay.
    bool merged = false;     // Into another's request.
    std::set<NodeId> tried;  // In vain.
    std::vector<std::string> failures;
    bool with_fallback = false;  // The devices have failed, and the fallback is at work.

    Wait wait = Wait::kNone;  // What it last waited for, and until when.
    Time wait_until{};
    Timers::Id deadline_timer = 0, last_timer = 0, hold_timer = 0;
  };

  // origin.cc
  void renew(Key key);
  bool awaits_reading(Key key);
  void issue(Key key);
  std::optional<NodeLife> choose(const Pending& p) const;
  std::size_t others_under_way(const Pending& p) const;
  void allow(Key key, Milliseconds time);
  void out_of_time(Key key);
  void devices_failed(Key key, const std::string& why);
  void give_up(Key key, const std::string& why);
  // origin_waits.cc
  bool held(Key key);
  void schedule(Key key, Time now);
  Duration rate_limit(Pending& p, Time now);
  void announce(Pending& p, Wait wait, Time until);
  void adopt_priorities(Key key, const Request& request);
  void hurry(Key key, std::string_view why);

  Parts parts_;
  Fallback* fallback_ = nullptr;
  StormBrake brake_;
  std::map<Key, Pending> pending_;
  std::uint64_t next_number_ = 1;
  Lifetime alive_;
};

}  // namespace systole::stonith
