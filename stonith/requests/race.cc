#include "stonith/requests/race.h"

#include <algorithm>
#include <array>
#include <map>

#include "base/mutation.h"
#include "stonith/guard.h"

namespace systole::stonith {
namespace {

constexpr Milliseconds kAwakeTick{500};
// From the view to the request. The rest of the margin is for the nodes noticing the loss at different times.
constexpr Milliseconds kPromptRequest = Milliseconds(kHeadStartMargin) / 2;

// These agents wait until the node must have reset itself or has sent word, long after it has stopped.
constexpr std::array<std::string_view, 5> kWaitingAgents{"external/sbd", "fence_kdump", "fence_sanlock",
                                                         "fence_sbd", kSbdAgent};

}  // namespace

Race::Race(const Context& context, const Roster& roster, const DevicePool& devices, const DeviceTimes& times,
           std::function<bool()> lacks_carrier)
    : context_(context),
      roster_(roster),
      devices_(devices),
      times_(times),
      lacks_carrier_(std::move(lacks_carrier)) {}

void Race::on_view(bool had_company) {
  const Time now = context_.now();
  const std::size_t members = roster_.view().members.size();
  if (tick_ != 0) note_standstill();
  context_.ports.timers->cancel(std::exchange(tick_, 0));
  if (members == 1) {
    if (had_company) lost_at_ = now;
    stood_still_ |= roster_.slept() || (woke_at_ && now - *woke_at_ < kHeadStartMargin);
    return;
  }
  end_race();
  awake_at_ = now;
  if (members == 2) tick();
}

void Race::tick() {
  note_standstill();
  tick_ = context_.ports.timers->after(kAwakeTick, [this] { tick(); });
}

void Race::note_standstill() {
  const Time now = context_.now();
  if (now - std::exchange(awake_at_, now) > kHeadStartMargin) woke_at_ = now;
}

void Race::on_attempt() {
  attempted_ = true;
  if (!began_) began_ = context_.now();
}

void Race::end_race() {
  lost_at_.reset();
  began_.reset();
  attempted_ = stood_still_ = false;
}

void Race::expect(Threat threat, const Request& request, const std::string& executor) {
  const Plan plan = devices_.plan(task_of(request, executor));
  const Time now = context_.now();
  const bool running = threat == Threat::kGoesOn || threat == Threat::kOrphaned;
  const Milliseconds delays = running ? delays_of(plan, request.delay).most() : Milliseconds::zero();
  exposed_.by_turns = std::max(exposed_.by_turns, now + time_to_act(plan) + kTurnMargin);
  exposed_.by_head_start =
      std::max(exposed_.by_head_start, now + delays + head_start(executor, context_.name));
  if (threat == Threat::kOrphaned || threat == Threat::kCalledOff) orphaned_ = exposed_;
}

Milliseconds Race::head_start(const std::string& one, const std::string& other) const {
  if (const auto configured = devices_.registry().head_start) return *configured;
  return automatic_head_start(std::max(time_to_stop(one, other), time_to_stop(other, one)));
}

// As measured: from the order until the target can give no order of its own.
std::optional<Milliseconds> Race::time_to_stop(const std::string& target, const std::string& executor) const {
  Plan plan = devices_.usual_plan(target, executor);
  std::erase_if(plan, [this](const PlannedLevel& level) {
    return std::ranges::any_of(level.steps, [this](const Step& step) {
      const auto device = devices_.registry().devices.find(step.device);
      return device != devices_.registry().devices.end() &&
             std::ranges::count(kWaitingAgents, device->second.type) != 0;
    });
  });
  return times_.longest(target, plan);
}

// If this node fenced the other now, both could end up off.
Milliseconds Race::orphaned_order_wait(const Request& request) const {
  const std::string& target = request.target;
  if (roster_.nodes() != 2 || !cuts(request.action) || target == context_.name || roster_.faces(target))
    return {};
  const Time until = takes_turns() ? orphaned_.by_turns : orphaned_.by_head_start;
  return std::chrono::ceil<Milliseconds>(std::max(until - context_.now(), Duration::zero()));
}

Start Race::start(const Request& request, Time now, Time ready, bool missed) {
  if (mutation("no-tie-break")) return {ready};
  if (roster_.fences_alone() || mutation("fixed-tie-break")) return start_by_quorum(request, now, ready);
  if (takes_turns()) return start_by_turns(request, now, ready, missed);
  return start_by_head_start(request, now, ready, missed);
}

// With a quorum device or a tie breaker only one of the two may fence.
Start Race::start_by_quorum(const Request& request, Time now, Time ready) const {
  const Time safe = takes_turns() ? exposed_.by_turns : std::min(exposed_.by_turns, now + kLateShot);
  const Milliseconds wait =
      tie_break(2, context_.self.node, 1, roster_.id_of(request.target), false, roster_.slept());
  return {std::max(ready, safe) + wait, safe > ready ? Wait::kEarlierOrder : Wait::kHeadStart};
}

Start Race::start_by_turns(const Request& request, Time now, Time ready, bool missed) {
  const std::string& peer = request.target;
  const Turns turns =
      two_node_turns(devices_.usual_plan(peer, context_.name), devices_.usual_plan(context_.name, peer),
                     context_.self.node < roster_.id_of(peer));
  // A crashed daemon gets no grace: the first node would miss its turn, and the second waits anyway.
  const bool restart = request.grace.kind == Grace::Kind::kRestart;
  if (restart) ready = now;
  const Time origin = began_.value_or(ready);
  began_ = origin;
  Duration earliest = std::max(ready, exposed_.by_turns) - origin;
  // The request's delay passes here, because the other node cannot know it and leaves no room for it.
  if (!missed) earliest = std::max<Duration>(earliest, now - origin + request.delay);
  // After a pause the other node's schedule is ahead of this one's.
  if (roster_.slept()) earliest = std::max<Duration>(earliest, turns.end_of_others_first());
  if (mutation("turn-never-comes")) earliest += std::chrono::hours(1);
  if (mutation("clock-read-twice")) return {origin + next_turn(turns, context_.now() - origin), Wait::kTurn};
  // A request that is repeated a moment later still has the first turn.
  const bool prompt = !attempted_ && earliest <= kPromptRequest;
  const Duration turn = std::max(earliest, next_turn(turns, prompt ? Duration::zero() : earliest));
  return {.at = origin + turn, .wait = Wait::kTurn, .served_delay = true, .waives_grace = restart};
}

// Whether the first node lets the second go ahead. `grace`: what is left of the request's.
bool Race::yields(const Request& request, const Place& place, const Delays& delays, Duration grace) const {
  // The second node's schedule has run on meanwhile.
  if (stood_still_) return true;
  // If a firewall has closed the port for this node only, the other grants no grace, and is that much ahead.
  const bool restart = request.grace.kind == Grace::Kind::kRestart && grace > Duration::zero();
  if (restart && place.lead < grace + head_start(request.target, context_.name)) return true;
  // A node without a cable is of no use to the clients. But a fixed delay says which node is to survive.
  const bool delays_allow = !place.by_delays || delays.spread >= 2 * kLeastHeadStart;
  return delays_allow && lacks_carrier_ && lacks_carrier_();
}

Start Race::start_by_head_start(const Request& request, Time now, Time ready, bool missed) {
  const std::string& peer = request.target;
  const Plan mine = devices_.usual_plan(peer, context_.name),
             theirs = devices_.usual_plan(context_.name, peer);
  if (mine.empty() || theirs.empty()) return {ready};
  const Delays delays = request.delay < Milliseconds::zero() ? Delays{} : delays_of(mine, request.delay);
  const Place place =
      place_in_race(delays, delays_of(theirs, request.rival_delay), context_.self.node < roster_.id_of(peer),
                    head_start(peer, context_.name));
  // The other node may grant the same grace, as when a firewall refuses the packets of both.
  const bool late = ready == now && lost_at_ && now - *lost_at_ > kPromptRequest;
  if (!began_ || (!attempted_ && !missed)) began_ = late ? *lost_at_ : ready;
  const Time usual = *began_ + place.start;
  const auto patience =
      std::chrono::ceil<Milliseconds>(next_start(place, place.start + kPatience) - place.start);
  const auto at = [&](Time time, Wait wait) {
    return Start{time, wait, true, true, patience, false, {usual, place.period()}};
  };
  const Wait plain = place.waits_for_delays() ? Wait::kConfiguredDelay : Wait::kHeadStart;
  const Time configured = ready + (place.by_delays ? place.start : delays.least());
  // The other node may be repeating its order too, so a further attempt has a start of this node's own.
  if (attempted_ && !missed) return at(*began_ + next_start(place, ready + delays.least() - *began_), plain);

  Time earliest = ready;
  if (place.first && yields(request, place, delays, ready - now))
    earliest = std::max(ready, *began_ + place.period());
  const bool exposed = exposed_.by_head_start > std::max(earliest, usual);
  if (exposed) earliest = exposed_.by_head_start;
  const Time next = *began_ + next_start(place, earliest - *began_);
  const bool undisturbed = place.by_delays && earliest == ready && !missed;
  // A request that is merely late has its configured delays, and its next start only if they allow that.
  const bool allowed = next >= ready + delays.least() &&
                       (delays.spread > Milliseconds::zero() || next <= ready + delays.most());
  if (undisturbed) return at(allowed ? next : configured, plain);
  if (exposed) return at(next, Wait::kEarlierOrder);
  return at(next, next == usual ? plain : Wait::kHeadStart);
}

// The member with the lowest id that has a device for the target; if there is none, the lowest such node.
std::string Race::likely_executor(const std::string& target) const {
  std::map<std::pair<bool, NodeId>, std::string> able;
  for (const auto& [node, id] : devices_.registry().nodes)
    if (node != target && !devices_.usual_plan(target, node).empty())
      able[{!roster_.is_member(node), id}] = node;
  return able.empty() ? std::string() : able.begin()->second;
}

Forecast Race::forecast(const std::string& target) const {
  Forecast forecast{.executor = likely_executor(target)};
  if (forecast.executor.empty()) return forecast;
  const Plan plan = devices_.usual_plan(target, forecast.executor);
  const Delays delays = delays_of(plan);
  forecast.device_time = times_.longest(target, plan);
  forecast.least = delays.least();
  forecast.most = delays.most();
  if (roster_.nodes() == 2) forecast_race(target, plan, forecast);
  if (forecast.most == Milliseconds::zero()) {
    forecast.wait = Wait::kNone;
  } else if (forecast.wait == Wait::kNone) {
    forecast.wait = Wait::kConfiguredDelay;
  }
  const auto time = time_to_stop(target, forecast.executor);
  if (!forecast.lead) return forecast;
  if (time) forecast.too_slow = *time + kHeadStartMargin > *forecast.lead;
  if (!forecast.device_time) forecast.too_slow = kLeastHeadStart > *forecast.lead;
  return forecast;
}

void Race::forecast_race(const std::string& target, const Plan& plan, Forecast& forecast) const {
  const std::string& executor = forecast.executor;
  const Plan theirs = devices_.usual_plan(executor, target);
  const Milliseconds priority = devices_.registry().priority_delay, zero{};
  const bool lower_id = roster_.id_of(executor) < roster_.id_of(target);
  const auto add = [&](Duration least, Duration most, Wait wait) {
    forecast.least += std::chrono::ceil<Milliseconds>(least);
    forecast.most += std::chrono::ceil<Milliseconds>(most);
    forecast.wait = wait;
  };
  if (roster_.fences_alone() && !lower_id) return add(kTieBreak, kTieBreak + priority, Wait::kHeadStart);
  if (roster_.fences_alone() || theirs.empty()) return add(zero, priority, Wait::kNone);
  if (takes_turns()) {
    const Turns turns = two_node_turns(plan, theirs, lower_id);
    const Duration most = next_turn(turns, priority);
    return add(turns.first_start, most, most > zero ? Wait::kTurn : Wait::kNone);
  }
  // Either node may have the higher priority, or neither.
  forecast.least = Milliseconds::max();
  forecast.most = zero;
  for (const auto& [own, rival] :
       {std::pair(zero, zero), std::pair(priority, zero), std::pair(zero, priority)}) {
    const Delays delays = delays_of(plan, own);
    const Place place =
        place_in_race(delays, delays_of(theirs, rival), lower_id, head_start(target, executor));
    const Milliseconds wait = place.start;
    forecast.least = std::min(forecast.least, wait);
    if (wait > forecast.most) forecast.wait = place.waits_for_delays() ? Wait::kNone : Wait::kHeadStart;
    forecast.most = std::max(forecast.most, wait);
    // The first node may miss its start, and then has the next one.
    const Milliseconds lead = place.first ? place.lead : place.head_start;
    if (place.first || !place.by_delays) forecast.lead = std::min(forecast.lead.value_or(lead), lead);
  }
}

Result<void> Race::check_invariants() const {
  if (roster_.view().members.size() > 1 && (lost_at_ || began_ || attempted_))
    return fail(Errc::kCorrupt, "a fencing race goes on although this node is not alone");
  if (orphaned_.by_turns > exposed_.by_turns || orphaned_.by_head_start > exposed_.by_head_start)
    return fail(Errc::kCorrupt, "a cancelled order against this node is not counted among all such orders");
  return {};
}

}  // namespace systole::stonith
