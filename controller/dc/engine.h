// Engine: the DC's work. From changes of the document and of the view to plans, from plans to actions on
// nodes, from results to the next action, until the cluster is as it should be.
//
//   syncing ──▶ standing by ──▶ ready ──▶ (holding) ──▶ scheduling ──▶ in transition
//   (each view)                   ▲_________________________│________________│
//                                     until a plan has no work (settling.h)
//
// Every member has an Engine; it acts only where this node is DC and may act (dc.h). It keeps nothing that a
// new DC would need: that is in the document. Runs on the main loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "cib/replica/replica.h"
#include "controller/dc/dc.h"
#include "controller/dc/early_write.h"
#include "controller/dc/graces.h"
#include "controller/dc/pacing.h"
#include "controller/dc/plan_reporter.h"
#include "controller/dc/settling.h"
#include "controller/dc/stop_failure_recorder.h"
#include "controller/dc/transition_runner.h"
#include "controller/messages.pb.h"
#include "controller/node.h"
#include "controller/records/results.h"

namespace systole::controller {

class Engine {
 public:
  struct Effects {
    std::function<void(cib::Op, cib::Replica::Done)> submit;
    std::function<Result<void>(const wire::Message&, membership::Delivery)> send;
    std::function<void(stonith::Request, std::function<void(const stonith::Outcome&)>)> fence;
    std::function<bool(const std::string& target)> withdraw_fencing;  // stonith::Fencer::withdraw()
    std::function<void()> idle;  // The cluster has become stable; may be said again.
    std::function<LocalTime()> local_now;
  };
  Engine(Ports ports, Logger log, NodeLife self, const membership::ClusterConfig& config, unsigned cores,
         const cib::Replica& replica, SchedulerPort& scheduler, Effects effects);
  ~Engine();
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  // Events, all in total order but for the last two.
  void on_view(const membership::View& view,
               const membership::Quorum& quorum);  // Nothing is decided until it is synced.
  void on_synced(const membership::View& view, const std::vector<NodeId>& joined);
  void on_quorum(const membership::Quorum& quorum);
  void on_configuration();  // corosync.conf was changed in the running ring.
  void on_change(const cib::Change& change);
  void on_delivered(const wire::ActionBatch& batch) {
    runner_.on_delivered(batch);
  }                                                  // Of this engine: what needs no result has been done.
  void on_result(const wire::ActionResult& result);  // Of an action without history.
  void on_waiting(const wire::Waiting& waiting) {
    runner_.on_waiting(waiting);
  }  // An action that cannot begin yet.
  void on_graces(const wire::Graces& told) { graces_.learn(told, ports_.clock->now()); }
  void on_outcome(const stonith::Outcome& outcome);  // Of a fencing, whoever asked.
  void recheck(const char* why);
  // The daemon of a member has ended on a host that lives: before the view that is without it.
  void on_crash(NodeLife life) { graces_.note_crash(life, ports_.clock->now()); }
  void on_no_crash(NodeLife life);  // That incarnation has been heard since.

  bool acting() const { return phase_ != Phase::kSyncing && phase_ != Phase::kStandingBy; }
  bool idle() const;
  // After a crash of this node's daemon: whether its resources cannot have been recovered without a fencing.
  bool has_kept_own_place() const;
  const char* state() const;
  Result<void> check_invariants() const;

 private:
  enum class Phase : std::uint8_t {
    kSyncing,       // The members of the view do not have one CIB yet.
    kStandingBy,    // Another member is DC, or this one waits for dc-deadtime.
    kReady,         // It is the DC, and plans when a plan is due and `pacing_` allows it.
    kHolding,       // A plan is due, but own changes or the members' reports are not in the CIB yet.
    kScheduling,    // The scheduler is making a plan.
    kInTransition,  // `runner_` carries it out.
  };
  struct AbsentNodes {
    TransitionRunner::Awaited awaited;
    std::vector<std::pair<std::string, Graces::Refusal>> not_awaited;  // Although their daemons have crashed.
  };

  void tell_graces(const membership::View& next);
  void try_to_act();
  void resign(Phase next);
  void write_view(const std::vector<NodeId>& joined);
  void write_nodes(bool new_ones);
  void write_properties();
  void confirm_down(const std::string& target, const NodeLife& life);
  void after_confirmation(const std::string& target, const NodeLife& life);
  void write_removed_nodes();
  void must_be_unfenced(const std::string& name);
  bool speaks_for_who_stayed(const std::vector<NodeId>& joined) const;
  cib::Op as_dc(cib::Op op) const;
  void submit(cib::Op op, const char* what, bool wait = false,
              const std::function<void()>& then = {});  // wait: nothing is planned before it is applied.

  void due(Changed changed, std::string why, PlanCause cause = PlanCause::kOutside);
  bool is_due() const { return changed_ != Changed::kNothing; }
  Milliseconds duration_property(std::string_view name) const;
  void poke();
  void evaluate();
  bool hold();
  void wake_at(Time when);
  void schedule();
  void planned(std::uint64_t generation, pengine::Plan plan);
  void replan(std::uint64_t generation);
  void begin(pengine::Plan plan);
  AbsentNodes absent_nodes(const pengine::Graph& graph) const;
  void set_recheck(const pengine::Graph& graph);

  void note_quorum(const membership::Quorum& quorum);
  std::uint64_t next_activation();
  void complete();
  void on_results(const cib::Op& op);
  std::vector<NodeId> members() const;

  Ports ports_;
  Logger log_;
  NodeLife self_;
  const membership::ClusterConfig& config_;
  unsigned cores_;
  const cib::Replica& replica_;
  SchedulerPort& scheduler_;
  Effects effects_;
  EarlyWrite early_write_;
  StopFailureRecorder stop_failures_;

  membership::View view_;
  membership::Quorum quorum_;
  Phase phase_ = Phase::kSyncing;
  Seen seen_;
  Graces graces_;
  Duration waited_{};  // For members to say what runs there, since all had last done so.
  Time waited_at_{};
  std::vector<NodeId> joined_;
  std::optional<Time> departure_at_;  // Of the first node whose leaving the cluster has not recovered from.
  FencingRecords fencing_;
  std::string left_unclean_;  // A node that its confirmation has not made clean. That is a bug.
  ActivationTokens tokens_;
  TransitionRunner runner_;
  Settling settling_;
  PlanReporter reporter_;

  Pacing pacing_;
  Changed changed_ = Changed::kNothing;
  bool poked_ = false;  // evaluate() is posted.
  std::string why_;
  std::uint64_t generation_ = 0;  // Of the scheduler run that counts.
  // What has changed since the scheduler was given the document; null: it has none that could be used.
  std::optional<std::vector<std::string>> patches_;
  std::shared_ptr<unsigned> writes_ = std::make_shared<unsigned>(0);  // Own changes that a plan waits for.
  Timers::Id wake_ = 0, recheck_ = 0;
  Time wake_time_{};
  bool planned_after_quorum_loss_ = false;  // As the scheduler's copy of the document says.
  Lifetime alive_;
};

}  // namespace systole::controller
