// Executes the DC's transitions, one at a time: sends actions to their nodes, requests fencing, matches
// results to actions, and gives up on actions that are not answered. Engine decides when a transition begins.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "base/timer.h"
#include "cib/replica/replica.h"
#include "controller/dc/fencing_records.h"
#include "controller/dc/notification_ledger.h"
#include "controller/dc/transition.h"
#include "controller/messages.pb.h"
#include "controller/node.h"
#include "controller/records/results.h"

namespace systole::pengine {
struct ClusterStatus;
}

namespace systole::controller {

// The id of the node of that name, if it is in the view.
std::optional<NodeId> member_named(const std::string& name, const membership::View& view,
                                   const membership::ClusterConfig& config);

class TransitionRunner {
 public:
  struct Effects {
    std::function<void(cib::Op, const char* what, bool wait)> submit;  // wait: no plan before it is applied.
    std::function<Result<void>(const wire::Message&, membership::Delivery)> send;
    std::function<void(stonith::Request, std::function<void(const stonith::Outcome&)>)> fence;
    std::function<bool(const std::string& target)> withdraw_fencing;  // stonith::Fencer::withdraw()
    std::function<LocalTime()> local_now;
    std::function<std::uint64_t()> next_activation;
    std::function<void()> finished;  // Nothing is in flight any more; may be said again.
    std::function<void()> retry_fencing;
    std::function<void(const std::string& guest)> guest_is_down;  // Its container has stopped.
    std::function<void(std::string why, bool succeeded)> left_action_ended;
  };
  // Absent nodes that may be about to join, by name. Until each has had its time or is fenced, no resource is
  // touched: the plan takes for lost what they may still run.
  using Awaited = std::map<std::string, stonith::Grace>;
  struct Ending {
    bool aborted;
    bool failed;
    bool futile;                                        // It failed as soon as it began.
    std::vector<std::string> not_fenced, not_unfenced;  // Nodes for which that failed.
  };

  TransitionRunner(Ports ports, Logger log, NodeId self, const membership::ClusterConfig& config,
                   const membership::View& view, const cib::Replica& replica, FencingRecords& fencing,
                   Effects effects);
  TransitionRunner(const TransitionRunner&) = delete;
  TransitionRunner& operator=(const TransitionRunner&) = delete;
  ~TransitionRunner();

  bool active() const { return transition_.has_value(); }
  bool finished() const { return transition_ && transition_->finished(); }
  bool awaits_fencing_retry() const { return !retried_.empty(); }
  void cancel_fencing_retry(const std::string& target);  // It is down by other means.
  int next_id() const { return transition_id_ + 1; }
  // Whether the transition asked for the fencing that `xml`, a node_state, reports.
  bool fences(const std::string& xml) const;
  // Whether an agent of the transition is running on a node whose status `patch` changes.
  bool runs_agent_at(std::string_view patch) const;

  // An aborted transition ends without its slow actions. They are left running, and are still awaited.
  bool awaits_left_actions() const { return !left_.empty(); }
  // The actions of the next plan that have to wait for those. It takes over the starts that it can.
  std::vector<bool> held_in(const pengine::Graph& graph);

  void begin(pengine::Graph graph, const TransitionLimits& limits, const std::string& why,
             const Awaited& awaited, const std::vector<bool>& held);
  void rest(bool held);         // Instead, for a plan that is not carried out.
  void abort(std::string why);  // Starts no further action.
  Ending complete();            // Once finished().
  void drop();                  // Forgets the transition and the left actions; what is in flight goes on.

  bool on_result(const std::string& transition_key, int rc, int status,
                 std::string_view exit_reason = {});  // False: not an action in flight.
  bool awaits(const std::string& transition_key, std::string_view node) const;  // From that node.
  void on_waiting(const wire::Waiting& waiting);
  void on_delivered(const wire::ActionBatch& batch);

 private:
  struct Wait {
    stonith::Grace::Kind kind;
    Time until;
    Timers::Id timer = 0;
    int fencing = -1;  // The action that has asked the fencer.
  };
  struct Patience {
    Time since{}, until{};
    Timers::Id timer = 0;
  };
  using LeftId = std::pair<int, int>;  // The numbers of the transition and of the action.
  struct Left {
    pengine::Action action;
    Patience patience;
    bool takes_slot = true;
    bool of_primary = false;  // As in `stops_of_primaries_`.
    bool was_in_cib = false;  // The CIB showed it when it was left, and so has every plan since.
  };

  // In transition_runner_slow.cc.
  bool leave_slow_actions();
  bool is_in_cib(const pengine::Action& action, int transition) const;
  bool will_be_asked_again(const pengine::Action& action, int transition,
                           std::optional<pengine::ClusterStatus>& status) const;
  void on_check_passed(const pengine::Action& action);
  void await_left(LeftId id, Time until);
  void end_left(LeftId id, bool succeeded, const std::string& detail);
  void forget_left_on(const std::string& node);
  void tell_slow_actions();
  void tell_later();

  const pengine::Action& action_at(int index) const {
    return transition_->graph().actions[static_cast<std::size_t>(index)];
  }
  const pengine::Action* awaited(const TransitionKey& key) const;  // In flight or left; null: neither.
  void end_transition();
  void record_timeout(const pengine::Action& action, int transition, bool of_primary);
  void wait_for(const std::string& node, stonith::Grace grace);
  void end_wait(const std::string& node);
  void withdraw_waits();
  void note_owed(std::optional<cib::Op> change);
  void run();
  void send(wire::ActionBatch batch);
  void dispatch(int index, wire::ActionBatch& batch);
  void dispatch_event(int index, wire::ActionBatch& batch);
  void dispatch_fencing(int index);
  void clear_failcount(const pengine::Action& action);
  void end_lock(const pengine::Action& action);
  void note_unfenced(const pengine::Action& action);
  void confirm(int index, bool succeeded, const std::string& detail = {});
  void await(int index, Duration most);
  void give_up(const wire::ActionBatch& unsent);
  pugi::xml_node state_for(const pengine::Action& action, NodeId target) const;
  void out_of_patience(int index);
  void fenced(int transition, int index, const stonith::Outcome& outcome);
  int in_flight(const TransitionKey& key) const;
  std::optional<NodeId> member(const std::string& name) const { return member_named(name, view_, config_); }

  Ports ports_;
  Logger log_;
  NodeId self_;
  const membership::ClusterConfig& config_;
  const membership::View& view_;
  const cib::Replica& replica_;
  FencingRecords& fencing_;
  Effects effects_;

  std::string uuid_;
  int transition_id_ = 0;
  std::optional<Transition> transition_;
  NotificationLedger notifications_;
  Time begun_{};
  std::map<int, Patience> patience_;  // Actions in flight, apart from fencing.
  std::map<LeftId, Left> left_;
  std::vector<LeftId> told_;  // The slow actions that were last written to the CIB.
  Timer slow_{*ports_.timers}, passed_{*ports_.timers}, tell_{*ports_.timers};
  // Stops after a failed demotion. The history shows that only until their pending entries are written.
  std::set<int> stops_of_primaries_;
  std::map<std::string, Wait> waits_;   // For awaited nodes.
  std::set<std::string> retried_;       // Nodes whose fencing has failed, and that wait for `retry_`.
  Timers::Id retry_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller
