// What ordered messages do to every member.
#include "stonith/fencer_state.h"

namespace systole::stonith {
namespace {

constexpr Milliseconds kSendAgain{50};

}  // namespace

void Fencer::State::flush() {
  while (!outbox.empty()) {
    if (!effects.multicast(outbox.front())) {
      context.ports.timers->cancel(outbox_timer);
      outbox_timer = context.ports.timers->after(kSendAgain, [this] { flush(); });
      return;
    }
    outbox.pop_front();
  }
}

void Fencer::on_message(NodeId sender, ByteView message) {
  State& s = *state_;
  auto decoded = decode(message);
  if (!decoded) return s.context.log.error("from {}: {}", s.roster.name_of(sender), decoded.error().message);
  s.history.add_background(subject_of(*decoded));
  std::visit([&](const auto& m) { s.on(sender, m); }, *decoded);
}

void Fencer::State::on(NodeId, const Order& order) {
  if (cuts(order.request.action)) origin.saw_cut(order.request.target);
  if (order.view != roster.view().id || history.has_ended(order.id)) return;
  const OpenOrders::Entry* entry = orders.admit(order);
  if (entry == nullptr) return;
  returns.on_order(order.request);
  if (cuts(order.request.action) && effects.ordered) effects.ordered(order.request);
  const Executions::Terms terms = origin.on_order(order.id, entry->merged.has_value());
  if (!entry->merged && order.executor == context.self.node)
    executions.execute(order, terms, race.orphaned_order_wait(order.request));
}

void Fencer::State::on(NodeId, const Waiting& waiting) {
  if (waiting.view != roster.view().id || history.has_ended(waiting.id)) return;
  orders.note(waiting);
  if (waiting.request.action == "off") returns.keep_off(waiting.request.target);
  if (waiting.wait == Wait::kWatchdog && effects.ordered) effects.ordered(waiting.request);
}

void Fencer::State::on(NodeId sender, const Login& login) {
  const auto device = devices.registry().devices.find(login.device);
  if (sender != context.self.node && device != devices.registry().devices.end())
    devices.runner().note_foreign_login(device->second, login, roster.name_of(sender));
}

void Fencer::State::on(NodeId, const Timings& timings) {
  if (times.merge(timings.entries) && effects.store) effects.store(times.text());
}

void Fencer::State::on(NodeId, const Ended& message) {
  executions.on_heard(message.id);
  const bool ended = history.has_ended(message.id);
  if (message.outcome.succeeded) orders.note_success(message.outcome.request, !ended);
  if (ended) return;
  const bool harmless = history.never_ordered(message.id);
  // Its origin gave it up with the new view, while the news of its success was on the way.
  if (!message.outcome.succeeded && !harmless && orders.has_succeeded(message.id, message.outcome.request)) {
    history.take_details(message.id);
    history.mark_ended(message.id);
    return orders.close(message.id);
  }
  const Outcome outcome = history.record(message).outcome;
  const Request& request = outcome.request;
  if (outcome.succeeded && request.action == "off") returns.keep_off(request.target);
  if (cuts(request.action)) {
    // Who ordered it knows no device of a shot that failed: it may have been cut off all the same.
    // A target that has just come back has seen no order, but the other members may have carried some out.
    const bool was_own = !harmless && request.target == context.name && roster.nodes() > 2;
    if (orders.entries().contains(message.id) || !outcome.device.empty() || was_own)
      origin.saw_cut(request.target);
    if (outcome.succeeded) race.end_race();
    if (!outcome.succeeded && !harmless && request.target == context.name) {
      race.expect(outcome.called_off ? Race::Threat::kCalledOff : Race::Threat::kFailed, request,
                  roster.name_of(message.id.origin.node));
    }
  }
  // A device that had the order of a cancelled request may still act.
  const systole::Level level = outcome.succeeded || (outcome.called_off && harmless) ? systole::Level::kNotice
                               : outcome.called_off ? systole::Level::kWarning
                                                    : systole::Level::kError;
  const char* end = outcome.succeeded     ? "succeeded"
                    : !outcome.called_off ? "failed"
                    : harmless            ? "is no longer needed"
                                          : "was cancelled";
  context.log.log(level, "fencing of {} ({}) {}{}{}{}", request.target, request.action, end,
                  outcome.executed_by.empty() ? "" : " on " + outcome.executed_by,
                  outcome.device.empty() ? "" : " by device " + outcome.device,
                  outcome.reason.empty() ? "" : ": " + outcome.reason);
  finish(message.id, outcome, [&](const RequestId& id, const Request& other, bool merged) {
    return id == message.id || merged || (outcome.succeeded && covers(request, other));
  });
}

// Ends every request of this view that `over` says it of, and tells.
void Fencer::State::finish(const RequestId& ender, const Outcome& outcome, const Over& over) {
  std::set<RequestId> closed{ender};
  for (const auto& [id, entry] : orders.entries())
    if (over(id, entry.request, entry.merged == ender)) closed.insert(id);
  // Their origins end them now, as this node does its own.
  std::vector<RequestId> waiting;
  for (const auto& [id, notice] : orders.notices())
    if (over(id, notice.request, false)) waiting.push_back(id);
  const auto mine = origin.select([&](const RequestId& id, const Request& request) {
    return closed.contains(id) || over(id, request, false);
  });
  for (const RequestId& id : closed) {
    history.mark_ended(id);
    orders.close(id);
    executions.abandon(id, outcome.succeeded);
  }
  for (const RequestId& id : waiting) orders.close(id);
  const auto guard = alive.watch();
  if (effects.outcome) effects.outcome(outcome);
  for (const auto key : mine) {
    if (!guard) return;
    origin.close(key, outcome);
  }
}

void Fencer::State::on(NodeId, const Confirmed& message) {
  const std::string& target = message.outcome.request.target;
  if (roster.is_member(target)) {
    return context.log.warning(
        "{} reports that {} is off, but that node is a member right now: ignoring the report",
        message.outcome.request.origin, target);
  }
  if (history.has_ended(message.id)) return;
  context.log.about(target).notice("{} is off: {}", target, message.outcome.reason);
  history.record({message.id, message.outcome});
  returns.keep_off(target);
  finish(message.id, message.outcome, [&](const RequestId&, const Request& request, bool) {
    return request.target == target && cuts(request.action);
  });
}

void Fencer::State::on(NodeId, const HistoryPage& page) {
  for (const auto& entry : page.entries) {
    if (history.has_ended(entry.id)) continue;
    const Outcome outcome = history.record(entry).outcome;
    if (outcome.request.action == "off") returns.keep_off(outcome.request.target, outcome.completed);
  }
}

}  // namespace systole::stonith
