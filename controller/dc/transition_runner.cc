#include "controller/dc/transition_runner.h"

#include "base/check.h"
#include "base/mutation.h"
#include "base/ocf.h"
#include "base/secrets.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/restarts.h"
#include "controller/actions.h"
#include "controller/records/attributes.h"
#include "controller/records/configured.h"
#include "controller/records/known_nodes.h"
#include "controller/records/node_states.h"
#include "controller/records/notes.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

constexpr int kBatch = 128;                     // Actions in one message,
constexpr std::size_t kBatchBytes = 256 << 10;  // and as many bytes, but for a single one.
constexpr Seconds kFenceRetryMost{60};
constexpr Milliseconds kAtOnce{10};

std::string make_uuid(Random& random) {
  std::uint8_t b[16];
  random.fill(b);
  std::string text;
  for (std::size_t i = 0; i < sizeof b; ++i) {
    if (i == 4 || i == 6 || i == 8 || i == 10) text += '-';
    text += fmt::format("{:02x}", b[i]);
  }
  return text;
}

bool is_routed(const pengine::Action& action) {
  return !action.router_node.empty() && action.router_node != action.node;
}

std::string quoted(const std::string& text) {
  // XPath 1.0 has no escapes in strings: what holds both kinds of quotes cannot be an id anyway.
  return text.find('\'') == std::string::npos ? "'" + text + "'" : "\"" + text + "\"";
}

pugi::xml_node recorded_history(pugi::xml_node node_state, const std::string& resource) {
  return node_state.child("lrm")
      .child("lrm_resources")
      .find_child_by_attribute("lrm_resource", "id", resource.c_str());
}

// Whether the resource's last result on that node is a failure after which it may still be promoted.
bool has_kept_role(pugi::xml_node node_state, const std::string& resource) {
  const pugi::xml_node last =
      recorded_history(node_state, resource).find_child_by_attribute("id", (resource + "_last_0").c_str());
  const std::string_view task = last.attribute("operation").value();
  const int rc = last.attribute("rc-code").as_int();
  return (task == "demote" && rc != ocf::kOk) || rc == ocf::kFailedPromoted;
}

// It comes after all that the document knows of the resource there, and before all that the node will say:
// without a call id the scheduler would take it as the newest for ever.
void follow_known(Recorded& op, pugi::xml_node node_state) {
  const pugi::xml_node resource = recorded_history(node_state, op.resource);
  op.call_id = 0;
  for (const pugi::xml_node known : resource.children("lrm_rsc_op")) {
    op.call_id = std::max(op.call_id, known.attribute("call-id").as_int());
    op.changed = std::max<std::int64_t>(op.changed, known.attribute("last-rc-change").as_llong() + 1);
  }
}

// The scheduler lets the DC leave only after all fencing. The wait for a node to boot may take minutes, and
// the next DC goes on with it.
void let_shutdowns_pass_boot_waits(pengine::Graph& graph, const TransitionRunner::Awaited& awaited) {
  const auto awaits_boot = [&](int index) {
    const pengine::Action& action = graph.actions.at(static_cast<std::size_t>(index));
    const auto wait = awaited.find(action.node);
    return action.task == "stonith" && wait != awaited.end() &&
           wait->second.kind == stonith::Grace::Kind::kBoot;
  };
  if (awaited.empty()) return;
  for (pengine::Synapse& synapse : graph.synapses)
    if (graph.actions.at(static_cast<std::size_t>(synapse.action)).task == "do_shutdown")
      std::erase_if(synapse.inputs, awaits_boot);
}

}  // namespace

std::optional<NodeId> member_named(const std::string& name, const membership::View& view,
                                   const membership::ClusterConfig& config) {
  const auto* node = config.find(name);
  if (node == nullptr || std::ranges::count(view.members, node->id, &NodeLife::node) == 0)
    return std::nullopt;
  return node->id;
}

TransitionRunner::TransitionRunner(Ports ports, Logger log, NodeId self,
                                   const membership::ClusterConfig& config, const membership::View& view,
                                   const cib::Replica& replica, FencingRecords& fencing, Effects effects)
    : ports_(ports),
      log_(std::move(log)),
      self_(self),
      config_(config),
      view_(view),
      replica_(replica),
      fencing_(fencing),
      effects_(std::move(effects)),
      uuid_(make_uuid(*ports.random)) {}

TransitionRunner::~TransitionRunner() {
  alive_.end();
  drop();
}

void TransitionRunner::begin(pengine::Graph graph, const TransitionLimits& limits, const std::string& why,
                             const Awaited& awaited, const std::vector<bool>& held) {
  check(!transition_ && patience_.empty(), "one transition runs at a time");
  begun_ = ports_.clock->now();
  stops_of_primaries_.clear();
  let_shutdowns_pass_boot_waits(graph, awaited);
  transition_.emplace(++transition_id_, std::move(graph), limits, held);
  log_.notice("transition {} begins: {} actions ({})", transition_id_, transition_->graph().actions.size(),
              why);
  for (const auto& [id, left] : left_)
    if (left.takes_slot) transition_->occupy_slot(left.action);
  if (const auto waiting = std::ranges::count(held, true); waiting > 0) {
    const pengine::Action& oldest = left_.begin()->second.action;
    log_.notice("{} of these actions wait for {} on {}{}", waiting, oldest.key, oldest.node,
                left_.size() > 1 ? fmt::format(" and {} more that are still running", left_.size() - 1) : "");
  }
  note_owed(notifications_.begin(transition_->graph(), replica_.document(), effects_.local_now()));
  for (const auto& [node, grace] : awaited) wait_for(node, grace);
  run();
}

void TransitionRunner::wait_for(const std::string& node, stonith::Grace grace) {
  // Whether the node's fencing waits too is for the fencer to decide and to announce.
  log_.notice("Holding all starts and stops for up to {:.1f} s, for {} {} or to be fenced",
              std::chrono::duration<double>(grace.time).count(), node,
              grace.kind == stonith::Grace::Kind::kBoot ? "to boot (dc-deadtime)" : "to restart its daemon");
  const Timers::Id timer = ports_.timers->after(grace.time, [this, node] {
    end_wait(node);
    run();
  });
  waits_[node] = {grace.kind, ports_.clock->now() + grace.time, timer};
  transition_->hold_resources(true);
}

void TransitionRunner::end_wait(const std::string& node) {
  if (const auto wait = waits_.extract(node)) ports_.timers->cancel(wait.mapped().timer);
  transition_->hold_resources(!waits_.empty());
}

// The node may have joined, or an administrator has switched fencing off. If it is still to be fenced, the
// next plan asks again, with the time that is left.
void TransitionRunner::withdraw_waits() {
  for (const auto& [node, wait] : std::exchange(waits_, {})) {
    ports_.timers->cancel(wait.timer);
    if (wait.fencing >= 0 && effects_.withdraw_fencing(node)) transition_->take_back(wait.fencing);
  }
}

void TransitionRunner::rest(bool held) {
  check(!transition_, "the DC rests only between transitions");
  // A plan that is held up may have notifications in it, which stay owed.
  if (!held) note_owed(notifications_.begin({}, replica_.document(), effects_.local_now()));
  tell_slow_actions();
}

void TransitionRunner::note_owed(std::optional<cib::Op> change) {
  if (change && !mutation("notifications-forgotten"))
    effects_.submit(std::move(*change), "the notifications that are owed", true);
}

void TransitionRunner::abort(std::string why) {
  if (!transition_) return;
  transition_->abort(Transition::kAbortAll, std::move(why));
  if (waits_.empty() && !leave_slow_actions()) return;
  withdraw_waits();
  transition_->hold_resources(false);
  run();  // Notifications that an abort does not stop.
}

void TransitionRunner::run() {
  wire::ActionBatch batch;
  for (;;) {
    const std::vector<int> start = transition_->next();
    if (start.empty()) break;
    for (const int index : start) dispatch(index, batch);
  }
  send(std::move(batch));
  if (transition_) leave_slow_actions();
  if (transition_ && transition_->finished()) effects_.finished();
}

void TransitionRunner::send(wire::ActionBatch batch) {
  bool shutdown = false;
  std::size_t size = 0;
  const auto send_some = [&](wire::ActionBatch& some) {
    some.set_view_sequence(view_.id.sequence);
    some.set_view_representative(raw(view_.id.representative));
    some.set_uuid(uuid_);
    some.set_transition(static_cast<std::uint32_t>(transition_->id()));
    some.set_now_ms(to_ms(ports_.clock->wall().time_since_epoch()));
    wire::Message message;
    message.mutable_actions()->Swap(&some);
    some.Clear();
    size = 0;
    // Nobody leaves before everybody knows that it leaves in good order.
    const auto delivery = shutdown ? membership::Delivery::kSafe : membership::Delivery::kAgreed;
    if (const auto sent = effects_.send(message, delivery); !sent) {
      log_.error("Could not send the actions of transition {}: {}", transition_->id(), sent.error().message);
      give_up(message.actions());
    }
  };
  wire::ActionBatch some;
  const auto count = [&] { return some.actions_size() + some.remote_actions_size(); };
  for (const bool remote : {false, true}) {
    for (wire::Action& action : *(remote ? batch.mutable_remote_actions() : batch.mutable_actions())) {
      shutdown = shutdown || action.kind() == wire::Action::SHUTDOWN;
      size += action.ByteSizeLong();
      (remote ? some.add_remote_actions() : some.add_actions())->Swap(&action);
      if (count() == kBatch || size >= kBatchBytes) send_some(some);
    }
  }
  if (count() > 0) send_some(some);
}

// Nobody has heard of them: they failed nowhere.
void TransitionRunner::give_up(const wire::ActionBatch& unsent) {
  transition_->abort(Transition::kAbortAll, "the ring accepts no messages");
  for (const auto* actions : {&unsent.actions(), &unsent.remote_actions()}) {
    for (const wire::Action& action : *actions) {
      const int index = transition_->index_of(action.id());
      if (const auto timer = patience_.extract(index)) ports_.timers->cancel(timer.mapped().timer);
      transition_->confirm(index, false);
    }
  }
}

void TransitionRunner::dispatch(int index, wire::ActionBatch& batch) {
  const pengine::Action& action = transition_->graph().actions[static_cast<std::size_t>(index)];
  if (action.kind == pengine::Action::Kind::kCluster) return dispatch_event(index, batch);
  if (action.kind == pengine::Action::Kind::kPseudo) {
    effects_.guest_is_down(action.node);
    transition_->confirm(index, true);
    return;
  }
  const auto target = member(action.router_node.empty() ? action.node : action.router_node);
  if (!target) {
    log_.about(action.node, action.resource)
        .error("Cannot run {} on {}: that node is not a member", action.key, action.node);
    transition_->confirm(index, false);
    return;
  }
  if (!action.spends.empty())
    effects_.submit(erase_notes(cib::restarts::path_of(action.spends)), "the start for a restart request",
                    true);
  wire::Action& sent = *(is_routed(action) ? batch.add_remote_actions() : batch.add_actions()) =
      to_wire(action, *target, transition_->graph(), 0);
  if (action.task == "start" || (action.task == "migrate_from" && is_connection(sent)))
    sent.set_activation(effects_.next_activation());
  if (action.task == "stop" && has_kept_role(state_for(action, *target), sent.resource()))
    stops_of_primaries_.insert(index);
  log_.about(action.node, action.resource)
      .info("{}{} on {}", action.task == "cancel" ? "cancelling " : "", action.key, action.node);
  // An older daemon answers a late start only when it has run.
  if (action_attribute(action, "CRM_meta_op_no_wait") == "true" || starts_late(sent)) {
    transition_->confirm(index, true);
    return;
  }
  await(index, patience(action, transition_->graph()));
}

void TransitionRunner::await(int index, Duration most) {
  const Time now = ports_.clock->now();
  Patience& patience = patience_.try_emplace(index, now).first->second;
  ports_.timers->cancel(patience.timer);
  patience.until = now + most;
  patience.timer = ports_.timers->after(most, [this, index] { out_of_patience(index); });
  tell_later();
}

void TransitionRunner::dispatch_event(int index, wire::ActionBatch& batch) {
  const pengine::Action& action = transition_->graph().actions[static_cast<std::size_t>(index)];
  if (action.task == "stonith") return dispatch_fencing(index);
  if (action.task == "do_shutdown") {
    if (const auto target = member(action.node)) {
      log_.about(action.node).notice("Node {} has nothing more to stop and may shut down", action.node);
      *batch.add_actions() = to_wire(action, *target, transition_->graph(), 0);
      await(index, transition_->graph().cluster_delay);
    } else {
      transition_->confirm(index, true);
    }
    return;
  }
  if (action.task == "clear_failcount") clear_failcount(action);
  if (action.task == "lrm_delete") end_lock(action);
  transition_->confirm(index, true);
}

void TransitionRunner::dispatch_fencing(int index) {
  const pengine::Action& action = transition_->graph().actions[static_cast<std::size_t>(index)];
  NodeLife life = known_life(replica_.document(), action.node);
  if (const auto node = known_node(replica_.document(), config_, action.node)) life.node = node->id;
  const auto* self = config_.find(self_);
  stonith::Request request =
      fencing_request(action, life, transition_->graph(), self != nullptr ? self->name : "?");
  // Confirmed down since the plan was made: somebody may be at work on it.
  if (request.action != "on" && !needs_confirmation(replica_.document(), life, action.node)) {
    transition_->confirm(index, true);
    return;
  }
  if (const auto wait = waits_.find(action.node); wait != waits_.end()) {
    request.grace = {wait->second.kind,
                     std::chrono::ceil<Milliseconds>(wait->second.until - ports_.clock->now())};
    wait->second.fencing = index;
  } else {
    log_.about(request.target)
        .warning("fencing {} ({}){}", request.target, request.action, because(request.cause));
  }
  effects_.fence(std::move(request), [this, alive = alive_.watch(), index,
                                      id = transition_->id()](const stonith::Outcome& outcome) {
    if (alive) fenced(id, index, outcome);
  });
  if (mutation("start-before-fencing")) confirm(index, true);
}

void TransitionRunner::fenced(int transition, int index, const stonith::Outcome& outcome) {
  if (!transition_ || transition_->id() != transition) return;
  // on_outcome() came before this, so the document is on its way to say it: what follows in the graph comes
  // after.
  if (outcome.succeeded) {
    end_wait(outcome.request.target);
    if (outcome.request.action == "on")
      note_unfenced(transition_->graph().actions[static_cast<std::size_t>(index)]);
    else
      forget_left_on(outcome.request.target);
    return confirm(index, true);
  }
  const std::string& target = outcome.request.target;
  // The fencer has logged why a request was called off, and that is no failure to report.
  const char* undone = outcome.request.action == "on" ? "unfenced" : "fenced";
  const unsigned failures = fencing_.failed(target);
  const auto most =
      parse_number(property(replica_.document(), "stonith-max-attempts", effects_.local_now()).value_or(""));
  if (most && *most > 0 && failures >= *most) {
    if (!outcome.called_off)
      log_.about(target).error(
          "{} could not be {} ({} times now): {}; stonith-max-attempts is reached, so the next attempt "
          "follows "
          "a change in the cluster or cluster-recheck-interval",
          target, undone, failures, outcome.reason);
    return confirm(index, false);
  }
  const Duration wait = std::min<Duration>(kFenceRetryMost, Seconds(1) * (1U << std::min(failures - 1, 10U)));
  if (!outcome.called_off)
    log_.about(target).error("{} could not be {} ({} times now): {}; the next attempt is in {} s", target,
                             undone, failures, outcome.reason,
                             std::chrono::duration_cast<Seconds>(wait).count());
  confirm(index, false);
  const bool is_due = awaits_fencing_retry();
  retried_.insert(target);
  if (is_due) return;
  retry_ = ports_.timers->after(wait, [this, alive = alive_.watch()] {
    if (!alive) return;
    retried_.clear();
    effects_.retry_fencing();
  });
}

void TransitionRunner::cancel_fencing_retry(const std::string& target) {
  if (retried_.erase(target) > 0 && retried_.empty()) ports_.timers->cancel(retry_);
}

// Without this the scheduler would ask for it in each plan. With it goes what the devices were like, so that
// others are noticed.
void TransitionRunner::note_unfenced(const pengine::Action& action) {
  const auto of_plan = [&](std::string_view name) {
    const auto found = std::ranges::find(action.attributes, name, [](const auto& a) { return a.first; });
    return found == action.attributes.end() ? std::string() : found->second;
  };
  const auto now = std::chrono::duration_cast<Seconds>(ports_.clock->wall().time_since_epoch()).count();
  for (const auto& [name, value] :
       {std::pair(std::string("#node-unfenced"), std::to_string(now)),
        std::pair(std::string("#digests-all"), of_plan("CRM_meta_digests_all")),
        std::pair(std::string("#digests-secure"), of_plan("CRM_meta_digests_secure"))}) {
    auto op = attribute_op(replica_.document(), config_, action.node, name, value, false);
    if (op) effects_.submit(std::move(*op), "a node's unfencing", true);
  }
}

// fail-count-R#… and last-failure-R#… of one resource on one node, and the failure that they count.
void TransitionRunner::clear_failcount(const pengine::Action& action) {
  std::string resource = action.resource;
  if (resource.empty()) resource = action.key.substr(0, action.key.find("_clear_failcount"));
  const std::string state = fmt::format("/cib/status/node_state[@uname={}]", quoted(action.node));
  const std::string pairs = state + "/transient_attributes/instance_attributes/nvpair";
  cib::Op op;
  op.kind = cib::Op::Kind::kDeleteAll;
  op.xpath = fmt::format(
      "{0}[starts-with(@name,{1})] | {0}[starts-with(@name,{2})] | "
      "{3}/lrm/lrm_resources/lrm_resource/lrm_rsc_op[@id={4}]",
      pairs, quoted(cib::kFailCount + resource + "#"), quoted(cib::kLastFailure + resource + "#"), state,
      quoted(resource + "_last_failure_0"));
  // A probe that could not look for the resource is its last operation too, and would keep it off the node.
  op.xpath += fmt::format(
      " | {}/lrm/lrm_resources/lrm_resource[lrm_rsc_op[@id={}][@operation='monitor']"
      "[@rc-code='2' or @rc-code='5' or (@rc-code='6' and @op-status='9')]]",
      state, quoted(resource + "_last_0"));
  op.user = "hacluster";
  op.client = clients::kCleanup;
  effects_.submit(std::move(op), "a cleared fail count", true);
}

// The resource has waited for the node as long as it may (shutdown-lock-limit). What else is known of it
// there stays.
void TransitionRunner::end_lock(const pengine::Action& action) {
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.xpath = fmt::format("/cib/status/node_state[@uname={}]/lrm/lrm_resources/lrm_resource[@id={}]",
                         quoted(action.node), quoted(action.resource));
  op.xml = R"(<lrm_resource shutdown-lock="0"/>)";
  op.user = "hacluster";
  op.client = clients::kController;
  effects_.submit(std::move(op), "the end of a shutdown lock", true);
}

void TransitionRunner::confirm(int index, bool succeeded, const std::string& detail) {
  if (!transition_ || !transition_->confirm(index, succeeded)) return;
  if (const auto timer = patience_.find(index); timer != patience_.end()) {
    ports_.timers->cancel(timer->second.timer);
    patience_.erase(timer);
  }
  if (succeeded && is_checked_start(action_at(index))) on_check_passed(action_at(index));
  note_owed(notifications_.ended(index));
  if (!succeeded && transition_->aborted()) {
    const pengine::Action& action = transition_->graph().actions[static_cast<std::size_t>(index)];
    log_.about(action.node, action.resource)
        .warning("transition {}: {} on {} failed{}", transition_->id(), action.key, action.node, detail);
  }
  run();
}

// `target` is the member that gets the action.
pugi::xml_node TransitionRunner::state_for(const pengine::Action& action, NodeId target) const {
  return is_routed(action) ? node_state(replica_.document(), std::string_view(action.node))
                           : node_state(replica_.document(), target);
}

void TransitionRunner::out_of_patience(int index) {
  patience_.erase(index);
  if (!transition_) return;
  record_timeout(action_at(index), transition_->id(), stops_of_primaries_.contains(index));
  confirm(index, false);
}

// The node is a member and yet does not answer: the operation is taken as timed out.
void TransitionRunner::record_timeout(const pengine::Action& action, int transition, bool of_primary) {
  log_.about(action.node, action.resource)
      .error("Node {} did not report the result of {} in time", action.node, action.key);
  const auto target = member(action.router_node.empty() ? action.node : action.router_node);
  if (target && action.kind == pengine::Action::Kind::kResource && is_recorded(action.task)) {
    const wire::Action sent = to_wire(action, *target, {}, 0);
    Recorded op = pending(sent, transition_key(sent, transition, uuid_), epoch_seconds(ports_.clock->wall()));
    op.status = static_cast<int>(lrmd::OpStatus::kTimedOut);
    op.rc = of_primary ? ocf::kFailedPromoted : ocf::kGenericError;
    op.exit_reason = "the node did not answer";
    follow_known(op, state_for(action, *target));
    pugi::xml_document change;
    pugi::xml_node state = change.append_child("status").append_child("node_state");
    const std::string id = is_routed(action) ? action.node : std::to_string(raw(*target));
    state.append_attribute("id") = id.c_str();
    append_history(state, id, op.resource, op.kind, history_entries(op));
    cib::Op update;
    update.kind = cib::Op::Kind::kModify;
    update.section = "status";
    update.xml = cib::to_xml(change.first_child());
    update.allow_create = true;
    update.user = "hacluster";
    update.client = clients::kController;
    effects_.submit(std::move(update), "an operation's timeout", true);
  }
}

TransitionRunner::Ending TransitionRunner::complete() {
  check(finished(), "a transition ends only when nothing is in flight");
  const bool aborted = transition_->aborted(), failed = transition_->failed();
  log_.notice("transition {} {}: {} of {} actions done in {:.2f} s{}", transition_->id(),
              aborted || failed ? "ends early" : "is complete",
              transition_->graph().actions.size() - transition_->incomplete(),
              transition_->graph().actions.size(),
              std::chrono::duration<double>(ports_.clock->now() - begun_).count(),
              aborted  ? " (" + transition_->abort_reason() + ")"
              : failed ? " (a fencing failed)"
                       : "");
  Ending ending{aborted, failed, aborted && failed && ports_.clock->now() - begun_ < kAtOnce,
                transition_->failed_targets(Transition::Fencing::kCutOff),
                transition_->failed_targets(Transition::Fencing::kUnfence)};
  end_transition();
  return ending;
}

bool TransitionRunner::fences(const std::string& xml) const {
  if (!transition_) return false;
  const auto& actions = transition_->graph().actions;
  return std::any_of(actions.begin(), actions.end(), [&](const pengine::Action& a) {
    return a.task == "stonith" && xml.find("uname=\"" + a.node + "\"") != std::string::npos;
  });
}

bool TransitionRunner::runs_agent_at(std::string_view patch) const {
  const auto is_there = [&](const pengine::Action& action) {
    const auto node = member(action.node);
    const std::string id = node ? std::to_string(raw(*node)) : action.node;
    return patch.contains(fmt::format("/node_state[@id='{}']", id));
  };
  return std::ranges::any_of(patience_, [&](const auto& each) { return is_there(action_at(each.first)); }) ||
         std::ranges::any_of(left_, [&](const auto& each) { return is_there(each.second.action); });
}

void TransitionRunner::end_transition() {
  for (const auto& [index, patience] : std::exchange(patience_, {})) ports_.timers->cancel(patience.timer);
  slow_.cancel();
  passed_.cancel();
  withdraw_waits();
  transition_.reset();
}

void TransitionRunner::drop() {
  end_transition();
  for (const auto& [id, left] : std::exchange(left_, {})) ports_.timers->cancel(left.patience.timer);
  tell_.cancel();
}

// --- Results ----------------------------------------------------------------------------------------------

bool TransitionRunner::on_result(const std::string& text, int rc, int status, std::string_view exit_reason) {
  const auto key = parse_transition_key(text);
  if (!key || awaited(*key) == nullptr) return false;
  const pengine::Action& action = *awaited(*key);
  const bool succeeded = status == static_cast<int>(lrmd::OpStatus::kDone) && rc == key->expected_rc;
  // The history has no place for a failed notification, so every later plan would stop at the same one.
  const bool ignored = !succeeded && action.task == "notify";
  if (ignored)
    log_.about(action.node, action.resource)
        .warning("{} on {} failed with exit code {}; the transition goes on", action.key, action.node, rc);
  std::string detail;
  if (!succeeded)
    detail = fmt::format(": {}", status == static_cast<int>(lrmd::OpStatus::kTimedOut) ? "timed out"
                                 : rc == ocf::kOk                                      ? "it is running"
                                                                                       : ocf_text(rc));
  if (!succeeded && !exit_reason.empty())
    detail += fmt::format(" ({})", without_secrets(std::string(exit_reason), action.attributes));
  if (const int index = in_flight(*key); index >= 0)
    confirm(index, succeeded || ignored, detail);
  else
    end_left({key->transition, key->action}, succeeded || ignored, detail);
  return true;
}

// The index of the action that it stands for; -1: none that is waited for.
int TransitionRunner::in_flight(const TransitionKey& key) const {
  if (key.uuid != uuid_ || !transition_ || key.transition != transition_->id()) return -1;
  const int index = transition_->index_of(key.action);
  return index >= 0 && transition_->in_flight(index) ? index : -1;
}

const pengine::Action* TransitionRunner::awaited(const TransitionKey& key) const {
  if (const int index = in_flight(key); index >= 0) return &action_at(index);
  const auto left = key.uuid == uuid_ ? left_.find({key.transition, key.action}) : left_.end();
  return left == left_.end() ? nullptr : &left->second.action;
}

bool TransitionRunner::awaits(const std::string& transition_key, std::string_view node) const {
  const auto key = parse_transition_key(transition_key);
  const pengine::Action* action = key ? awaited(*key) : nullptr;
  return action != nullptr && action->node == node;
}

void TransitionRunner::on_waiting(const wire::Waiting& waiting) {
  const auto key = parse_transition_key(waiting.transition_key());
  const pengine::Action* action = key ? awaited(*key) : nullptr;
  if (action == nullptr) return;
  const Milliseconds longer(waiting.most_ms());
  if (const int index = in_flight(*key); index >= 0) {
    await(index, longer + patience(*action, transition_->graph()));
    if (!waiting.for_check() || !is_checked_start(*action)) return;
    transition_->free_slot(index);
    return run();
  }
  const LeftId id{key->transition, key->action};
  await_left(id, left_.at(id).patience.until + longer);
  left_.at(id).takes_slot &= !waiting.for_check();
}

void TransitionRunner::on_delivered(const wire::ActionBatch& batch) {
  if (!transition_ || batch.uuid() != uuid_ ||
      batch.transition() != static_cast<std::uint32_t>(transition_->id())) {
    return;
  }
  for (const wire::Action& action : batch.actions()) {
    if (action.kind() == wire::Action::RUN || !transition_) continue;
    confirm(transition_->index_of(action.id()), true);
  }
}

}  // namespace systole::controller
