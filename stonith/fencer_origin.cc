// The side of the member that was asked: whom it names, when it waits, when it gives up.
#include <fmt/ranges.h>

#include "base/mutation.h"
#include "lrmd/invocation.h"
#include "stonith/fencer_state.h"

namespace systole::stonith {
namespace {

constexpr std::size_t kMostPending = 256;
constexpr std::size_t kMostAhead = 3;
constexpr Seconds kMostBudget{1'000'000};  // That an Order can carry.
constexpr Seconds kNews{1};                // Until an executor's word that its time is over is here.

}  // namespace

void Fencer::fence(Request request, std::function<void(const Outcome&)> done) {
  State& s = *state_;
  s.evaluate_rules();
  request.life = s.completed(request.target, request.life);
  for (auto& [key, p] : s.pending) {
    if (!covers(p.request, request)) continue;
    s.log.notice("Merging fencing of {} ({}) requested by {} with the pending request", request.target,
                 request.action, request.origin);
    p.done.push_back(std::move(done));
    return;
  }
  const auto refuse = [&](std::string why) {
    Outcome outcome{request, false, "", "", std::move(why), s.ports.clock->wall()};
    s.ports.timers->post([guard = s.alive, done, outcome = std::move(outcome)] {
      if (*guard && done) done(outcome);
    });
  };
  if (request.target.empty() || !(cuts(request.action) || request.action == "on")) {
    return refuse(
        fmt::format("invalid fencing request \"{}\" of \"{}\": name a node, and the action off, reboot or on",
                    request.action, request.target));
  }
  if (s.pending.size() >= kMostPending) return refuse("too many fencing requests are open");
  const State::Key key = s.next_number++;
  Pending& p = s.pending[key];
  p.id = {s.self, key};
  p.request = std::move(request);
  p.grounds = s.grounds(p.request);
  p.done.push_back(std::move(done));
  p.vain = s.tried_in_vain(p.request);
  p.began = s.ports.clock->now();
  s.allow(key, p.request.timeout);
  s.log.notice("Fencing of {} ({}) requested by {}", p.request.target, p.request.action, p.request.origin);
  s.issue(key);
}

// The request fails unless its next stage ends within `time` from now.
void Fencer::State::allow(Key key, Milliseconds time) {
  Pending& p = pending.at(key);
  for (const auto timer : {p.deadline_timer, p.last_timer}) ports.timers->cancel(timer);
  p.deadline_timer =
      ports.timers->after(time + std::min<Duration>(kNews, time / 10), [this, key] { out_of_time(key); });
  // If even that cannot be told to the others, the asker learns of it all the same.
  p.last_timer = ports.timers->after(time + time / 5, [this, key] {
    const auto late = pending.find(key);
    if (late == pending.end()) return;
    // For when they hear again: a request that stays open would take in every later one.
    give_up(key, "timed out");
    close(key, {late->second.request, false, "", "", "timed out, and the other nodes could not be notified",
                ports.clock->wall()});
  });
}

void Fencer::State::out_of_time(Key key) {
  const Pending& p = pending.at(key);
  const std::string why = fmt::format("timed out after {} s", to_ms(ports.clock->now() - p.began) / 1000);
  // What the rate limit has held back is not handed to the fallback either.
  if (p.attempt == 0) return give_up(key, why);
  devices_failed(key, why);
}

void Fencer::State::devices_failed(Key key, const std::string& why) {
  Pending& p = pending.at(key);
  if (fallback == nullptr || !cuts(p.request.action) || p.with_fallback) return give_up(key, why);
  const auto time = fallback->time_needed(p.request);
  if (!time)
    return give_up(key, time.error().code == Errc::kUnsupported ? why : why + "; " + time.error().message);
  p.with_fallback = true;
  p.executor = {};
  allow(key, *time + kNews);
  fallback->fence(p.request, [this, guard = alive, key, why](const Result<void>& result) {
    if (!*guard || !pending.contains(key)) return;
    if (!result) return give_up(key, why + "; " + result.error().message);
    const Pending& waiting = pending.at(key);
    if (const std::string objected = objection(waiting.request, waiting.grounds); !objected.empty())
      return give_up(key, objected);
    send(Ended{waiting.id,
               {waiting.request, true, std::string(kWatchdogDevice), name, "", ports.clock->wall()}});
  });
}

// So many requests since the last that succeeded. Every member knows them, so a new DC goes on where the old
// one was.
std::size_t Fencer::State::tried_in_vain(const Request& request) const {
  std::size_t count = 0;
  for (const Ended& entry : history) {
    const Request& before = entry.outcome.request;
    if (before.target != request.target || before.life != request.life || before.action != request.action)
      continue;
    if (entry.outcome.succeeded) break;
    ++count;
  }
  return count;
}

// A life that the asker does not know is the one that the target has now, or was last seen in. Settled once,
// here: a life that begins later is not meant.
NodeLife Fencer::State::completed(const std::string& target, NodeLife life) const {
  if (raw(life.node) == 0) life.node = id_of(target);
  const auto seen = last_lives.find(target);
  if (raw(life.incarnation) == 0 && seen != last_lives.end() && seen->second.node == life.node)
    return seen->second;
  return life;
}

Pending* Fencer::State::find(const RequestId& id) {
  for (auto& [key, p] : pending) {
    if (p.id == id) return &p;
  }
  return nullptr;
}

void Fencer::State::issue(Key key) {
  Pending& p = pending.at(key);
  if (view.members.empty()) return;  // The first view will come here again.
  if (const std::string why = objection(p.request, p.grounds); !why.empty()) return give_up(key, why);
  if (p.with_fallback) return;
  if (cuts(p.request.action) && (raw(p.executor.node) == 0 || !p.let_go) && held(key, p)) return;
  const bool fresh = raw(p.executor.node) == 0;
  if (fresh) {
    const auto chosen = choose(p);
    if (!chosen) {
      const std::string none =
          p.failures.empty()
              ? fmt::format(
                    "no device and node can fence {}: configure a stonith resource for it, and check "
                    "pcmk_host_list, pcmk_host_map and the fencing topology",
                    p.request.target)
              : fmt::format("{}", fmt::join(p.failures, "; "));
      return devices_failed(key, none);
    }
    p.executor = *chosen;
    ++p.attempt;
  }
  Order order{p.id, view.id,   p.attempt,  p.executor.node,
              {},   p.request, p.failures, static_cast<std::uint32_t>(successes.size())};
  if (p.delay_served) order.request.delay = std::min(order.request.delay, Milliseconds::zero());
  // An older version shares the budget out among the levels.
  order.budget =
      std::min<Milliseconds>(attempt_time(plan(task(p.request, name_of(p.executor.node)))), kMostBudget);
  // Requests for other nodes may be ahead of it in the device's queue.
  const auto ahead = static_cast<int>(std::min(others_under_way(p), kMostAhead));
  if (fresh) allow(key, order.budget * (1 + ahead) + std::max(order.request.delay, Milliseconds::zero()));
  send(std::move(order));
}

std::size_t Fencer::State::others_under_way(const Pending& p) const {
  std::set<std::string> targets;
  for (const auto& [id, entry] : open) targets.insert(entry.request.target);
  for (const auto& [key, other] : pending) targets.insert(other.request.target);
  targets.erase(p.request.target);
  return targets.size();
}

// Waits, if it must, and comes back to issue().
bool Fencer::State::held(Key key, Pending& p) {
  const Time now = ports.clock->now();
  // After a pause, or a hold by the rate limit, the rest of the turn is too short for an attempt.
  const bool missed_turn = p.not_before && p.attempt == 0 && now - *p.not_before > kTurnMargin / 2;
  if (!p.not_before || missed_turn) wait_for_turn(key, p);
  if (faces(p.request.target) && !race_began) race_began = now;
  Duration wait = *p.not_before - now;
  if (wait <= Duration::zero() && !p.let_go) {
    std::set<std::string> under_way;
    for (const auto& [id, entry] : open)
      if (cuts(entry.request.action)) under_way.insert(entry.request.target);
    wait = brake.hold(p.request.target, std::move(under_way), view.members.size(), nodes(), now);
    if (wait > Duration::zero() && !std::exchange(p.brake_logged, true)) {
      log.critical(
          "Fencing of {} is held back by the rate limit: more than {} of {} nodes were lost at once; check "
          "the network",
          p.request.target, view.members.size(), nodes());
    }
  }
  if (wait <= Duration::zero()) {
    p.let_go = true;
    return false;
  }
  ports.timers->cancel(p.hold_timer);
  p.hold_timer = ports.timers->after(wait, [this, key] {
    if (pending.count(key) != 0) issue(key);
  });
  return true;
}

// The lowest member that can and has not failed, or the next one if that was in vain before; the target
// itself only when nobody else is left. To be allowed on again (unfencing) is the target's own business
// first.
std::optional<NodeLife> Fencer::State::choose(const Pending& p) const {
  std::optional<NodeLife> target;
  std::vector<NodeLife> others;
  for (const auto& candidate : view.members) {
    if (p.tried.count(candidate.node) != 0 || !able(name_of(candidate.node), p.request)) continue;
    if (name_of(candidate.node) == p.request.target) {
      target = candidate;
    } else {
      others.push_back(candidate);
    }
  }
  if ((p.request.action == "on" && target) || others.empty()) return target;
  return others[(std::max<std::size_t>(p.vain, 1) - 1) % others.size()];
}

bool Fencer::State::able(const std::string& node, const Request& request) const {
  // For a target that is no member another node tries, and tells why it cannot.
  const bool elsewhere_only = node != request.target && !grounds(request).absent;
  return std::ranges::any_of(plan(task(request, node)), [&](const PlannedLevel& level) {
    return !elsewhere_only || std::ranges::none_of(level.steps, &Step::on_target);
  });
}

void Fencer::State::give_up(Key key, const std::string& why) {
  const auto found = pending.find(key);
  if (found == pending.end() || mutation("failure-untold")) return;
  const Pending& p = found->second;
  std::string reason = why;
  if (!p.failures.empty() && why.find(p.failures.back()) == std::string::npos) {
    reason = fmt::format("{}: {}", why, fmt::join(p.failures, "; "));
  }
  const bool called_off = !rejoined(p.request, p.grounds).empty();
  if (called_off || p.attempt == 0) send(Details{{{p.id, {}, called_off, p.attempt == 0}}});
  send(Ended{p.id, {p.request, false, "", "", lrmd::printable(reason, 1000), ports.clock->wall()}});
}

// Tells those who asked. The request is over for this node.
void Fencer::State::close(Key key, const Outcome& outcome) {
  const auto found = pending.find(key);
  if (found == pending.end()) return;
  const Pending p = std::move(found->second);
  pending.erase(found);
  for (const auto timer : {p.deadline_timer, p.last_timer, p.hold_timer}) ports.timers->cancel(timer);
  for (const auto& done : p.done) {
    if (done) done(outcome);
  }
}

void Fencer::confirm(const std::string& target, const std::string& who) {
  State& s = *state_;
  Request request;
  request.target = target;
  request.action = "off";
  request.origin = who;
  request.life = s.completed(target, {});
  s.send(Confirmed{{s.self, s.next_number++},
                   {request, true, "", s.name, "manual confirmation by " + who, s.ports.clock->wall()}});
}

}  // namespace systole::stonith
