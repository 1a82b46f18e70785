// What ordered messages do to every member, and the side of the one that carries a request out.
#include "base/mutation.h"
#include "lrmd/invocation.h"
#include "stonith/fencer_state.h"

namespace systole::stonith {
namespace {

constexpr Milliseconds kSendAgain{50};
constexpr Seconds kTellingMost{10};  // Should the news never come.

}  // namespace

void Fencer::State::send(Message message) {
  outbox.push_back(encode(message));
  flush();
}

void Fencer::State::flush() {
  while (!outbox.empty()) {
    if (!effects.multicast(outbox.front())) {
      ports.timers->cancel(outbox_timer);
      outbox_timer = ports.timers->after(kSendAgain, [this] { flush(); });
      return;
    }
    outbox.pop_front();
  }
}

void Fencer::on_message(NodeId sender, ByteView message) {
  State& s = *state_;
  const auto decoded = decode(message);
  if (!decoded) return s.log.error("from {}: {}", s.name_of(sender), decoded.error().message);
  std::visit([&](const auto& m) { s.on(sender, m); }, *decoded);
}

void Fencer::State::on(NodeId, const Order& order) {
  if (cuts(order.request.action)) brake.saw(order.request.target, ports.clock->now());
  if (order.view != view.id || ended.count(order.id) != 0) return;
  // It crossed the news that it is done: a second shot would hit the target's next life.
  for (std::size_t i = order.successes; i < successes.size(); ++i) {
    if (covers(successes[i], order.request)) return;
  }
  Open entry{order.request, order.attempt, std::nullopt, order.executor};
  if (const auto known = open.find(order.id); known != open.end()) {
    if (known->second.merged || order.attempt <= known->second.attempt) return;
  } else {
    for (const auto& [id, other] : open) {
      if (!other.merged && covers(other.request, order.request)) entry.merged = id;
    }
  }
  open[order.id] = entry;
  if (entry.merged) {
    if (Pending* mine = find(order.id)) mine->merged = true;
    return;
  }
  if (order.executor == self.node) execute(order);
}

void Fencer::State::on(NodeId, const Details& message) {
  for (const Details::Entry& entry : message.entries) {
    if (ended.contains(entry.id)) continue;
    // What belongs to requests that will never end here must not pile up.
    if (details.size() > 2 * kMostHistory) details.erase(details.begin());
    Details::Entry& known = details[entry.id];
    for (const Attempt& attempt : entry.attempts)
      if (known.attempts.size() < kMostAttempts) known.attempts.push_back(attempt);
    known.called_off = entry.called_off;
    known.never_ordered = entry.never_ordered;
  }
}

Ended Fencer::State::with_details(Ended entry) {
  if (auto known = details.extract(entry.id)) {
    entry.outcome.attempts = std::move(known.mapped().attempts);
    entry.outcome.called_off = known.mapped().called_off && !entry.outcome.succeeded;
  }
  return entry;
}

void Fencer::State::on(NodeId sender, const Failed& failed) {
  for (auto& [key, p] : pending) {
    if (p.id != failed.id || p.merged || p.with_fallback || failed.attempt != p.attempt ||
        sender != p.executor.node)
      continue;
    p.failures.push_back(failed.reason);
    p.tried.insert(sender);
    p.executor = {};
    return issue(key);
  }
}

void Fencer::State::on(NodeId, const Ended& message) {
  std::erase_if(telling, [&](const Telling& t) { return t.id == message.id; });
  if (message.outcome.succeeded) successes.push_back(message.outcome.request);
  if (ended.count(message.id) != 0) return;
  const bool harmless = details.contains(message.id) && details.at(message.id).never_ordered;
  const Ended whole = with_details(message);
  const Outcome& outcome = whole.outcome;
  record(whole);
  // Who ordered it knows no device of a shot that failed: it may have been cut off all the same.
  const bool ordered = open.count(message.id) != 0 || !outcome.device.empty();
  if (cuts(outcome.request.action) && ordered) brake.saw(outcome.request.target, ports.clock->now());
  if (cuts(outcome.request.action) && !outcome.succeeded && !harmless && outcome.request.target == name) {
    expect_late_shot(outcome.request, name_of(message.id.origin.node));
    if (outcome.called_off) orphaned_until = exposed_until;
  }
  if (cuts(outcome.request.action) && outcome.succeeded) race_began.reset();
  log.log(outcome.succeeded ? systole::Level::kNotice : systole::Level::kError, "fencing of {} ({}) {}{}{}{}",
          outcome.request.target, outcome.request.action, outcome.succeeded ? "succeeded" : "failed",
          outcome.executed_by.empty() ? "" : " on " + outcome.executed_by,
          outcome.device.empty() ? "" : " by device " + outcome.device,
          outcome.reason.empty() ? "" : ": " + outcome.reason);
  finish(message.id, outcome, [&](const RequestId& id, const Request& request, bool merged) {
    return id == message.id || merged || (outcome.succeeded && covers(outcome.request, request));
  });
}

// Ends every request of this view that `over` says it of, and tells.
void Fencer::State::finish(const RequestId& ender, const Outcome& outcome, const Over& over) {
  std::set<RequestId> closed{ender};
  for (const auto& [id, entry] : open) {
    if (over(id, entry.request, entry.merged == ender)) closed.insert(id);
  }
  std::vector<Key> mine;
  for (const auto& [key, p] : pending) {
    if (closed.count(p.id) != 0 || over(p.id, p.request, false)) mine.push_back(key);
  }
  for (const auto& id : closed) {
    mark_ended(id);
    open.erase(id);
    abandon(id, outcome.succeeded);
  }
  const auto guard = alive;
  if (effects.outcome) effects.outcome(outcome);
  for (const auto key : mine) {
    if (!*guard) return;
    close(key, outcome);
  }
}

void Fencer::State::on(NodeId, const Confirmed& message) {
  const std::string& target = message.outcome.request.target;
  for (const auto& member : view.members) {
    if (name_of(member.node) != target) continue;
    log.warning("{} reports that {} is off, but that node is a member right now: ignoring the report",
                message.outcome.request.origin, target);
    return;
  }
  if (ended.count(message.id) != 0) return;
  log.notice("{} is off: {}", target, message.outcome.reason);
  record({message.id, message.outcome});
  finish(message.id, message.outcome, [&](const RequestId&, const Request& request, bool) {
    return request.target == target && cuts(request.action);
  });
}

void Fencer::State::on(NodeId, const HistoryPage& page) {
  for (const auto& entry : page.entries) {
    if (ended.count(entry.id) == 0) record(with_details(entry));
  }
}

void Fencer::State::record(const Ended& entry) {
  const auto place = std::find_if(history.begin(), history.end(), [&](const Ended& other) {
    return std::pair(other.outcome.completed, other.id) < std::pair(entry.outcome.completed, entry.id);
  });
  history.insert(place, entry);
  mark_ended(entry.id);
  if (history.size() > kMostHistory) history.pop_back();
}

void Fencer::State::mark_ended(const RequestId& id) {
  if (!ended.insert(id).second) return;
  ended_in_order.push_back(id);
  if (ended_in_order.size() <= 4 * kMostHistory) return;
  ended.erase(ended_in_order.front());
  ended_in_order.pop_front();
}

// Why the target must not be shot (any more); empty: nothing speaks against it. Who was missed and is back,
// in the same life or in a newer one, says itself what runs there: after a network that stood still, shots
// that hung in it must not hit the nodes that have found each other again. Who was asked as part of a
// majority and has lost it since (it slept, it was cut off) stops: the others may have taken the target back,
// and decide now. Without quorum a partition shoots its own members only.
std::string Fencer::State::objection(const Request& request, const Grounds& had) const {
  if (!cuts(request.action)) return {};
  if (lost_majority(request, had))
    return fmt::format("{} has lost the majority since it was asked to fence {}", name, request.target);
  if (had.quorate && !quorate)
    return fmt::format("{} has lost quorum since it was asked to fence {}", name, request.target);
  // As under no-quorum-policy=suicide. If there is another reason to fence the member, the DC asks again.
  if (!had.quorate && quorate && !had.absent && !grounds(request).absent)
    return fmt::format("{} has regained quorum since it was asked to fence {}", name, request.target);
  if (!had.absent && grounds(request).absent && !quorate)
    return fmt::format("{} has no quorum, and has lost contact with {} since it was asked to fence it", name,
                       request.target);
  return rejoined(request, had);
}

std::string Fencer::State::rejoined(const Request& request, const Grounds& had) const {
  if (!cuts(request.action)) return {};
  for (const auto& member : view.members) {
    const bool is_target = raw(request.life.node) != 0 ? member.node == request.life.node
                                                       : name_of(member.node) == request.target;
    if (mutation("older-life-confirmed")) continue;
    if (is_target && raw(request.life.node) != 0 && member.incarnation > request.life.incarnation) {
      return fmt::format("{} has restarted and is a member: it is not fenced for its previous incarnation",
                         request.target);
    }
    if (is_target && had.absent) return fmt::format("{} has rejoined and is a member again", request.target);
  }
  return {};
}

Grounds Fencer::State::grounds(const Request& request) const {
  const bool absent = std::none_of(view.members.begin(), view.members.end(),
                                   [&](const NodeLife& m) { return name_of(m.node) == request.target; });
  return {majority(), absent, quorate, false};
}

// Then the others decide about the target, and may be at it.
bool Fencer::State::outvoted(const Request& request, const Grounds& had) const {
  return !quorate || lost_majority(request, had);
}

// A target that dies of the shot may take the majority along, as each of two nodes does. Who still has quorum
// goes on then. Two nodes that a cut has parted both have it: there only one may, whom the other gives the
// time.
bool Fencer::State::lost_majority(const Request& request, const Grounds& had) const {
  if (!had.majority || majority()) return false;
  const bool target_left = !had.absent && grounds(request).absent;
  const bool without_others = 2 * (view.members.size() + 1) > nodes();
  return !(target_left && without_others && quorate && !slept && (had.own_wish || goes_first(request)));
}

bool Fencer::State::majority() const { return 2 * view.members.size() > nodes(); }

void Fencer::State::execute(const Order& order) {
  // Done, and the news is on its way: a second shot would hit the target's next life.
  const Time now = ports.clock->now();
  for (const Telling& t : telling)
    if (now - t.since < kTellingMost && covers(t.request, order.request)) return;
  for (auto& [key, execution] : executions) {
    if (!covers(execution.request, order.request)) continue;
    // The same origin asks under a new name in a new view.
    std::erase_if(execution.answers, [&](const auto& item) { return item.first.origin == order.id.origin; });
    execution.answers[order.id] = order.attempt;
    execution.latest = order.id;
    return;
  }
  evaluate_rules();
  const std::uint64_t key = next_execution++;
  Execution& execution = executions[key];
  execution.request = order.request;
  execution.grounds = grounds(order.request);
  // What this node had itself when it asked may be gone by now: it slept.
  if (const Pending* mine = find(order.id)) {
    execution.grounds.majority |= mine->grounds.majority;
    execution.grounds.quorate |= mine->grounds.quorate;
  }
  execution.grounds.own_wish = name_of(order.id.origin.node) == order.request.target;
  execution.answers[order.id] = order.attempt;
  execution.latest = order.id;
  Shot::World world{
      ports,
      log,
      &runner,
      name,
      [this, request = order.request, had = execution.grounds] { return objection(request, had); },
      [this, request = order.request, had = execution.grounds] { return outvoted(request, had); }};
  execution.shot =
      std::make_shared<Shot>(std::move(world), registry, lists, after_orphaned_order(order.request),
                             [this, guard = alive, key](const Shot::Result& result) {
                               if (*guard) executed(key, result);
                             });
  execution.shot->begin();
}

void Fencer::State::executed(std::uint64_t key, const Shot::Result& result) {
  const auto found = executions.find(key);
  if (found == executions.end()) return;
  const Execution execution = std::move(found->second);
  executions.erase(found);
  const std::string reason = lrmd::printable(result.reason, 1000);
  if (!result.attempts.empty()) {
    Details news;
    for (const auto& [id, attempt] : execution.answers) news.entries.push_back({id, result.attempts});
    send(std::move(news));
  }
  if (result.succeeded || mutation("failed-fencing-done")) {
    telling.push_back({execution.latest, execution.request, ports.clock->now()});
    // It ends every request that it covers.
    return send(
        Ended{execution.latest, {execution.request, true, result.device, name, "", ports.clock->wall()}});
  }
  for (const auto& [id, attempt] : execution.answers) send(Failed{id, attempt, reason});
}

// In a new view: the target is back, or this node has lost the majority. Who asked tells the others.
void Fencer::State::stop_what_must_not_go_on() {
  std::erase_if(executions, [&](const auto& item) {
    const Execution& execution = item.second;
    const std::string why = objection(execution.request, execution.grounds);
    if (why.empty()) return false;
    log.notice("Cancelled fencing of {}: {}", execution.request.target, why);
    execution.shot->stop();
    return true;
  });
}

// In the same view: who asked hears that it failed.
void Fencer::State::fail_what_must_not_go_on() {
  std::vector<std::pair<std::uint64_t, std::string>> over;
  for (const auto& [key, execution] : executions)
    if (std::string why = objection(execution.request, execution.grounds); !why.empty())
      over.emplace_back(key, std::move(why));
  for (const auto& [key, why] : over) {
    executions.at(key).shot->stop();
    executed(key, {false, "", why});
  }
}

// The request is over: nobody waits for this node's part in it any more. What it has cut in vain gets power
// again.
void Fencer::State::abandon(const RequestId& id, bool succeeded) {
  for (auto it = executions.begin(); it != executions.end();) {
    it->second.answers.erase(id);
    if (it->second.answers.empty()) {
      if (succeeded) {
        it->second.shot->abandon();
      } else {
        it->second.shot->stop();
      }
      it = executions.erase(it);
    } else {
      ++it;
    }
  }
}

}  // namespace systole::stonith
