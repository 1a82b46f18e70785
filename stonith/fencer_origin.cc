// The side of the member that was asked: whom it names, when it waits, when it gives up.
#include <fmt/ranges.h>

#include "base/mutation.h"
#include "lrmd/invocation.h"
#include "stonith/fencer_state.h"

namespace systole::stonith {
namespace {

constexpr std::size_t kMostPending = 256;
constexpr Seconds kNews{1};  // Until an executor's word that its time is over is here.

}  // namespace

void Fencer::fence(Request request, std::function<void(const Outcome&)> done) {
  State& s = *state_;
  request.life = s.completed(request.target, request.life);
  for (auto& [key, p] : s.pending) {
    if (!covers(p.request, request)) continue;
    s.log.notice("fencing of {} ({}) asked by {} joins the request that is under way", request.target,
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
    return refuse(fmt::format("\"{}\" of \"{}\" is nothing that a fencer does: off, reboot or on, of a node",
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
  p.deadline = s.ports.clock->now();
  std::size_t whole = 1;
  if (p.vain > 0)
    whole = std::max(whole, plan_levels(s.registry, s.lists, p.request.target, p.request.action).size());
  s.allow(key, p.request.timeout * static_cast<int>(whole));
  s.log.notice("fencing of {} ({}) is asked for by {}", p.request.target, p.request.action, p.request.origin);
  s.issue(key);
}

// More time for a request.
void Fencer::State::allow(Key key, Milliseconds more) {
  Pending& p = pending.at(key);
  p.allowed += more;
  p.deadline += more;
  const Duration left = p.deadline - ports.clock->now();
  for (const auto timer : {p.deadline_timer, p.last_timer}) ports.timers->cancel(timer);
  p.deadline_timer = ports.timers->after(left + std::min<Duration>(kNews, p.allowed / 10),
                                         [this, key] { out_of_time(key); });
  // If even that cannot be told to the others, the asker learns of it all the same.
  p.last_timer = ports.timers->after(left + p.allowed / 5, [this, key] {
    const auto late = pending.find(key);
    if (late == pending.end()) return;
    // For when they hear again: a request that stays open would take in every later one.
    give_up(key, "no success in time");
    close(key, {late->second.request, false, "", "", "no success in time, and no way to tell the other nodes",
                ports.clock->wall()});
  });
}

void Fencer::State::out_of_time(Key key) {
  give_up(key, fmt::format("no success within {} s", pending.at(key).allowed.count() / 1000));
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
      return give_up(key, none);
    }
    if (ports.clock->now() >= p.deadline) return out_of_time(key);
    p.executor = *chosen;
    ++p.attempt;
  }
  Order order{p.id, view.id,   p.attempt,  p.executor.node,
              {},   p.request, p.failures, static_cast<std::uint32_t>(successes.size())};
  const Duration left = std::max<Duration>(p.deadline - ports.clock->now(), Milliseconds(1));
  // Something is kept for another member, where there is one. If that was in vain, a device may need more
  // than a share: then all is one member's, and the next time another's.
  Pending others = p;
  others.tried.insert(p.executor.node);
  others.done.clear();
  const bool shared = p.vain == 0 && choose(others).has_value();
  order.budget = std::chrono::duration_cast<Milliseconds>(shared ? left / 2 : left);
  if (fresh) allow(key, time_on_top(registry, lists, p.request));
  send(std::move(order));
}

// As Shot waits for the devices that are tried first, but for what is drawn.
Milliseconds Fencer::State::configured_delay(const std::string& target, const std::string& action) const {
  Milliseconds sum{};
  const auto levels = plan_levels(registry, lists, target, action);
  if (levels.empty()) return sum;
  for (const std::string& id : levels.front()) {
    const auto device = registry.devices.find(id);
    if (device != registry.devices.end()) sum += device->second.delay_for(target);
  }
  return sum;
}

// Waits, if it must, and comes back to issue().
bool Fencer::State::held(Key key, Pending& p) {
  const Time now = ports.clock->now();
  if (!p.not_before) {
    // An administrator has decided who goes first only if the two do not wait alike.
    const bool decided =
        p.request.delay != Milliseconds::zero() ||
        configured_delay(p.request.target, p.request.action) != configured_delay(name, p.request.action);
    Duration wait =
        tie_break(nodes(), self.node, view.members.size(), id_of(p.request.target), decided, slept);
    if (nodes() == 2 && view.members.size() == 1 && p.request.target != name) {
      if (late_shot > now) wait += late_shot - now;
      // The other may still be at what this node has asked it for.
      wait = std::max<Duration>(wait, own_end - now);
    }
    p.not_before = now + wait;
    if (wait > Duration::zero()) {
      log.notice("fencing of {} waits {} ms: of two nodes, one goes first", p.request.target, to_ms(wait));
    }
  }
  Duration wait = *p.not_before - now;
  if (wait <= Duration::zero() && !p.let_go) {
    std::set<std::string> under_way;
    for (const auto& [id, entry] : open)
      if (cuts(entry.request.action)) under_way.insert(entry.request.target);
    wait = brake.hold(p.request.target, std::move(under_way), view.members.size(), nodes(), now);
    if (wait > Duration::zero() && !std::exchange(p.brake_logged, true)) {
      log.critical(
          "fencing of {} is held back: more nodes vanished at once than {} of {} nodes can be believed "
          "about; check "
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
  for (const auto& level : plan_levels(registry, lists, request.target, request.action)) {
    const bool all = std::all_of(level.begin(), level.end(), [&](const std::string& id) {
      const auto device = registry.devices.find(id);
      return device != registry.devices.end() && device->second.banned_nodes.count(node) == 0;
    });
    if (all) return true;
  }
  return false;
}

void Fencer::State::give_up(Key key, const std::string& why) {
  const auto found = pending.find(key);
  if (found == pending.end() || mutation("failure-untold")) return;
  const Pending& p = found->second;
  std::string reason = why;
  if (!p.failures.empty() && why.find(p.failures.back()) == std::string::npos) {
    reason = fmt::format("{}: {}", why, fmt::join(p.failures, "; "));
  }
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
