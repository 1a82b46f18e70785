// Node::State: the wiring of one node, see node.h. In a header only because node.cc (wiring),
// node_actions.cc (that of actions) and node_messages.cc (what controllers say to each other) share it.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/lifetime.h"
#include "controller/attributes/dampener.h"
#include "controller/bus.h"
#include "controller/clocks.h"
#include "controller/dc/dc.h"
#include "controller/dc/engine.h"
#include "controller/fencing/sbd_fencing.h"
#include "controller/fencing/watchdog_fencing.h"
#include "controller/joining.h"
#include "controller/local/crash_record.h"
#include "controller/local/runner.h"
#include "controller/majority.h"
#include "controller/node.h"
#include "controller/provider_watch.h"
#include "controller/release_watch.h"
#include "controller/remote/connections.h"
#include "controller/ring_changes.h"
#include "controller/shutdown.h"
#include "controller/sickness/sick_members.h"
#include "controller/start_state.h"
#include "stonith/power/early_query.h"

namespace systole::controller {

struct Node::State {
  explicit State(Parts p);
  ~State();

  // From the membership.
  void on_view(const membership::View& installed, const membership::Quorum& judged);
  void forget_old_delays(std::uint64_t count);
  void doubt_crash(NodeLife life, Time until);
  void on_quorum(const membership::Quorum& judged);
  // From the replica.
  void on_synced(const membership::View& at, const std::vector<NodeId>& joined);
  void on_change(const cib::Change& change);
  // From the fencer.
  void on_outcome(const stonith::Outcome& outcome);
  void believe(const stonith::Outcome& outcome);
  void fence_for_dc(stonith::Request request, std::function<void(const stonith::Outcome&)> done);
  // From other controllers, and from this one: the same on every member.
  void on_message(NodeId sender, ByteView bytes);
  void on_actions(NodeId sender, const wire::ActionBatch& batch);
  void on_cleanup(NodeId sender, const wire::Cleanup& what);
  void on_idle_query(NodeId sender, const wire::IdleQuery& query);
  void on_idle_reply(const wire::IdleReply& reply);

  Result<void> send(const wire::Message& message,
                    membership::Delivery delivery = membership::Delivery::kAgreed);
  void configure(const membership::ClusterConfig& config);
  void configure_parts();  // From the CIB.
  void tell_nodelist();
  void leave_for_older_daemon();
  ReleaseWatch::Situation release_situation() const {
    return {replica.document(), view, quorum, parts.ports.clock->now(), parts.local_now()};
  }
  stonith::EarlyQuery::Effects early_query_effects();  // fencing/early_query_effects.cc
  Runner::Effects runner_effects();                    // node_actions.cc
  OwnStop::Parts own_stop_parts();                     // node_actions.cc
  ProviderWatch::Effects provider_effects();           // node_actions.cc
  Connection::Parts connection_parts();                // node_actions.cc
  Milliseconds time_to_be_fenced() const;              // fencing/own_fencing.cc
  void leave_if_fenced_meanwhile();                    // fencing/own_fencing.cc
  void end_view_of_connections();                      // node_actions.cc
  SickMembers::Parts sickness_parts();
  void answer_idle();
  void ask_idle(std::uint64_t id);

  bool has_dc() const;
  std::string dc_name() const;
  void leave_ring();

  Parts parts;
  std::string name;
  Lifetime alive;
  Logger log;
  Bus bus;
  cib::Replica replica;
  lrmd::Executor executor;
  stonith::Fencer fencer;
  Runner runner;
  CrashRecord crashes{*parts.ports.files, parts.paths, log};
  Connections connections{connection_parts()};
  RingChanges ring_changes;
  Clocks clocks;
  Dampener dampener;
  Engine engine;
  WatchdogFencing watchdog;
  SbdFencing sbd;
  StartState start_state;
  Joining joining;
  OwnStop own_stop{own_stop_parts()};
  Shutdown shutdown;
  ProviderWatch provider{*parts.ports.timers, provider_effects()};
  Majority majority;
  ReleaseWatch releases{log, parts.ports.clock->now(), [this] { leave_for_older_daemon(); }};
  stonith::EarlyQuery early_query{parts.ports, parts.log.named("stonith"), name, early_query_effects()};

  membership::View view;
  membership::Quorum quorum;
  SickMembers sick{sickness_parts()};
  bool ring_stalled = false;                                    // See Membership::Handler::stalled.
  std::uint64_t delays = 0;                                     // RingStatus::delays at the last view.
  std::uint64_t next_id = 1;                                    // Of what this node asks the others.
  std::map<std::uint64_t, std::function<void()>> waiting_idle;  // Ours.
  std::map<std::uint64_t, std::function<void(Result<void>)>> waiting_cleanup;  // Ours.
  std::map<std::uint64_t, std::function<void()>> barriers;  // Connection::Parts::when_all_know
  std::vector<std::pair<NodeId, std::uint64_t>> idle_queries;                  // Of all, answered by the DC.

  std::vector<std::function<void(const cib::Change&)>> change_observers;
  std::vector<std::function<void(const membership::View&)>> view_observers;
  std::vector<std::function<void(const stonith::Outcome&)>> fencing_observers, belief_observers;
  std::function<bool(const stonith::Outcome&)> holds_outcome;
  // Targets whose success is held back, with the DC's requests that it has ended.
  std::map<std::string, std::vector<std::function<void(const stonith::Outcome&)>>> held_fencings;
  std::vector<std::function<void(const Recorded&)>> operation_observers;
  std::vector<std::function<void()>> view_end_observers, sync_observers;
  std::vector<std::function<void(const stonith::Request&)>> fence_order_observers;
  std::vector<std::function<void(const membership::Silence&)>> silence_observers;
  std::size_t silent_members = 0;
  std::vector<std::function<void(NodeId, ByteView)>> shared_receivers;
  RemoteRequests remote_requests;
};

}  // namespace systole::controller
