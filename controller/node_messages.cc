// What controllers say to each other, as every member applies it.
#include "base/mutation.h"
#include "controller/actions.h"
#include "controller/local/tasks.h"
#include "controller/node_state.h"
#include "controller/records/cleanup.h"
#include "controller/records/history_changes.h"
#include "controller/records/node_states.h"

namespace systole::controller {
void Node::State::on_message(NodeId sender, ByteView bytes) {
  wire::Message message;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    log.error("Dropping an invalid controller message from node {}", raw(sender));
    return;
  }
  if (!message.history().empty()) return replica.on_shared(sender, as_bytes(message.history()));
  if (message.barrier() != 0 && sender == parts.self.node) {
    if (const auto waiting = barriers.extract(message.barrier())) waiting.mapped()();
  }
  if (message.has_attributes()) return dampener.on_message(sender, message.attributes());
  if (!message.shared().empty()) {
    for (const auto& receiver : shared_receivers) receiver(sender, as_bytes(message.shared()));
    return;
  }
  switch (message.body_case()) {
    case wire::Message::kActions:
      return on_actions(sender, message.actions());
    case wire::Message::kResult:
      return engine.on_result(message.result());
    case wire::Message::kWaiting:
      return engine.on_waiting(message.waiting());
    case wire::Message::kCleanup:
      return on_cleanup(sender, message.cleanup());
    case wire::Message::kIdleQuery:
      return on_idle_query(sender, message.idle_query());
    case wire::Message::kIdleReply:
      return on_idle_reply(message.idle_reply());
    case wire::Message::kRecheck:
      return engine.recheck("it was requested");
    case wire::Message::kWatchdog:
      sbd.on_message(sender, message.watchdog());
      return watchdog.on_message(sender, message.watchdog());
    case wire::Message::kGraces:
      return engine.on_graces(message.graces());
    case wire::Message::kWallClock:
      if (const auto* node = parts.config.find(sender); node != nullptr && sender != parts.self.node)
        clocks.on_message(node->name, message.wall_clock());
      return;
    case wire::Message::BODY_NOT_SET:
      return;
  }
}

// Dropped by all alike where the view is another than the DC's: the order of messages and views is one, and
// so is what "synced" means at this place of it.
void Node::State::on_actions(NodeId sender, const wire::ActionBatch& batch) {
  const RingId made_in{batch.view_sequence(), NodeId{batch.view_representative()}};
  const bool stale = (made_in != view.id || !replica.synced()) && !mutation("stale-view-accepted");
  if (stale || (dc_of(view) != sender && !mutation("old-dc-acts"))) {
    log.info("Dropping stale actions from node {} for view {}", raw(sender), batch.view_sequence());
    return;
  }
  runner.heard_of_dc(WallTime(Milliseconds(batch.now_ms())));
  Beginning beginning;
  bool told_to_go = false;
  for (const wire::Action& action : batch.actions()) {
    const bool mine = NodeId{action.node()} == parts.self.node;
    const std::string key = transition_key(action, static_cast<int>(batch.transition()), batch.uuid());
    const std::string id = std::to_string(action.node());
    switch (action.kind()) {
      case wire::Action::CANCEL:
        beginning.erases(id, action.resource(),
                         operation_key(action.resource(), action.task(), action.interval_ms()));
        if (mine) runner.cancel(action);
        break;
      case wire::Action::DELETE:
        beginning.erases(id, action.resource());
        if (mine) runner.erase(action.resource());
        break;
      case wire::Action::SHUTDOWN:
        if (const auto applied = replica.apply_local(leaving(action.node_name(), NodeId{action.node()}));
            !applied) {
          log.error("{}", applied.error().message);
        }
        told_to_go = told_to_go || mine;
        break;
      default:
        beginning.begins(id, pending(action, key, batch.now_ms() / 1000));
        // A node that stops without the DC may already have stopped what this action needs. The DC plans
        // again when the node has left.
        if (shutdown.stops_by_itself() && (activates(task_of(action)) || task_of(action) == Task::kPromote))
          break;
        if (mine) runner.perform(action, key, batch.now_ms() / 1000);
    }
  }
  for (const cib::Op& op : beginning.ops())
    if (const auto applied = replica.apply_local(op); !applied)
      log.error("Could not record pending actions: {}", applied.error().message);
  connections.perform(batch, parts.self.node);
  engine.on_delivered(batch);
  if (told_to_go) shutdown.leave();
}

void Node::State::on_cleanup(NodeId sender, const wire::Cleanup& what) {
  Result<void> outcome;
  if (!replica.synced()) {
    outcome = fail(Errc::kUnavailable, "the cluster is just forming again: try the cleanup once more");
  } else if (const auto op = cleanup_op(replica.document(), what)) {
    if (const auto applied = replica.apply_local(*op); !applied) outcome = fail(applied.error());
  }
  if (sender != parts.self.node) return;
  auto waiting = waiting_cleanup.extract(what.id());
  if (!waiting.empty()) waiting.mapped()(outcome);
}

// --- For the local API ------------------------------------------------------------------------------------

Result<void> Node::share(const std::string& message) {
  wire::Message outer;
  outer.set_shared(message);
  return state_->send(outer);
}

void Node::on_shared(std::function<void(NodeId, ByteView)> receiver) {
  state_->shared_receivers.push_back(std::move(receiver));
}
void Node::on_operation(std::function<void(const Recorded&)> observer) {
  state_->operation_observers.push_back(std::move(observer));
}
void Node::hold_report(std::function<bool()> holds) { state_->joining.hold_report(std::move(holds)); }
void Node::report_if_asked() {
  if (!state_->shutdown.left()) state_->joining.report_if_asked();
}
void Node::on_remote_request(RemoteRequests handler) { state_->remote_requests = std::move(handler); }
NodeLife Node::self() const { return state_->parts.self; }
const Paths& Node::paths() const { return state_->parts.paths; }
const stonith::Fallback* Node::fallback() const { return &state_->watchdog; }

// --- Waiting for a stable cluster --------------------------------------------------------------------------

void Node::State::ask_idle(std::uint64_t id) {
  wire::Message message;
  message.mutable_idle_query()->set_id(id);
  if (const auto sent = send(message); !sent) log.error("{}", sent.error().message);
}

void Node::State::on_idle_query(NodeId sender, const wire::IdleQuery& query) {
  if (dc_of(view) != parts.self.node) return;
  constexpr std::size_t kQueries = 10'000;
  if (idle_queries.size() < kQueries) idle_queries.emplace_back(sender, query.id());
  answer_idle();
}

void Node::State::answer_idle() {
  if (!engine.idle()) return;
  for (const auto& [node, id] : std::exchange(idle_queries, {})) {
    wire::Message message;
    message.mutable_idle_reply()->set_id(id);
    message.mutable_idle_reply()->set_node(raw(node));
    if (const auto sent = send(message); !sent) log.error("{}", sent.error().message);
  }
}

void Node::State::on_idle_reply(const wire::IdleReply& reply) {
  if (NodeId{reply.node()} != parts.self.node) return;
  auto waiting = waiting_idle.extract(reply.id());
  if (!waiting.empty()) waiting.mapped()();
}

}  // namespace systole::controller
