// Runner: a node's hands, on a member and on a remote node. It performs what action messages ask of the node,
// through the executor or, for fencing devices and connections, the daemon itself; keeps the node's history;
// and gets results into the document.
//
// What may be active here is in ResourceRecords, what follows an agent's answer is decided by judge_answer(),
// and ResultSender delivers the results.
//
// The same action asked for again while it is under way (a new DC, a new plan) is not run twice: its result
// answers the newer request. Notifications are all run. A start or promotion that still waits for its turn
// when the opposite is asked for is not run at all.
#pragma once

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
#include "controller/local/agent_call.h"
#include "controller/local/left_alone.h"
#include "controller/local/reload_rules.h"
#include "controller/local/resource_records.h"
#include "controller/local/result_sender.h"
#include "controller/messages.pb.h"
#include "controller/records/results.h"
#include "lrmd/executor.h"

namespace systole::controller {

class Runner {
 public:
  static constexpr std::size_t kTogether = ResultSender::kTogether;
  using Ended = std::function<void(const lrmd::OpResult&)>;
  using BuiltInDone = std::function<void(int rc, const std::string& reason)>;
  struct Effects {
    ResultSender::Record record;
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
    // For how long the node of a connection that was lost has not answered. May be empty.
    std::function<Duration(const std::string& node)> silence = {};
  };
  // `started`: the folder of resource_records.h.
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
  // Has the agent reload a resource that runs here, and then runs its monitor and its health check. History
  // keeps nothing of that, so a failure causes no recovery. Only on a member. `done` may be called at once,
  // and is never called if the resource is forgotten meanwhile.
  void reload(const std::string& resource, LocalTime now, std::function<void(const Result<void>&)> done);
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
  bool anything_active() const;  // Or possibly active.
  const ResourceRecord& record(const std::string& resource) const { return records_[resource]; }
  std::vector<std::string> services() const;  // Started or found resources, except devices and connections.
  bool has_services() const { return !services().empty(); }
  bool may_run_services() const { return !records_.names(may_be_active_service).empty(); }
  // No operation is under way and no result waits.
  bool quiet() const;
  // Whether a stop is under way, and within its timeout.
  bool stopping() const;
  Result<void> check_invariants() const;

  // The next three are for a node that acts without the DC. `done` comes on a later turn, or never if the
  // action is broken off or the executor does not answer.
  // Performs and reports an action that does not recur. Returns how long that may take by the timeouts.
  Duration perform_unasked(const wire::Action& action, Ended done);
  // Kills what runs for one of services(), and stops it. The cluster is not told.
  void stop_at_once(const std::string& resource, Milliseconds timeout, Ended done);
  // Kills what runs for the resource, unless it is being stopped or demoted.
  void break_off_unless_lowering(const std::string& resource);

 private:
  struct InFlight {
    wire::Action action;
    std::string key;           // Of the newest request for it.
    std::uint64_t number = 0;  // In their order.
    int call_id = 0;           // The executor's; 0: it is built in.
    AgentCall call{};
    Ended done{};
    bool reported = true;  // False: its result changes only the record.
    bool dropped = false;  // It is built in, and its result is not to be recorded.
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
  struct Reload;  // runner_reload.cc
  using ReloadPtr = std::shared_ptr<Reload>;
  using OpId = std::tuple<std::string, std::string, std::uint32_t>;  // Resource, task, interval.

  static OpId id_of(const wire::Action& a) { return {a.resource(), a.task(), a.interval_ms()}; }
  void make_way(const wire::Action& action);
  InFlightPtr same_in_flight(const wire::Action& action) const;
  void withdraw(const std::string& resource, const std::string& task);
  std::int64_t silence_of(const wire::Action& action) const;  // In milliseconds.
  void tell_wait(const wire::Action& action, const std::string& key, Duration missing);
  Milliseconds missing_time(const wire::Action& action) const;
  void run(const wire::Action& action, const std::string& key);
  void call_agent(const InFlightPtr& job);
  const InFlight* next_change(const std::string& resource) const;
  void run_device(const InFlightPtr& job);
  void start_recurring(const wire::Action& action, const std::string& key);
  void record_late_start(const wire::Action& action, const std::string& key, int call_id);
  void watch_device(const OpId& id);
  void device_watched(const OpId& id, int call_id, int rc, const std::string& reason, Time asked);
  void cancel_recurring(const std::string& resource);
  void break_off(const std::string& resource);
  bool has_news(const std::string& resource) const;
  // Whether this is a failed monitor of what has not run here since the boot.
  bool is_unused(const wire::Action& action, int rc) const;
  void ended(const InFlightPtr& job, const lrmd::OpResult& result);
  void log_verdict(const InFlight& job, const lrmd::OpResult& answered, const CallVerdict& verdict) const;
  void report(const InFlight& job, const lrmd::OpResult& result);
  void answer(const lrmd::OpResult& result);
  void note_result(const wire::Action& action, const Recorded& op, bool executed);
  void finish(const wire::Action& action, Recorded op, bool executed = true,
              std::optional<Failure> failure = {});
  std::int64_t at_dc(std::int64_t changed) const;  // Unix seconds, from this node's clock to the DC's.
  void report_interrupted(const std::string& resource, bool in_crash_loop = false);
  Result<void> is_undisturbed(const Reload& reload) const;
  void call_reload(const ReloadPtr& reload, Milliseconds advised);
  void check_reloaded(const ReloadPtr& reload);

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
  ResourceRecords records_;
  ResultSender results_;
  bool told_interrupted_ = false, in_crash_loop_ = false;
  LeftAlone left_alone_{records_, name_};
  ReloadRules reload_rules_;
  int device_calls_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller
