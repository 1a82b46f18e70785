// Runner: a node's hands, on a member and on a remote node. It performs what action messages ask of the node,
// through the executor or, for fencing devices and connections, the daemon itself; keeps the node's history;
// and gets results into the document.
//
// Results that wait together go as one change; one change is under way at a time, and is submitted again
// until it is applied. The same action asked for again while it is under way (a new DC, a new plan) is not
// run twice: its result answers the newer request. Notifications are all run. A start or promotion that still
// waits for its turn when the opposite is asked for is not run at all.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "base/lifetime.h"
#include "base/local_time.h"
#include "base/log.h"
#include "base/ports.h"
#include "cib/document.h"
#include "controller/local/left_alone.h"
#include "controller/local/reload_rules.h"
#include "controller/local/started.h"
#include "controller/local/unfinished.h"
#include "controller/messages.pb.h"
#include "controller/records/results.h"
#include "lrmd/executor.h"

namespace systole::controller {

class Runner {
 public:
  static constexpr std::size_t kTogether = 256;  // Results in one call of Effects::record, at most.
  using BuiltInDone = std::function<void(int rc, const std::string& reason)>;
  struct Effects {
    // Errors other than kUnavailable and kTimeout would come again for the same results.
    std::function<void(const std::vector<HistoryUpdate>&, std::function<void(const Result<void>&)>)> record;
    // The result of an action that leaves no history.
    std::function<void(const wire::ActionResult&)> unrecorded;
    // An action cannot begin yet.
    std::function<void(const wire::Waiting&)> waiting;
    // Null on a remote node, which has no CIB.
    std::function<const cib::Document*()> document;
    // Runs the action's task for a fencing device or a connection, and answers on a later turn.
    std::function<void(const wire::Action&, BuiltInDone)> built_in;
    // An operation has a result that history keeps. May be empty.
    std::function<void(const Recorded&)> finished = {};
  };
  // `started`: the folder of started.h.
  Runner(Ports ports, Logger log, const std::string& started, std::string name, lrmd::Executor& executor,
         Effects effects);
  ~Runner();
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  // The DC's wall clock says `now`. It judges by that clock whether a failure has expired, so results are
  // stamped with it, however wrong it is or this node's own.
  void heard_of_dc(WallTime now);
  // From ordered messages; `key` is the action's transition key, `now` Unix seconds at the DC.
  void perform(wire::Action action, const std::string& key, std::int64_t now);
  void cancel(const wire::Action& action);
  // The resource is forgotten here: history, recurring operations, what is queued. Not if the DC asks for it
  // without what this node has just found out, or is finding out.
  void erase(const std::string& resource);
  // A cleanup has erased the histories of these resources, so that they are probed anew. Of one that the
  // cluster leaves alone, that probe accepts the configured parameters if it finds it running with them.
  void cleanup(const std::vector<std::string>& resources, LocalTime now);
  // Records a failure that no operation has found, so that the DC recovers the resource. kNotFound: it does
  // not run here. kConflict: its state is just being changed.
  Result<void> declare_failed(const std::string& resource, const std::string& reason);
  // Runs the recurring monitors of a fencing device or connection at once. False: it has none.
  bool monitor_now(const std::string& resource);
  // The way to the CIB was cut. Results that wait are dropped, for history() has them. Recurring operations
  // end and leave the history, with failures that they have found meanwhile: an agent may have failed only
  // because it could not reach the cluster. The DC asks for them again.
  void start_over();
  // Its failures have been erased from the document: what fails still says so again.
  void failures_erased(const std::string& resource);

  // The previous daemon has crashed. What it ran is stopped here even if its first probe does not find it.
  // `in_loop`: a start or promotion that the crash has interrupted also counts as a failed start.
  void note_crash(bool in_loop);
  // Reports the actions that an earlier daemon has left unfinished. Probes what it has started and no DC may
  // ask for: deleted resources, and all if probes are switched off or this is a remote node. Call it before
  // the node reports its history, and for each new configuration.
  void look_for_leftovers();
  // What is unmanaged or in maintenance may be started by hand, so until the next boot this node does not
  // vouch that it is idle. For each new configuration.
  void note_left_alone(LocalTime now) { left_alone_.note(*effects_.document(), now); }

  const LocalHistory& history() const { return history_; }
  bool ran_nothing() const { return history_.empty() && !anything_active(); }
  bool anything_active() const { return !started_.empty() || !doubtful_.empty(); }  // Or possibly active.
  std::vector<std::string> active() const { return started_.resources(); }  // What stop_all() would stop.
  bool has_services() const;  // Started or found resources, other than devices and connections.
  // No operation is under way and no result waits.
  bool quiet() const;
  // Whether a stop is under way, and within its timeout.
  bool stopping() const;
  // Stops everything that may be active here but `kept`, without the DC; `done` when each stop has ended, or
  // at the deadline, whatever still runs then. `at_once`: nothing waits for anything else.
  void stop_all(Duration deadline, bool at_once, const std::set<std::string>& kept,
                std::function<void()> done);

 private:
  struct InFlight {
    wire::Action action;
    std::string key;           // Of the newest request for it.
    std::uint64_t number = 0;  // In their order.
    int call_id = 0;           // The executor's; 0: it is built in.
    bool was_active = false;   // The resource may have been active here when this was asked for.
    bool accepts = false;      // A probe that tries the configured parameters instead of the started ones.
    bool followed = false;     // A second call of the agent has followed the one that was asked for.
    bool dropped = false;      // It is built in, and its result is not to be recorded.
  };
  using InFlightPtr = std::shared_ptr<InFlight>;
  // The recurring monitor of a device or a connection.
  struct Watched {
    wire::Action action;
    std::string key;
    Timers::Id timer = 0;
    int call_id = 0;
    int last_rc = -1;
    bool reported = false;
    std::int64_t changed = 0;
  };
  struct Finished {
    Recorded op;
    std::optional<Failure> failure;
    std::optional<wire::Action> needs_rules;  // Not sent until the agent's metadata is known.
  };
  using OpId = std::tuple<std::string, std::string, std::uint32_t>;  // Resource, task, interval.

  static OpId id_of(const wire::Action& a) { return {a.resource(), a.task(), a.interval_ms()}; }
  void withdraw(const std::string& resource, const std::string& task);
  void tell_wait(const std::string& key, Duration most);
  Milliseconds missing_time(const wire::Action& action) const;
  void run(const wire::Action& action, const std::string& key);
  const InFlight* next_change(const std::string& resource) const;
  void run_device(const InFlightPtr& job);
  void start_recurring(const wire::Action& action, const std::string& key);
  void record_late_start(const wire::Action& action, const std::string& key, int call_id);
  void watch_device(const OpId& id);
  void device_watched(const OpId& id, int call_id, int rc, const std::string& reason, Time asked);
  void cancel_recurring(const std::string& resource);
  void break_off(const std::string& resource);
  bool has_news(const std::string& resource) const;
  bool is_unused(const Recorded& op) const;  // A failed monitor of what has not run here since the boot.
  bool counts_as_stopped(const InFlight& job, const lrmd::OpResult& result) const;
  void stop_after_probe(const InFlightPtr& job, const lrmd::OpResult& probed);
  bool is_probe_after_crash(const InFlight& job, const lrmd::OpResult& result) const;
  bool misses_after_crash(const InFlight& job, const lrmd::OpResult& result) const;
  void probe_as_configured(const InFlightPtr& job, const lrmd::OpResult& as_started);
  void stop_other_copy(const lrmd::OpResult& stopped, Milliseconds timeout,
                       std::function<void(const lrmd::OpResult&)> done);
  bool overrules_probe(const InFlight& job, const lrmd::OpResult& result);
  void ended(const InFlightPtr& job, const lrmd::OpResult& result);
  bool may_be_active(const std::string& resource) const;
  lrmd::OpResult without_agent(const InFlight& job, lrmd::OpResult result);
  void answer(const lrmd::OpResult& result);
  void finish(const wire::Action& action, Recorded op, bool executed = true);
  std::int64_t at_dc(std::int64_t changed) const;  // Unix seconds, from this node's clock to the DC's.
  void note_activity(const wire::Action& action, const Recorded& op);
  void note_progress(const Recorded& op);
  void report_interrupted(const std::string& resource);
  void stop_last(std::vector<std::string> left, Time deadline, const std::function<void()>& done);
  void add_restart_records();
  void post_flush();
  void flush();
  void flushed(const Result<void>& recorded);

  Ports ports_;
  Logger log_;
  std::string name_;
  lrmd::Executor& executor_;
  Effects effects_;
  LocalHistory history_;
  std::optional<std::pair<Time, WallTime>> dc_said_;  // When heard, and what the DC's clock showed.
  std::uint64_t asked_ = 0;
  std::map<OpId, InFlightPtr> in_flight_;            // Not recurring.
  std::map<std::string, std::set<OpId>> recurring_;  // Of the executor, by resource.
  std::map<OpId, Watched> watched_;
  Started started_;
  Unfinished unfinished_;
  bool told_interrupted_ = false, in_crash_loop_ = false;
  LeftAlone left_alone_{started_, name_};
  ReloadRules reload_rules_;
  std::set<std::string> doubtful_;  // An agent ran, and did not say that the resource is inactive.
  // By resource: a probe with other parameters than the started ones, with which it may run too.
  std::map<std::string, wire::Action> other_copies_;
  std::deque<Finished> waiting_, sent_;
  bool flush_posted_ = false;
  unsigned refusals_ = 0;
  std::size_t together_ = kTogether;  // Results in one change; fewer while it is refused.
  int device_calls_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller
