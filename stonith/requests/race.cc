// The fencer of one of two nodes: when it may fence the other (requests/turns.h).
#include "base/mutation.h"
#include "stonith/fencer_state.h"

namespace systole::stonith {
namespace {

constexpr Seconds kPowerPoll{2};  // Between readings of the target's power state while a request waits.

}  // namespace

bool Fencer::State::faces(const std::string& target) const {
  const NodeId id = id_of(target);
  return nodes() == 2 && view.members.size() == 1 && raw(id) != 0 && id != self.node;
}

// From the cluster properties and not from a request: the other node must arrive at the same schedule.
Turns Fencer::State::turns_against(const std::string& peer) const {
  return two_node_turns(plan({peer, registry.action, name, registry.timeout}),
                        plan({name, registry.action, peer, registry.timeout}), self.node < id_of(peer));
}

// `executor` may have given a device the order to fence this node, and nobody can take that back.
void Fencer::State::expect_late_shot(const Request& request, const std::string& executor) {
  const Milliseconds most = time_to_act(plan(task(request, executor))) + kTurnMargin;
  exposed_until = std::max(exposed_until, ports.clock->now() + most);
}

// The other of two nodes is a member, and its order to fence this one was cancelled or lost in a restart. The
// device may still act. If this node fenced the other now, both could end up off.
Request Fencer::State::after_orphaned_order(Request request) const {
  const auto wait = std::chrono::ceil<Milliseconds>(orphaned_until - ports.clock->now());
  const bool waits = nodes() == 2 && cuts(request.action) && request.target != name &&
                     !faces(request.target) && request.delay >= Milliseconds::zero() && wait > request.delay;
  if (!waits) return request;
  log.notice("Delaying fencing of {} by {} ms: its earlier order to fence this node may still take effect",
             request.target, wait.count());
  request.delay = wait;
  return request;
}

// How long a version that does not take turns waits before its attempt; nothing if `peer` takes turns.
std::optional<Milliseconds> Fencer::State::wait_of_old_peer(const Request& request) const {
  const auto seen = last_lives.find(request.target);
  if (seen == last_lives.end()) return std::nullopt;
  const auto announced = turn_takers.find(seen->second.node);
  if (announced != turn_takers.end() && announced->second == seen->second.incarnation) return std::nullopt;
  const Milliseconds by_id = tie_break(2, seen->second.node, 1, self.node, false, false);
  return request.delay > Milliseconds::zero() ? by_id : std::max(by_id, registry.priority_delay);
}

Time Fencer::State::start_of_turn(Pending& p) {
  const Time now = ports.clock->now();
  const Request& request = p.request;
  // With a quorum device or a tie breaker only one of the two may fence.
  if ((sole_quorum && !registry.ignores_quorum) || mutation("fixed-tie-break")) {
    const Milliseconds wait = tie_break(2, self.node, 1, id_of(request.target), false, slept);
    return std::max(now, std::min(exposed_until, now + kLateShot)) + wait;
  }
  if (mutation("no-tie-break")) return now;
  const Turns turns = turns_against(request.target);
  const Time origin = race_began.value_or(now);
  Duration earliest = std::max(now, exposed_until) - origin;
  // The request's delay passes here, because the other node cannot know it and leaves no room for it.
  if (!std::exchange(p.delay_served, true))
    earliest = std::max<Duration>(earliest, now - origin + request.delay);
  // After a pause the other node's schedule is ahead of this one's.
  if (slept) earliest = std::max<Duration>(earliest, turns.end_of_others_first());
  if (const auto wait = wait_of_old_peer(request); wait && turns.other > Milliseconds::zero())
    earliest = std::max<Duration>(earliest, *wait + turns.other);
  race_began = origin;
  return origin + next_turn(turns, earliest);
}

void Fencer::State::wait_for_turn(Key key, Pending& p) {
  const Time now = ports.clock->now();
  p.not_before = faces(p.request.target) ? start_of_turn(p) : now;
  if (*p.not_before <= now) return;
  const auto wait = std::chrono::ceil<Milliseconds>(*p.not_before - now);
  log.notice(
      "Delaying fencing of {0} by {1} ms to avoid a fence race: {0} may be fencing this node. The wait ends "
      "early if {0} reads as off. To shorten it, lower pcmk_off_timeout and pcmk_reboot_timeout on the "
      "devices, or stonith-timeout",
      p.request.target, wait.count());
  allow(key, wait + p.request.timeout);
  poll_power(key);
}

// A node that is off already cannot be harmed by fencing, so there is no race to wait for.
void Fencer::State::poll_power(Key key) {
  const Request& request = pending.at(key).request;
  const Plan levels = plan(task(request, name));
  for (const PlannedLevel& level : levels) {
    const auto conclusive = [&](const Step& step) {
      const Device& device = registry.devices.at(step.device);
      const AgentFacts& facts = runner.known_facts(device);
      // A node that a later level shows as cut off from its storage still runs, and the first would hit it.
      const bool power = facts.offers("reboot") && !device.unfences && !facts.unfences;
      return facts.offers("status") && (power || &level == &levels.front());
    };
    if (std::ranges::all_of(level.steps, conclusive)) poll_level(key, level.steps, 0);
  }
}

void Fencer::State::poll_level(Key key, const std::vector<Step>& steps, std::size_t next) {
  const auto found = pending.find(key);
  if (found == pending.end() || *found->second.not_before <= ports.clock->now()) return;
  Pending& p = found->second;
  if (next == steps.size()) {
    log.notice("Node {} reads as off; fencing it without further delay", p.request.target);
    p.not_before = ports.clock->now();
    ports.timers->cancel(p.hold_timer);
    return issue(key);
  }
  query(steps[next].device, "status", p.request.target, steps[next].status_timeout,
        [this, key, steps, next](const DeviceReply& reply) {
          if (reply.power == DeviceReply::Power::kOff) return poll_level(key, steps, next + 1);
          ports.timers->after(kPowerPoll, [this, guard = alive, key, steps] {
            if (*guard) poll_level(key, steps, 0);
          });
        });
}

// Whether an attempt that began while both were members may go on after they have lost each other.
bool Fencer::State::goes_first(const Request& request) const {
  return nodes() != 2 || turns_against(request.target).first_start == Milliseconds::zero();
}

void Fencer::State::on(NodeId sender, const TakesTurns& message) {
  turn_takers[sender] = message.incarnation;
}

}  // namespace systole::stonith
