// Engine: when to act, when to plan. TransitionRunner executes the plans.
#include "controller/dc/engine.h"

#include "base/check.h"
#include "base/mutation.h"
#include "controller/actions.h"
#include "controller/dc/cluster_properties.h"
#include "controller/dc/mark_changes.h"
#include "controller/dc/plan_settings.h"
#include "controller/dc/stop_failure_changes.h"
#include "controller/records/attributes.h"
#include "controller/records/known_nodes.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/records/remote_states.h"
#include "controller/records/results.h"

namespace systole::controller {
namespace {

constexpr Duration kJoinLook = Seconds(1);  // Between looks whether all members have said what runs there.

constexpr std::size_t kPatchesMost = 256;  // For the scheduler to follow; beyond, a snapshot is cheaper.

std::string refusal_text(Graces::Refusal refusal) {
  switch (refusal) {
    case Graces::Refusal::kCrashLoop:
      return fmt::format("it has crashed {} times within {} minutes", kLoopCrashes, kLoopTime.count());
    case Graces::Refusal::kNoProbes:
      return "not all resources would be probed there";
    case Graces::Refusal::kInterruptedAction:
      return "it crashed during a resource action";
    case Graces::Refusal::kNone:
      break;
  }
  return {};
}

}  // namespace

Engine::Engine(Ports ports, Logger log, NodeLife self, const membership::ClusterConfig& config,
               unsigned cores, const cib::Replica& replica, SchedulerPort& scheduler, Effects effects)
    : ports_(ports),
      log_(std::move(log)),
      self_(self),
      config_(config),
      cores_(std::max(1U, cores)),
      replica_(replica),
      scheduler_(scheduler),
      effects_(std::move(effects)),
      early_write_(log_, {[this](cib::Op op, cib::Replica::Done done) {
                            effects_.submit(as_dc(std::move(op)), std::move(done));
                          },
                          [this] { poke(); }}),
      stop_failures_(log_, replica, early_write_),
      graces_(ports.clock->now()),
      runner_(
          ports, log_, self.node, config, view_, replica, fencing_,
          {[this](cib::Op op, const char* what, bool wait) { submit(std::move(op), what, wait); },
           effects_.send, effects_.fence,
           [this](const std::string& target) { return alive_ && effects_.withdraw_fencing(target); },
           effects_.local_now, [this] { return next_activation(); }, [this] { poke(); },
           [this] { recheck("a node has yet to be fenced"); },
           [this](const std::string& guest) { confirm_down(guest, known_life(replica_.document(), guest)); },
           [this](std::string why, bool succeeded) {
             due(Changed::kStatus, std::move(why), succeeded ? PlanCause::kResumed : PlanCause::kOutside);
           }}),
      reporter_(log_, self, replica, scheduler,
                {[this](cib::Op op, const char* what, bool wait) { submit(std::move(op), what, wait); },
                 [this] { return acting(); }, effects_.local_now}) {
  seen_.started = ports_.clock->now();
}

Engine::~Engine() {
  alive_.end();
  resign(Phase::kStandingBy);
}

void Engine::on_view(const membership::View& view, const membership::Quorum& quorum) {
  tell_graces(view);
  if (!departure_at_ && !std::ranges::includes(view.members, view_.members))
    departure_at_ = ports_.clock->now();
  if (dc_of(view) != self_.node) departure_at_.reset();
  if (runner_.active())
    log_.notice("transition {} is abandoned: the membership changed", runner_.next_id() - 1);
  view_ = view;
  note_quorum(quorum);
  if (!mutation("old-dc-acts")) resign(Phase::kSyncing);
}

void Engine::on_no_crash(NodeLife life) {
  graces_.forget_crash(life);
  recheck("a daemon that seemed to have crashed was heard again");
}

// By the lowest of those who come from this node's last view. It is sent before this node's part in syncing
// the CIB, so a new DC has it before it plans.
void Engine::tell_graces(const membership::View& next) {
  const auto stayed = std::ranges::find_first_of(next.members, view_.members);
  if (stayed == next.members.end() || *stayed != self_ || std::ranges::includes(view_.members, next.members))
    return;
  wire::Message message;
  *message.mutable_graces() = graces_.to_wire(ports_.clock->now());
  if (const auto sent = effects_.send(message, membership::Delivery::kAgreed); !sent)
    log_.warning("Could not tell the new members which nodes are waited for: {}", sent.error().message);
}

void Engine::note_quorum(const membership::Quorum& quorum) {
  if (quorum.overtaken > quorum_.overtaken)
    fencing_.superseded();  // They may have come back since, to others.
  quorum_ = quorum;
  if (!quorum_.quorate) return;
  if (!seen_.quorate_since) seen_.quorate_since = ports_.clock->now();
  graces_.note_quorum(*seen_.quorate_since);
}

std::uint64_t Engine::next_activation() {
  check(acting(), "only the acting DC starts resources");
  const std::uint64_t token = tokens_.next(view_.id.sequence, replica_.last_majority().sequence);
  return mutation("token-reused") ? token & ActivationTokens::kCountMask : token;
}

// What was under way goes on without this engine; the document knows of it, and so will the next plan.
void Engine::resign(Phase next) {
  phase_ = next;
  changed_ = Changed::kNothing;
  ++generation_;
  pacing_.forget_outdated_plans();
  writes_ = std::make_shared<unsigned>(0);  // Those under way are counted for nobody.
  early_write_.reset();
  runner_.drop();
  ports_.timers->cancel(wake_);
  ports_.timers->cancel(recheck_);
  wake_ = recheck_ = 0;
}

void Engine::on_synced(const membership::View& view, const std::vector<NodeId>& joined) {
  // Agreed on again: what was ordered meanwhile has been dropped by all.
  if (phase_ != Phase::kSyncing) resign(Phase::kSyncing);
  view_ = view;
  phase_ = Phase::kStandingBy;
  // Only now, because some members may never hear of a view that breaks up before they have one CIB.
  if (quorum_.quorate) tokens_.note_quorate_view(view_.id.sequence);
  waited_ = {};
  waited_at_ = ports_.clock->now();
  joined_ = joined;
  for (const auto& [name, life] : fencing_.confirmed_down())
    if (std::ranges::find(view_.members, life) != view_.members.end()) must_be_unfenced(name);
  fencing_.note_view([&](const std::string& name) { return member_named(name, view_, config_).has_value(); },
                     [&](const std::string& name) {
                       return std::ranges::count(joined, member_named(name, view_, config_)) > 0;
                     });
  if (speaks_for_who_stayed(joined))
    for (const auto& [name, life] : fencing_.confirmed_down()) confirm_down(name, life);
  try_to_act();
}

// Who was cut off from its storage has lived on, and needs it again before anything starts there. Neither it
// nor a DC of its part of the cluster has heard of that.
void Engine::must_be_unfenced(const std::string& name) {
  auto op = attribute_op(replica_.document(), config_, name, "#node-unfenced", "0", false);
  if (op) effects_.submit(std::move(*op), [](const Result<cib::Applied>&) {});
}

// A DC that has just come never heard who was fenced, and the DC before may not have had the time to write it
// down: the lowest of those who know does.
bool Engine::speaks_for_who_stayed(const std::vector<NodeId>& joined) const {
  const auto is_new = [&](NodeId node) { return std::ranges::find(joined, node) != joined.end(); };
  const auto stayed =
      std::ranges::find_if(view_.members, [&](const NodeLife& member) { return !is_new(member.node); });
  const auto dc = dc_of(view_);
  return dc && is_new(*dc) && stayed != view_.members.end() && stayed->node == self_.node;
}

void Engine::on_quorum(const membership::Quorum& quorum) {
  const bool changed = quorum.quorate != quorum_.quorate;
  note_quorum(quorum);
  if (phase_ != Phase::kSyncing && quorum_.quorate) tokens_.note_quorate_view(view_.id.sequence);
  if (!acting()) return try_to_act();
  write_view({});
  if (!changed) return;
  write_nodes(false);  // Others had it until now.
  // A plan that is being made knows nothing of it, and would come back before the document says so.
  due(Changed::kStatus, "quorum changed");
}

void Engine::try_to_act() {
  if (phase_ != Phase::kStandingBy || dc_of(view_) != self_.node) return;
  seen_.deadtime = duration_property("dc-deadtime");
  const Time when = may_act_at(seen_);
  if (ports_.clock->now() < when) return wake_at(when);
  phase_ = Phase::kReady;
  log_.notice("This node is the DC of a partition {} quorum", quorum_.quorate ? "with" : "without");
  write_view(std::exchange(joined_, {}));
  for (const auto& [name, life] : fencing_.confirmed_down()) confirm_down(name, life);
  if (auto departed = forget_departed(replica_.document(), view_))
    submit(std::move(*departed), "departed nodes", true);
  for (const NodeId id : members()) {
    const auto* node = config_.find(id);
    if (node == nullptr) continue;
    if (auto former = erase_other_states(replica_.document(), node->name, std::to_string(raw(id))))
      submit(std::move(*former), "a node's new id", true);
  }
  write_nodes(!is_overtaken(replica_.document(), quorum_));
  write_properties();
  due(Changed::kStatus, "the membership changed");
}

void Engine::write_view(const std::vector<NodeId>& joined) {
  if (auto update = view_update(replica_.document(), view_, quorum_, joined, config_)) {
    // The quorum may change while this is under way.
    submit(std::move(*update), "node states", true, [this] { write_view({}); });
  }
}

void Engine::on_configuration() {
  if (acting()) write_nodes(true);
}

// `new_ones`: what nobody knows has not run anywhere; else it would be taken for lost, and fenced.
void Engine::write_nodes(bool new_ones) {
  if (auto exchange = exchange_ids(replica_.document(), config_))
    return submit(std::move(*exchange), "the nodes' ids", true, [this, new_ones] { write_nodes(new_ones); });
  write_removed_nodes();
  const auto unknown = newcomers(replica_.document(), view_, config_);
  if (!unknown.empty() && !quorum_.quorate) return;  // Others may know more of them.
  if (new_ones) {
    for (const auto& node : unknown)
      submit(confirmed_down(replica_.document(), node.name, node.id), "a new node", true);
  }
  if (auto nodes = node_entries(replica_.document(), config_)) submit(std::move(*nodes), "the nodes section");
}

void Engine::write_removed_nodes() {
  for (cib::Op& update : removed_node_updates(replica_.document(), config_, quorum_.quorate)) {
    // Nothing depends on a new mark, so no plan waits for a disk because of it.
    const bool wait = update.client == clients::kFencing || update.kind == cib::Op::Kind::kDeleteAll;
    submit(std::move(update), "a removed node", wait);
  }
}

void Engine::write_properties() {
  if (auto update = property_update(replica_.document(), config_, false))
    submit(std::move(*update), "cluster properties");
}

cib::Op Engine::as_dc(cib::Op op) const {
  op.when = ports_.clock->wall();
  op.of_dc = true;
  if (const auto* self = config_.find(self_.node)) op.origin = self->name;
  return op;
}

void Engine::submit(cib::Op op, const char* what, bool wait, const std::function<void()>& then) {
  if (wait) ++*writes_;
  effects_.submit(as_dc(std::move(op)), [this, what, wait, then, writes = writes_,
                                         alive = alive_.watch()](const Result<cib::Applied>& applied) {
    if (!alive) return;
    // Of an earlier view it is another DC's business, or is written again. What is not found
    // has answered in time: see unresponsive().
    if (!applied && writes == writes_ && applied.error().code != Errc::kNotFound)
      log_.error("The DC could not record {} in the CIB: {}", what, applied.error().message);
    if (!wait) return;
    --*writes;
    if (then && applied && acting()) then();
    if (*writes == 0) poke();
  });
}

// --- Fencing outcomes -------------------------------------------------------------------------------------

void Engine::on_outcome(const stonith::Outcome& outcome) {
  stonith::Request request = outcome.request;
  if (!outcome.succeeded || request.action == "on") return;
  // A person speaks of the node as it is known, and of no member.
  if (outcome.device.empty()) {
    const NodeLife known = known_life(replica_.document(), request.target);
    if (raw(known.incarnation) != 0) request.life = known;
  }
  const auto present = std::find_if(view_.members.begin(), view_.members.end(),
                                    [&](const NodeLife& m) { return m.node == request.life.node; });
  if (present != view_.members.end() && present->incarnation != request.life.incarnation &&
      !mutation("older-life-confirmed"))
    return;
  tokens_.note_fencing();
  graces_.note_fenced(request.life.node);
  fencing_.succeeded(request.target, request.life);
  if (acting()) confirm_down(request.target, request.life);
}

void Engine::confirm_down(const std::string& target, const NodeLife& life) {
  const auto node = known_node(replica_.document(), config_, target);
  std::optional<cib::Op> down;
  if (node && node->is_remote)
    down = remote_fenced(replica_.document(), target, raw(life.incarnation),
                         epoch_seconds(ports_.clock->wall()));
  else if (node && needs_confirmation(replica_.document(), life, target))
    down = confirmed_down(replica_.document(), target, node->state_id);
  if (!down) return after_confirmation(target, life);
  log_.about(target).notice("{} is confirmed down", target);
  runner_.cancel_fencing_retry(target);
  for (cib::Op& mark : NotificationLedger::fenced(target, replica_.document()))
    submit(std::move(mark), "the notifications that are owed");
  // No plan has recorded them if an administrator has fenced the node, and its history is about to be erased.
  if (auto records = record_failed_stops(replica_.document(), {target}))
    submit(std::move(*records), "the stops that have failed");
  if (auto former = erase_other_states(replica_.document(), target, node->state_id))
    submit(std::move(*former), "a node's fencing", true);
  submit(std::move(*down), "a node's fencing", true,
         [this, target, life] { after_confirmation(target, life); });
}

void Engine::after_confirmation(const std::string& target, const NodeLife& life) {
  if (!acting()) return;
  if (is_left_unclean(replica_.document(), target, life)) {
    log_.about(target).error("{} was fenced, but the CIB does not say so. Please report this as a bug",
                             target);
    left_unclean_ = target;
  }
  if (config_.find(target) == nullptr) write_removed_nodes();
}

// --- When to plan -----------------------------------------------------------------------------------------

void Engine::on_change(const cib::Change& change) {
  if (!acting() || change.patch.empty() || (patches_ && patches_->size() == kPatchesMost))
    patches_.reset();
  else if (patches_)
    patches_->emplace_back(change.patch);
  if (!acting()) {
    // dc-deadtime may be shorter now. On a later turn: nothing is submitted from within a change.
    if (change.configuration && wake_ != 0 && duration_property("dc-deadtime") < seen_.deadtime)
      wake_at(ports_.clock->now());
    return;
  }
  early_write_.on_change(change);
  const std::string_view client = change.op == nullptr ? std::string_view() : change.op->client;
  if (change.configuration) {
    write_properties();
    due(Changed::kConfiguration, "the configuration changed");
  }
  if (change.op == nullptr) return due(Changed::kStatus, "another node's CIB was adopted");
  // An old file, or a person, may have said otherwise of quorum and members, and of what runs there.
  if (change.status && !is_reserved_client(client))
    write_view(rewrites_history(change.patch) ? members() : std::vector<NodeId>());
  if (!change.status || client == clients::kPending || client == clients::kNotes) return;
  if (client == clients::kResult) return on_results(*change.op);
  // Now, because the node may be back before the transition has ended.
  if (client == clients::kFencing) stop_failures_.revise(false, ports_.clock->wall());
  if (client == clients::kFencing && runner_.fences(change.op->xml))
    return;  // Planned: the transition goes on.
  // Agents change them within their notifications: a promotion that waits for these would never begin.
  if (client != clients::kAttributes) return due(Changed::kStatus, "the status changed");
  if (changes_only_private(change.patch)) return;
  const std::string leaving = asks_for_shutdown(change.op->xml, replica_.document());
  due(Changed::kAttributes, leaving.empty() ? "a node attribute changed" : leaving + " asked to shut down",
      runner_.runs_agent_at(change.patch) ? PlanCause::kAgent : PlanCause::kOutside);
}

void Engine::recheck(const char* why) {
  if (acting()) due(Changed::kStatus, why);
}

void Engine::due(Changed changed, std::string why, PlanCause cause) {
  if (!is_due() || settling_.following_up()) {
    why_ = why;
    const Duration delay = cause == PlanCause::kFollowUp ? settling_.follow_up_delay()
                                                         : Duration(duration_property("transition-delay"));
    pacing_.delay(delay, ports_.clock->now());
  }
  settling_.note(cause);
  changed_ = std::max(changed_, changed);
  if (settling_.aborts(cause)) runner_.abort(std::move(why));
  poke();
}

Milliseconds Engine::duration_property(std::string_view name) const {
  constexpr Milliseconds kLongest = std::chrono::hours(24 * 365);
  return std::min(kLongest,
                  cib::ClusterProperties(replica_.document().root(), effects_.local_now()).duration(name));
}

void Engine::poke() {
  if (std::exchange(poked_, true)) return;
  ports_.timers->post([this, alive = alive_.watch()] {
    if (!alive) return;
    poked_ = false;
    evaluate();
  });
}

void Engine::wake_at(Time when) {
  if (wake_ != 0 && wake_time_ <= when) return;
  ports_.timers->cancel(wake_);
  wake_time_ = when;
  wake_ = ports_.timers->after(when - ports_.clock->now(), [this] {
    wake_ = 0;
    try_to_act();
    poke();
  });
}

void Engine::evaluate() {
  if (runner_.finished()) complete();
  if (phase_ != Phase::kReady && phase_ != Phase::kHolding) return;
  stop_failures_.revise(true, ports_.clock->wall());
  if (early_write_.writing()) return;
  if (!is_due()) {
    if (idle() && departure_at_) {
      const std::chrono::duration<double> took = ports_.clock->now() - *std::exchange(departure_at_, {});
      log_.notice("The cluster is idle again, {:.2f} s after the node left the membership", took.count());
    }
    if (idle() && effects_.idle) effects_.idle();
    return;
  }
  if (const Time when = pacing_.next_plan_at(changed_); ports_.clock->now() < when) return wake_at(when);
  if (hold())
    phase_ = Phase::kHolding;
  else
    schedule();
}

// Whether it is too early to plan: members have not said yet what runs on them.
bool Engine::hold() {
  const Time now = ports_.clock->now();
  const cib::Document& document = replica_.document();
  if (*writes_ > 0) return true;
  if (mutation("lost-awaited") && view_.members.size() < config_.nodes.size()) {
    wake_at(now + kJoinLook);
    return true;
  }
  if (const auto joining = joining_nodes(document); !joining.empty()) {
    // Only the time in which this node was awake counts: while it slept, nobody could tell it anything.
    waited_ += std::min<Duration>(now - std::exchange(waited_at_, now), 2 * kJoinLook);
    if (waited_ < kJoinPatience) {
      wake_at(now + kJoinLook);
    } else {
      log_.error("Node {} did not report its resource state within {} s", fmt::join(joining, " "),
                 std::chrono::duration_cast<Seconds>(kJoinPatience).count());
      for (const std::string& name : joining)
        submit(unresponsive(known_life(document, name).node), "an unresponsive member", true);
    }
    return true;
  }
  waited_ = {};
  return false;
}

void Engine::schedule() {
  changed_ = Changed::kNothing;
  phase_ = Phase::kScheduling;
  log_.debug("planning: {}", why_);
  const std::function<void(pengine::Plan)> done = [this, generation = ++generation_,
                                                   alive = alive_.watch()](pengine::Plan plan) {
    if (alive) planned(generation, std::move(plan));
  };
  const auto refused = [this, generation = generation_, alive = alive_.watch()] {
    if (alive) replan(generation);
  };
  const WallTime now = ports_.clock->wall();
  // no-quorum-policy=suicide applies only to a node that has had quorum, and not to one that is starting.
  const auto policy = property(replica_.document(), "no-quorum-policy", effects_.local_now());
  const bool lost_quorum =
      seen_.quorate_since && !quorum_.quorate && (policy == "suicide" || policy == "fence");
  if (std::exchange(planned_after_quorum_loss_, lost_quorum) || lost_quorum) patches_.reset();
  if (!patches_ || !scheduler_.schedule_after(*patches_, now, done, refused)) {
    cib::Document snapshot = replica_.document().clone();
    snapshot.root().remove_attribute("no-quorum-panic");
    if (lost_quorum) snapshot.root().append_attribute("no-quorum-panic") = "1";
    scheduler_.schedule(std::move(snapshot), now, done);
  }
  patches_.emplace();
}

// From a snapshot: the scheduler's own document has gone astray.
void Engine::replan(std::uint64_t generation) {
  if (generation != generation_) return;
  log_.error("The scheduler's copy of the CIB is out of step; replacing it");
  patches_.reset();
  phase_ = Phase::kReady;
  changed_ = std::max(changed_, Changed::kAttributes);
  poke();
}

void Engine::planned(std::uint64_t generation, pengine::Plan plan) {
  if (generation != generation_) return;  // Of a time before the last view.
  check(phase_ == Phase::kScheduling, "the scheduler answers a request once");
  phase_ = Phase::kReady;
  // Written since the plan was begun: whom it would fence may be down by now.
  if (*writes_ > 0) changed_ = Changed::kStatus;
  if (!pacing_.accepts_plan(changed_, ports_.clock->now())) return poke();
  if (!stop_failures_.admit(plan, ports_.clock->wall()))
    return due(Changed::kStatus, "a failed stop was recorded");
  if (MarkChange marks = mark_change(replica_.document(), plan, effects_.local_now());
      early_write_.write(std::move(marks.op), "the marks of commands")) {
    for (const std::string& move : marks.ended)
      log_.notice("The move {} ends, because it could promote a copy that has restarted or fallen behind",
                  move);
    return due(Changed::kStatus, "the marks of commands were updated");
  }
  early_write_.on_plan_admitted();
  begin(std::move(plan));
}

void Engine::begin(pengine::Plan plan) {
  const std::vector<bool> held = runner_.held_in(plan.graph);
  const bool runs = settling_.admit(plan, replica_.document(), effects_.local_now(), held);
  reporter_.report(plan, {runs ? runner_.next_id() : 0, why_, settling_.following_up(), settling_.holdup()});
  set_recheck(plan.graph);
  if (!runs) {
    runner_.rest(settling_.holdup().has_value() || runner_.awaits_left_actions());
    if (!settling_.following_up()) pacing_.note_idle_plan(ports_.clock->now());
    return poke();
  }
  const TransitionLimits limits =
      transition_limits(plan.graph, replica_.document(), effects_.local_now(), cores_);
  const AbsentNodes absent = absent_nodes(plan.graph);
  for (const auto& [node, refusal] : absent.not_awaited)
    log_.warning("Not waiting for the daemon of {} to restart: {}", node, refusal_text(refusal));
  phase_ = Phase::kInTransition;
  runner_.begin(std::move(plan.graph), limits, why_, absent.awaited, held);
  if (is_due()) runner_.abort("the cluster changed while it was planned");
}

// The absent nodes that may be about to join. A crashed daemon is awaited also where fencing is off, but
// nothing puts off what no-quorum-policy asks for.
Engine::AbsentNodes Engine::absent_nodes(const pengine::Graph& graph) const {
  const Time now = ports_.clock->now();
  const cib::Document& document = replica_.document();
  std::set<std::string> to_fence;
  for (const pengine::Action& action : graph.actions)
    if (action.task == "stonith") to_fence.insert(action.node);
  AbsentNodes absent;
  for (const std::string& name : to_fence) {
    if (node_state(document, std::string_view(name))) continue;
    absent.awaited[name] = graces_.to_boot(duration_property("dc-deadtime"), now);
  }
  for (const membership::ConfiguredNode& node : config_.nodes) {
    if (member_named(node.name, view_, config_) || !(quorum_.quorate || to_fence.contains(node.name)))
      continue;
    const pugi::xml_node state = node_state(document, node.id);
    if (!state) continue;
    // Without fencing, only the next daemon can tell what still runs there.
    const Graces::Refusal refusal =
        to_fence.contains(node.name) ? graces_.refusal(node.id, state, now) : Graces::Refusal::kNone;
    if (refusal == Graces::Refusal::kNone)
      absent.awaited[node.name] = graces_.to_restart(node.id, state, now);
    else
      absent.not_awaited.emplace_back(node.name, refusal);
  }
  std::erase_if(absent.awaited,
                [](const auto& entry) { return entry.second.kind == stonith::Grace::Kind::kNone; });
  return absent;
}

bool Engine::has_kept_own_place() const {
  const cib::Document& document = replica_.document();
  const stonith::Grace left =
      graces_.to_restart(self_.node, node_state(document, self_.node), ports_.clock->now());
  return left.kind != stonith::Grace::Kind::kNone ||
         property_is(document, "stonith-enabled", true, effects_.local_now());
}

void Engine::complete() {
  const TransitionRunner::Ending ending = runner_.complete();
  phase_ = Phase::kReady;
  pacing_.note_transition(ending.futile && !is_due(), ports_.clock->now());
  if (ending.aborted)
    return due(Changed::kStatus, "the previous transition did not complete",
               ending.failed ? PlanCause::kOutside : PlanCause::kResumed);
  if (!ending.failed) return due(Changed::kStatus, "the previous transition left work", PlanCause::kFollowUp);
  // Only fencing has failed. A plan would try it again at once.
  settling_.note(PlanCause::kOutside);
  if (!runner_.awaits_fencing_retry()) reporter_.fencing_abandoned(ending.not_fenced, ending.not_unfenced);
}

void Engine::on_results(const cib::Op& op) {
  pugi::xml_document change;
  if (!change.load_buffer(op.xml.data(), op.xml.size()))
    return due(Changed::kStatus, "a result could not be parsed");
  // Now, because the start that follows takes the stop's place in the history.
  if (change.select_node("//lrm_rsc_op[@operation='stop']"))
    stop_failures_.revise(false, ports_.clock->wall());
  std::set<std::string> keys;
  bool unexpected = false;
  const pugi::xml_node remote = change.child("node_state");  // Those of members come in a <status>.
  for (const pugi::xpath_node& found : change.select_nodes("//lrm_rsc_op")) {
    const pugi::xml_node entry = found.node();
    const std::string key = entry.attribute("transition-key").value();
    // One operation may leave two entries.
    if (!keys.insert(key).second) continue;
    if ((remote && !runner_.awaits(key, remote.attribute("uname").value())) ||
        !runner_.on_result(key, entry.attribute("rc-code").as_int(-1),
                           entry.attribute("op-status").as_int(-1), entry.attribute("exit-reason").value()))
      unexpected = true;
  }
  if (unexpected) due(Changed::kStatus, "an unexpected operation result arrived");
}

void Engine::on_result(const wire::ActionResult& result) {
  runner_.on_result(result.transition_key(), result.rc(), result.status());
}

void Engine::set_recheck(const pengine::Graph& graph) {
  ports_.timers->cancel(recheck_);
  recheck_ = 0;
  const auto wait = recheck_after(graph, replica_.document(), effects_.local_now(), settling_.retry_after());
  if (!wait || mutation("recheck-forgotten")) return;
  recheck_ = ports_.timers->after(*wait, [this] {
    recheck_ = 0;
    due(Changed::kStatus, "time has passed", PlanCause::kTime);
  });
}

bool Engine::idle() const {
  return phase_ == Phase::kReady && !is_due() && !runner_.awaits_fencing_retry() && !early_write_.writing() &&
         *writes_ == 0 && !runner_.awaits_left_actions();
}

const char* Engine::state() const {
  switch (phase_) {
    case Phase::kSyncing:
      return "S_STARTING";
    case Phase::kStandingBy:
      return dc_of(view_) == self_.node ? "S_INTEGRATION" : "S_NOT_DC";
    case Phase::kHolding:
      return "S_INTEGRATION";
    case Phase::kScheduling:
      return "S_POLICY_ENGINE";
    case Phase::kInTransition:
      return "S_TRANSITION_ENGINE";
    case Phase::kReady:
      break;
  }
  if (is_due() || *writes_ > 0) return "S_POLICY_ENGINE";
  return runner_.awaits_left_actions() ? "S_TRANSITION_ENGINE" : "S_IDLE";
}

Result<void> Engine::check_invariants() const {
  const bool is_dc = dc_of(view_) == self_.node;
  if (!left_unclean_.empty())
    return fail(Errc::kCorrupt, "a successful fencing has left {} unclean", left_unclean_);
  if (acting() && !is_dc) return fail(Errc::kCorrupt, "it acts as DC in a view that has another one");
  if (!acting() && (is_due() || recheck_ != 0 || early_write_.writing() || runner_.awaits_left_actions()))
    return fail(Errc::kCorrupt, "it does not act as DC, but has a DC's work left");
  if (phase_ == Phase::kStandingBy && is_dc && wake_ == 0)
    return fail(Errc::kCorrupt, "it is the DC, and no timer ends its wait for dc-deadtime");
  if ((phase_ == Phase::kInTransition) != runner_.active())
    return fail(Errc::kCorrupt, "the engine and its runner disagree on whether a transition is running");
  if (phase_ == Phase::kHolding && !is_due())
    return fail(Errc::kCorrupt, "it holds back a plan that is not due");
  const bool will_look = poked_ || wake_ != 0 || *writes_ > 0 || early_write_.writing();
  if ((phase_ == Phase::kReady || phase_ == Phase::kHolding) && is_due() && !will_look)
    return fail(Errc::kCorrupt, "a plan is due, and nothing will make the DC ask for it");
  return {};
}

std::vector<NodeId> Engine::members() const {
  std::vector<NodeId> ids;
  for (const NodeLife& member : view_.members) ids.push_back(member.node);
  return ids;
}

}  // namespace systole::controller
