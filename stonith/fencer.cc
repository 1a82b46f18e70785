// The fencer as its users see it: configuration, views, questions.
#include <algorithm>

#include "stonith/fencer_state.h"

namespace systole::stonith {

Fencer::State::State(Ports ports, Logger log, Paths paths, NodeLife self, std::string name, Effects given)
    : effects(std::move(given)),
      context{ports,
              std::move(log),
              self,
              std::move(name),
              [this](Message message) {
                if (const auto background = background_of(subject_of(message)))
                  outbox.push_back(encode(*background));
                outbox.push_back(encode(message));
                flush();
              },
              effects.switched_off},
      devices(context, std::move(paths), effects.document, effects.local_now),
      roster(context, devices.registry()),
      orders(context),
      race(context, roster, devices, times, effects.lacks_carrier),
      owed(context, roster, devices,
           {[this](const Debt& debt) { returns.resume(debt); },
            [this](const RequestId& debt) { return returns.is_at_work(debt); }, effects.store_owed}),
      returns(context, roster, orders, devices, owed,
              {[this](Outcome failure) { context.send(Ended{origin.next_id(), std::move(failure)}); },
               [this] { return origin.next_id(); }}),
      executions(context, roster, devices, returns),
      origin({context, roster, orders, executions, devices, history, race}) {
  devices.runner().tell_logins([this](Login login) { context.send(std::move(login)); });
}

Fencer::State::~State() {
  alive.end();
  context.ports.timers->cancel(outbox_timer);
}

Fencer::Fencer(Ports ports, Logger log, Paths paths, NodeLife self, std::string node_name, Effects effects)
    : state_(std::make_unique<State>(ports, std::move(log), std::move(paths), self, std::move(node_name),
                                     std::move(effects))) {}

Fencer::~Fencer() = default;

void Fencer::inherit(std::function<lrmd::Environment()> source) {
  state_->devices.runner().inherit(std::move(source));
}

void Fencer::restore(std::string_view record) {
  State& s = *state_;
  if (record.empty()) return;
  const auto loaded = s.times.load(record);
  if (loaded) return;
  if (loaded.error().code == Errc::kUnsupported) s.effects.store = nullptr;
  s.context.log.error("{}. This node takes the fencing times of the other members", loaded.error().message);
}

void Fencer::restore_owed(std::string_view record) { state_->owed.restore(record); }

void Fencer::configure(const cib::Document& document) { state_->devices.configure(document); }

void Fencer::set_nodes(std::set<NodeId> configured) { state_->roster.set_nodes(std::move(configured)); }

void Fencer::set_fallback(Fallback* fallback) { state_->origin.set_fallback(fallback); }

void Fencer::set_sbd(sbd::Sender* sender) { state_->devices.runner().set_sbd(sender); }

void Fencer::on_quorum(bool quorate, bool sole) {
  const bool lost = state_->roster.quorate() && !quorate;
  state_->roster.set_quorum(quorate, sole);
  if (lost) state_->executions.on_quorum_lost();
}

void Fencer::on_stalled(bool stalled) {
  state_->roster.set_stalled(stalled);
  if (stalled) state_->executions.on_quorum_lost();
}

void Fencer::on_left() {
  state_->returns.on_left();
  state_->owed.on_left();
  on_quorum(false);
}

void Fencer::name_member(const NodeLife& member, const std::string& name) {
  state_->roster.name_member(member, name);
}

void Fencer::on_view(const membership::View& view, const std::vector<std::string>& names, bool slept) {
  State& s = *state_;
  const std::vector<NodeLife> before = s.roster.view().members;
  s.roster.set_view(view, names, slept);
  // The minority that this node joins may just have tried to fence it, and it has seen none of that.
  if (2 * view.members.size() <= s.roster.nodes() && view.members.size() >= 2 * std::max(before.size(), 1UZ))
    s.origin.saw_cut(s.context.name);
  for (const auto& [id, entry] : s.orders.entries()) {
    if (!cuts(entry.request.action)) continue;
    s.origin.saw_cut(entry.request.target);
    if (entry.request.target != s.context.name) continue;
    const bool left = s.roster.member(entry.executor) == nullptr;
    s.race.expect(left ? Race::Threat::kOrphaned : Race::Threat::kGoesOn, entry.request,
                  s.roster.name_of(entry.executor));
  }
  s.race.on_view(before.size() > 1);
  s.orders.clear();
  s.returns.on_view();
  s.owed.on_view();
  const std::set<RequestId> spared = s.executions.on_view();
  const auto stayed = [&](const NodeLife& member) { return std::ranges::count(before, member) != 0; };
  if (!std::ranges::all_of(view.members, stayed)) {
    const auto first = std::ranges::find_if(view.members, stayed);
    if (first != view.members.end() && *first == s.context.self)
      for (Message& message : s.history.for_joiners()) s.context.send(std::move(message));
    if (view.members.size() > 1 && !s.times.entries().empty()) s.context.send(Timings{s.times.entries()});
  }
  s.origin.on_view(spared);
}

void Fencer::fence(Request request, std::function<void(const Outcome&)> done) {
  state_->devices.evaluate_rules();
  state_->origin.ask(std::move(request), std::move(done));
}

bool Fencer::withdraw(const std::string& target) { return state_->origin.withdraw(target); }

void Fencer::confirm(const std::string& target, const std::string& who) {
  State& s = *state_;
  Request request;
  request.target = target;
  request.action = "off";
  request.cause.kind = FenceCause::Kind::kConfirmation;
  request.requester = {.user = who, .node = s.context.name};
  request.origin = origin_text(request.requester);
  request.life = s.roster.completed(target, {});
  s.context.send(Confirmed{
      s.origin.next_id(),
      {request, true, "", s.context.name, "manual confirmation by " + who, s.context.ports.clock->wall()}});
}

void Fencer::device_operation(const std::string& resource, const std::string& task, Milliseconds timeout,
                              std::function<void(int rc, std::string reason)> done) {
  state_->devices.operation(resource, task, timeout, std::move(done));
}

std::uint64_t Fencer::query(const std::string& device, const std::string& action, const std::string& target,
                            Milliseconds timeout, std::function<void(const DeviceReply&)> done,
                            bool by_person) {
  state_->devices.evaluate_rules();
  return state_->devices.query(device, action, target, timeout, std::move(done), by_person);
}

void Fencer::try_device(const std::string& device, std::function<void(int rc, std::string reason)> done) {
  state_->devices.evaluate_rules();
  state_->devices.try_device(device, registry().timeout, std::move(done));
}

void Fencer::set_failed_devices(std::set<std::string> devices) {
  state_->devices.set_failed(std::move(devices));
}

void Fencer::allow_login(const std::string& device) { state_->devices.runner().allow_login(device); }

void Fencer::set_miswired(std::set<std::pair<std::string, std::string>> pairs) {
  state_->devices.runner().set_miswired(std::move(pairs));
}

bool Fencer::is_miswired(const std::string& node, const std::string& device) const {
  return state_->devices.runner().is_miswired(node, device);
}

std::vector<OpenRequest> Fencer::open_requests() const {
  const State& s = *state_;
  const Time now = s.context.now();
  std::map<RequestId, OpenRequest> open = s.origin.open_requests();
  const auto entry_of = [&](const RequestId& id, const Request& request, WallTime since) -> OpenRequest& {
    const OpenRequest fresh{.request = request, .since = since};
    return open.try_emplace(id, fresh).first->second;
  };
  for (const auto& [id, order] : s.orders.entries())
    if (!order.merged) entry_of(id, order.request, order.since).executor = s.roster.name_of(order.executor);
  for (const auto& [id, notice] : s.orders.notices()) {
    if (notice.until <= now) continue;
    OpenRequest& entry = entry_of(id, notice.request, notice.since);
    entry.wait = notice.wait;
    entry.time_left = std::chrono::ceil<Milliseconds>(notice.until - now);
  }
  // Of several for the same, the one that is carried out first counts.
  std::map<std::pair<std::string, std::string>, OpenRequest> first;
  for (const auto& [id, entry] : open) {
    const auto order = s.orders.entries().find(id);
    if (order != s.orders.entries().end() && order->second.merged) continue;
    OpenRequest& known = first.try_emplace({entry.request.target, entry.request.action}, entry).first->second;
    if (entry.time_left < known.time_left) known = entry;
  }
  std::vector<OpenRequest> list;
  list.reserve(first.size());
  for (auto& [what, entry] : first) list.push_back(std::move(entry));
  std::ranges::stable_sort(list, {}, &OpenRequest::since);
  return list;
}

Forecast Fencer::forecast(const std::string& target) const { return state_->race.forecast(target); }

Result<void> Fencer::check_invariants() const {
  const State& s = *state_;
  for (const auto& [id, entry] : s.orders.entries())
    if (s.history.has_ended(id))
      return fail(Errc::kCorrupt, "a request to fence {} is open although it has ended",
                  entry.request.target);
  return s.history.check_invariants()
      .and_then([&] { return s.orders.check_invariants(); })
      .and_then([&] { return s.race.check_invariants(); })
      .and_then([&] { return s.returns.check_invariants(); })
      .and_then([&] { return s.executions.check_invariants(); })
      .and_then([&] { return s.origin.check_invariants(); });
}

std::vector<Outcome> Fencer::history() const {
  std::vector<Outcome> outcomes;
  for (const auto& entry : state_->history.entries()) outcomes.push_back(entry.outcome);
  return outcomes;
}

std::vector<std::string> Fencer::devices(const std::string& target) const {
  std::set<std::string> ids;
  if (!target.empty()) {
    for (const auto& level : plan_levels(registry(), state_->devices.lists(), target, "off"))
      ids.insert(level.begin(), level.end());
    if (state_->origin.has_fallback(target)) ids.emplace(kWatchdogDevice);
  } else {
    for (const auto& [id, device] : registry().devices) ids.insert(id);
  }
  return {ids.begin(), ids.end()};
}

bool Fencer::can_fence(const std::string& target) const {
  const State& s = *state_;
  Request request;
  request.target = target;
  request.action = "off";
  return s.origin.has_fallback(target) ||
         std::ranges::any_of(s.roster.view().members, [&](const NodeLife& m) {
           return s.origin.able(s.roster.name_of(m.node), request);
         });
}

Plan Fencer::plan(const std::string& target, const std::string& action, const std::string& executor) const {
  return state_->devices.plan(
      {target, action, executor.empty() ? state_->context.name : executor, registry().timeout});
}

const Registry& Fencer::registry() const { return state_->devices.registry(); }

const AgentFacts& Fencer::facts(const Device& device) const {
  return state_->devices.runner().known_facts(device);
}

bool Fencer::gives_power() const { return state_->devices.runner().has("on"); }

void Fencer::metadata(const std::string& type, std::function<void(Result<std::string>)> done) {
  state_->devices.runner().metadata(type, std::move(done));
}

std::vector<std::string> Fencer::types() const { return state_->devices.types(); }

}  // namespace systole::stonith
