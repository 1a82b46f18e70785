#include "stonith/requests/origin.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "base/mutation.h"
#include "lrmd/invocation.h"

namespace systole::stonith {
namespace {

constexpr std::size_t kMostPending = 256;
constexpr std::size_t kMostAhead = 3;
constexpr Seconds kMostBudget{1'000'000};  // That an Order can carry.
constexpr Seconds kNews{1};                // Until an executor's word that its time is over is here.

}  // namespace

Origin::~Origin() {
  alive_.end();
  for (const auto& [key, p] : pending_)
    for (const auto timer : {p.deadline_timer, p.last_timer, p.hold_timer})
      parts_.context.ports.timers->cancel(timer);
}

void Origin::ask(Request request, Done done) {
  const Context& context = parts_.context;
  request.life = parts_.roster.completed(request.target, request.life);
  for (auto& [key, p] : pending_) {
    if (!covers(p.request, request)) continue;
    context.log.notice("Merging fencing of {} ({}) requested by {} with the pending request", request.target,
                       request.action, request.origin);
    p.done.push_back(std::move(done));
    if (request.by_administrator) return hurry(key, "an administrator has asked for it");
    return adopt_priorities(key, request);
  }
  const auto refuse = [&](std::string why) {
    Outcome outcome{request, false, "", "", std::move(why), context.ports.clock->wall()};
    context.ports.timers->post([guard = alive_.watch(), done, outcome = std::move(outcome)] {
      if (guard && done) done(outcome);
    });
  };
  if (request.target.empty() || !(cuts(request.action) || request.action == "on")) {
    return refuse(
        fmt::format("invalid fencing request \"{}\" of \"{}\": name a node, and the action off, reboot or on",
                    request.action, request.target));
  }
  if (pending_.size() >= kMostPending) return refuse("too many fencing requests are open");
  // An administrator's "off" takes the place of a "reboot" that waits, and must not begin its delays anew.
  const bool overtakes =
      request.by_administrator && std::ranges::any_of(pending_, [&](const auto& other) {
        return other.second.start && !other.second.started && covers(request, other.second.request);
      });
  const RequestId id = next_id();
  Pending& p = pending_[id.number];
  if (overtakes) p.start = Start{.at = context.now(), .served_device_delays = true};
  p.id = id;
  p.request = std::move(request);
  p.grounds = parts_.roster.grounds(p.request);
  p.done.push_back(std::move(done));
  p.vain = parts_.history.tried_in_vain(p.request);
  p.began = context.now();
  allow(id.number, p.request.timeout);
  context.log.about(p.request.target)
      .notice("Fencing of {} ({}) requested by {}{}", p.request.target, p.request.action, p.request.origin,
              because(p.request.cause));
  issue(id.number);
}

void Origin::on_view(const std::set<RequestId>& spared) {
  const Roster& roster = parts_.roster;
  for (auto& [key, p] : pending_) {
    p.spared = spared.contains(p.id);
    const bool own = p.request.target == parts_.context.name && cuts(p.request.action);
    if (own && raw(p.executor.node) != 0 && roster.member(p.executor.node) == nullptr)
      parts_.race.expect(Race::Threat::kGoesOn, p.request, roster.name_of(p.executor.node));
  }
  for (const Key key : select([](const RequestId&, const Request&) { return true; }))
    if (pending_.contains(key) && !awaits_reading(key)) renew(key);
}

// The target was a member, and may have died of the order and taken the quorum along. The executor reads its
// power and answers under the request's old name.
bool Origin::awaits_reading(Key key) {
  Pending& p = pending_.at(key);
  const Roster& roster = parts_.roster;
  const NodeLife* executor = roster.member(p.executor.node);
  if (!p.ordered || p.grounds.absent || executor == nullptr || *executor != p.executor) return false;
  if (roster.left_alone(p.request, p.grounds) || !roster.rejoined(p.request, p.grounds).empty()) return false;
  const std::string why = roster.objection(p.request, p.grounds);
  if (why.empty()) return false;
  Timers& timers = *parts_.context.ports.timers;
  timers.cancel(p.hold_timer);
  p.hold_timer = timers.after(Shot::kLastReading + kNews, [this, key, why] { give_up(key, why); });
  return true;
}

void Origin::renew(Key key) {
  Pending& p = pending_.at(key);
  const Roster& roster = parts_.roster;
  if (p.started) parts_.context.ports.timers->cancel(p.hold_timer);
  // What was ended in another partition under the old name does not end it here.
  Details::Entry known = parts_.history.take_details(p.id);
  known.id = p.id = next_id();
  p.merged = p.let_go = false;
  const NodeLife* executor = roster.member(p.executor.node);
  if (raw(p.executor.node) != 0 && (executor == nullptr || *executor != p.executor)) {
    const std::string name = roster.name_of(p.executor.node);
    p.failures.push_back(fmt::format("{} left the membership during the attempt", name));
    known.attempts.push_back({0, "", name, p.request.action, "left the cluster"});
    p.executor = {};
  }
  // The other of two nodes has left. Unless a device has the order already, the race decides now.
  if (roster.left_alone(p.request, p.grounds)) {
    p.grounds.majority = false;
    if (!parts_.executions.carries_out(p.request) && !p.with_fallback) {
      p.executor = {};
      p.start.reset();
      p.started = false;
      p.lacks_priorities = parts_.devices.registry().priority_delay > Milliseconds::zero();
    }
  }
  if (!known.attempts.empty()) parts_.context.send(Details{{std::move(known)}});
  if (p.with_fallback) announce(p, p.wait, p.wait_until);
  issue(key);
}

void Origin::issue(Key key) {
  Pending& p = pending_.at(key);
  const Roster& roster = parts_.roster;
  if (roster.view().members.empty()) return;  // The first view will come here again.
  if (const std::string why = roster.objection(p.request, p.grounds); !why.empty()) return give_up(key, why);
  if (p.with_fallback) return;
  const bool fresh = raw(p.executor.node) == 0;
  if (cuts(p.request.action) && (fresh || !p.let_go) && held(key)) return;
  if (fresh) {
    if (p.request.first_level == kWatchdogDevice) return devices_failed(key, "only the watchdog is tested");
    const auto chosen = choose(p);
    if (!chosen && !p.failures.empty())
      return devices_failed(key, fmt::format("{}", fmt::join(p.failures, "; ")));
    if (!chosen) {
      cib::fencing::Obstacles obstacles;
      for (const NodeLife& member : roster.view().members)
        cib::fencing::can_fence(parts_.devices.registry(), parts_.devices.lists(), p.request.target,
                                roster.name_of(member.node), {}, obstacles);
      return devices_failed(
          key, fmt::format("no device and node can fence {}: {}; {}", p.request.target,
                           cib::fencing::cause_text(obstacles), cib::fencing::remedy_text(obstacles)));
    }
    p.executor = *chosen;
    p.ordered = false;
    ++p.attempt;
  }
  Order order{p.id, roster.view().id, p.attempt,  p.executor.node,
              {},   p.request,        p.failures, parts_.orders.successes()};
  if (p.start && p.start->served_delay)
    order.request.delay = std::min(order.request.delay, Milliseconds::zero());
  // An older version shares the budget out among the levels.
  const Plan plan = parts_.devices.plan(task_of(p.request, roster.name_of(p.executor.node)));
  order.budget = std::min<Milliseconds>(attempt_time(plan), kMostBudget);
  // Requests for other nodes may be ahead of it in the device's queue.
  const auto ahead = static_cast<int>(std::min(others_under_way(p), kMostAhead));
  if (fresh) allow(key, order.budget * (1 + ahead) + std::max(order.request.delay, Milliseconds::zero()));
  parts_.context.send(std::move(order));
}

Executions::Terms Origin::on_order(const RequestId& id, bool merged) {
  for (auto& [key, p] : pending_) {
    if (p.id != id) continue;
    p.ordered = true;
    p.merged |= merged;
    const Start start = p.start.value_or(Start{});
    return {p.grounds, start.served_device_delays, p.request.by_administrator, start.patience, start.turns};
  }
  return {};
}

void Origin::on_failed(NodeId sender, const Failed& failed) {
  for (auto& [key, p] : pending_) {
    if (p.id != failed.id || p.merged || p.with_fallback || failed.attempt != p.attempt ||
        sender != p.executor.node)
      continue;
    p.failures.push_back(failed.reason);
    p.tried.insert(sender);
    p.executor = {};
    parts_.context.ports.timers->cancel(p.hold_timer);
    return issue(key);
  }
}

std::size_t Origin::others_under_way(const Pending& p) const {
  std::set<std::string> targets;
  for (const auto& [id, entry] : parts_.orders.entries()) targets.insert(entry.request.target);
  for (const auto& [key, other] : pending_) targets.insert(other.request.target);
  targets.erase(p.request.target);
  return targets.size();
}

// The lowest member that can and has not failed, or the next one if that was in vain before; the target
// itself only when nobody else is left. To be allowed on again (unfencing) is the target's own business
// first.
std::optional<NodeLife> Origin::choose(const Pending& p) const {
  std::optional<NodeLife> target;
  std::vector<NodeLife> others;
  for (const NodeLife& candidate : parts_.roster.view().members) {
    const std::string name = parts_.roster.name_of(candidate.node);
    if (p.tried.contains(candidate.node) || !able(name, p.request)) continue;
    if (name == p.request.target) {
      target = candidate;
    } else {
      others.push_back(candidate);
    }
  }
  if ((p.request.action == "on" && target) || others.empty()) return target;
  return others[(std::max<std::size_t>(p.vain, 1) - 1) % others.size()];
}

bool Origin::able(const std::string& node, const Request& request) const {
  // For a target that is no member another node tries, and tells why it cannot.
  const bool elsewhere_only = node != request.target && parts_.roster.is_member(request.target);
  return std::ranges::any_of(parts_.devices.plan(task_of(request, node)), [&](const PlannedLevel& level) {
    return !elsewhere_only || std::ranges::none_of(level.steps, &Step::on_target);
  });
}

bool Origin::has_fallback(const std::string& target) const {
  return fallback_ != nullptr &&
         fallback_->time_needed({target, parts_.roster.completed(target, {}), "reboot"}).has_value();
}

// The request fails unless its next stage ends within `time` from now.
void Origin::allow(Key key, Milliseconds time) {
  Pending& p = pending_.at(key);
  Timers& timers = *parts_.context.ports.timers;
  for (const auto timer : {p.deadline_timer, p.last_timer}) timers.cancel(timer);
  p.deadline_timer =
      timers.after(time + std::min<Duration>(kNews, time / 10), [this, key] { out_of_time(key); });
  // If even that cannot be told to the others, the asker learns of it all the same.
  p.last_timer = timers.after(time + time / 5, [this, key] {
    const auto late = pending_.find(key);
    if (late == pending_.end()) return;
    // For when they hear again: a request that stays open would take in every later one.
    give_up(key, "timed out");
    close(key, {late->second.request, false, "", "", "timed out, and the other nodes could not be notified",
                parts_.context.ports.clock->wall()});
  });
}

void Origin::out_of_time(Key key) {
  const Pending& p = pending_.at(key);
  const std::string why = fmt::format("timed out after {} s", to_ms(parts_.context.now() - p.began) / 1000);
  // What the rate limit has held back is not handed to the fallback either.
  if (p.attempt == 0) return give_up(key, why);
  devices_failed(key, why);
}

void Origin::devices_failed(Key key, const std::string& why) {
  Pending& p = pending_.at(key);
  if (fallback_ == nullptr || !cuts(p.request.action) || p.with_fallback) return give_up(key, why);
  const auto time = fallback_->time_needed(p.request);
  if (!time)
    return give_up(key, time.error().code == Errc::kUnsupported ? why : why + "; " + time.error().message);
  p.with_fallback = true;
  p.executor = {};
  allow(key, *time + kNews);
  announce(p, Wait::kWatchdog, parts_.context.now() + *time);
  fallback_->fence(p.request, [this, guard = alive_.watch(), key, why](const Result<void>& result) {
    if (!guard || !pending_.contains(key)) return;
    const Pending& waiting = pending_.at(key);
    const Context& context = parts_.context;
    if (!result && result.error().code == Errc::kConflict) {
      const Attempt failure{0, std::string(kWatchdogDevice), waiting.request.target, std::string(kExpiryStep),
                            result.error().message};
      context.send(Details{{{waiting.id, {failure}}}});
    }
    if (!result) return give_up(key, why + "; " + result.error().message);
    if (const std::string objected = parts_.roster.objection(waiting.request, waiting.grounds);
        !objected.empty())
      return give_up(key, objected);
    context.send(Ended{waiting.id,
                       {waiting.request, true, std::string(kWatchdogDevice), context.name, "",
                        context.ports.clock->wall()}});
  });
}

void Origin::give_up(Key key, const std::string& why) {
  const auto found = pending_.find(key);
  if (found == pending_.end() || mutation("failure-untold")) return;
  const Pending& p = found->second;
  const Context& context = parts_.context;
  std::string reason = why;
  if (!p.failures.empty() && why.find(p.failures.back()) == std::string::npos)
    reason = fmt::format("{}: {}", why, fmt::join(p.failures, "; "));
  const bool called_off = !parts_.roster.rejoined(p.request, p.grounds).empty();
  if (called_off || p.attempt == 0)
    context.send(Details{{{p.id, {}, called_off, p.attempt == 0 || p.spared}}});
  Outcome outcome{p.request, false, "", "", lrmd::printable(reason, 1000), context.ports.clock->wall()};
  outcome.withdrawn = !parts_.roster.objection(p.request, p.grounds).empty();
  context.send(Ended{p.id, std::move(outcome)});
}

std::vector<Origin::Key> Origin::select(
    const std::function<bool(const RequestId&, const Request&)>& wanted) const {
  std::vector<Key> keys;
  for (const auto& [key, p] : pending_)
    if (wanted(p.id, p.request)) keys.push_back(key);
  return keys;
}

void Origin::close(Key key, const Outcome& outcome) {
  auto found = pending_.extract(key);
  if (!found) return;
  Pending& p = found.mapped();
  p.watch.reset();
  for (const auto timer : {p.deadline_timer, p.last_timer, p.hold_timer})
    parts_.context.ports.timers->cancel(timer);
  for (const Done& done : p.done)
    if (done) done(outcome);
}

std::map<RequestId, OpenRequest> Origin::open_requests() const {
  const Context& context = parts_.context;
  const Time now = context.now();
  std::map<RequestId, OpenRequest> open;
  for (const auto& [key, p] : pending_) {
    OpenRequest& entry = open[p.id];
    entry.request = p.request;
    if (raw(p.executor.node) != 0) entry.executor = parts_.roster.name_of(p.executor.node);
    entry.since = context.ports.clock->wall() - (now - p.began);
    if (p.wait_until <= now) continue;
    entry.wait = p.wait;
    entry.time_left = std::chrono::ceil<Milliseconds>(p.wait_until - now);
  }
  return open;
}

Result<void> Origin::check_invariants() const {
  for (const auto& item : pending_) {
    const Pending& p = item.second;
    const auto broken = [&](std::string_view how) {
      return fail(Errc::kCorrupt, "the request to fence {} {}", p.request.target, how);
    };
    const bool named = raw(p.executor.node) != 0;
    if (p.done.empty() || p.deadline_timer == 0) return broken("has no deadline, or nobody to answer");
    if (parts_.history.has_ended(p.id)) return broken("is pending although it has ended");
    if (named && (p.attempt == 0 || p.with_fallback)) return broken("has an executor outside an attempt");
    if (named && cuts(p.request.action) && !p.started)
      return broken("was given to an executor before its time");
    if (p.watch && p.started) return broken("still reads the power state after its wait");
  }
  return {};
}

}  // namespace systole::stonith
