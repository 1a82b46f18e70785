// The wiring of what performs actions: the runner on this node, and the connections to remote nodes.
#include "base/mutation.h"
#include "controller/actions.h"
#include "controller/node_state.h"
#include "controller/records/cleanup.h"
#include "controller/records/history_changes.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/records/remote_states.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::controller {

Runner::Effects Node::State::runner_effects() {
  Runner::Effects effects;
  effects.record = [this](const std::vector<HistoryUpdate>& results,
                          std::function<void(const Result<void>&)> done) {
    pugi::xml_document change;
    pugi::xml_node state = change.append_child("status").append_child("node_state");
    state.append_attribute("id") = raw(parts.self.node);
    state.append_attribute("uname") = name.c_str();
    append_results(state, marked_for_recovery(results, name, replica.document(), parts.local_now()),
                   node_state(replica.document(), parts.self.node).child("lrm").child("lrm_resources"),
                   joining.attributes());
    replica.submit({.kind = cib::Op::Kind::kModify,
                    .section = "status",
                    .xml = cib::to_xml(state.parent()),
                    .allow_create = true,
                    .user = "hacluster",
                    .client = clients::kResult,
                    .origin = name,
                    .when = parts.ports.clock->wall()},
                   [done = std::move(done)](const Result<cib::Applied>& applied) {
                     done(applied.transform([](const cib::Applied&) {}));
                   });
  };
  effects.unrecorded = [this](const wire::ActionResult& result) {
    wire::Message message;
    *message.mutable_result() = result;
    if (const auto sent = send(message); !sent) log.error("a result is lost: {}", sent.error().message);
  };
  effects.waiting = [this](const wire::Waiting& waiting) {
    wire::Message message;
    *message.mutable_waiting() = waiting;
    if (const auto sent = send(message); !sent)
      log.warning("Could not tell the DC that an action is waiting: {}", sent.error().message);
  };
  effects.document = [this] { return &replica.document(); };
  effects.silence = [this](const std::string& node) { return connections.silence(node); };
  effects.built_in = [this](const wire::Action& action, Runner::BuiltInDone done) {
    if (is_connection(action)) return connections.operate(action, std::move(done));
    fencer.device_operation(action.resource(), action.task(), Milliseconds(action.timeout_ms()),
                            std::move(done));
  };
  effects.finished = [this](const Recorded& op) {
    for (const auto& observer : operation_observers) observer(op);
  };
  return effects;
}

OwnStop::Parts Node::State::own_stop_parts() {
  return {*parts.ports.timers, log, runner, parts.cores, [this] {
            return StopSetting{replica.document(), parts.local_now(), parts.self.node, name,
                               joining.attributes()};
          }};
}

ProviderWatch::Effects Node::State::provider_effects() {
  ProviderWatch::Effects effects;
  effects.look = [this] {
    const membership::RingStatus ring = parts.membership->status();
    return ProviderWatch::Sight{
        .outside_group = ring.state == membership::RingStatus::State::kGather,
        .silent = ring_stalled,
        .fencing = property_is(replica.document(), "stonith-enabled", true, parts.local_now()),
        .vote_wait = ring.vote_wait};
  };
  effects.lost = [this] {
    if (shutdown.stops_by_itself()) return;
    log.warning("No DC can act here without Corosync, so this node applies no-quorum-policy by itself");
    joining.report_again();
    own_stop.in_order(StopGoal::kNoQuorumPolicy,
                      [this] { log.notice("This node has applied no-quorum-policy"); });
  };
  effects.back = [this] {
    if (!shutdown.stops_by_itself()) own_stop.call_off();
  };
  return effects;
}

void Node::State::end_view_of_connections() {
  connections.on_view();
  for (const auto& [id, then] : std::exchange(barriers, {})) then();
}

Connection::Parts Node::State::connection_parts() {
  const Runner::Effects own = runner_effects();
  Connection::Parts made{parts.ports, parts.log.named("remote"), parts.dialer};
  made.document = [this]() -> const cib::Document& { return replica.document(); };
  made.submit = [this](cib::Op op, cib::Replica::Done done) {
    op.origin = name;
    op.when = parts.ports.clock->wall();
    replica.submit(std::move(op), std::move(done));
  };
  made.cut_off = [this] { return silent_members > 0 && silent_members + 1 == view.members.size(); };
  // Corosync does not say which members are silent.
  if (parts.config.provider == membership::Provider::kCorosync)
    made.unnoticed_cut = [this] { return Duration(parts.membership->status().patience); };
  made.when_all_know = [this](std::function<void()> then) {
    wire::Message message;
    message.set_barrier(next_id++);
    // If it cannot be sent, it waits until the view ends, and the DC takes the actions for unanswered.
    barriers.emplace(message.barrier(), std::move(then));
    (void)send(message, membership::Delivery::kSafe);
  };
  made.runs_managed = [this](const std::string& node) {
    const std::function<bool(const pengine::ResourceStatus&)> runs =
        [&](const pengine::ResourceStatus& resource) {
          if (!resource.children.empty()) return std::ranges::any_of(resource.children, runs);
          return !resource.left_alone && std::ranges::count(resource.nodes, node) > 0;
        };
    return std::ranges::any_of(pengine::cluster_status(replica.document(), parts.local_now()).resources,
                               runs);
  };
  made.member = name;
  made.power = early_query_effects();
  // As with members: one that is absent may be switched off, and with swapped outlets another would read as
  // off.
  made.power.enabled = [this, of_members = made.power.enabled] {
    return of_members() && !has_absent_remote(replica.document());
  };
  made.unrecorded = own.unrecorded;
  made.waiting = own.waiting;
  made.finished = own.finished;
  made.request = [this](const RemoteAddress& from, const std::string& request, RemoteAnswer answer) {
    if (remote_requests) remote_requests(from, request, std::move(answer));
  };
  made.lost = [this](const std::string& node, const std::string& why) {
    if (mutation("lost-remote-taken-for-down")) {
      const auto token = node_state(replica.document(), std::string_view(node)).attribute("incarnation");
      if (auto op = remote_fenced(replica.document(), node, token.as_ullong(), 1))
        replica.submit(std::move(*op), [](const auto&) {});
    }
    // It cannot be declared failed during its stop or its migration, and then that is no loss.
    if (!runner.monitor_now(node)) (void)runner.declare_failed(node, why);
  };
  // It is forgotten here, and then probed.
  made.released = [this](const std::string& node) {
    runner.erase(node);
    wire::Cleanup what;
    what.set_resource(node);
    what.set_node(name);
    if (auto op = cleanup_op(replica.document(), what)) replica.submit(std::move(*op), [](const auto&) {});
  };
  return made;
}

}  // namespace systole::controller
