#include "controller/fencing/wiring_watch.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "controller/fencing/detection.h"
#include "controller/records/properties.h"
#include "stonith/power/switches.h"

namespace systole::controller {
namespace {

// A machine may run this long on what its power supply has stored.
constexpr Seconds kPowerReserve{2};

struct WiredLevel {
  std::string name;  // As Outcome::device has it.
  std::vector<std::string> devices;
  // Its success means that the outlets were read back as off, so a node that still runs is not on them.
  bool proves_power_off = true;
};

std::vector<WiredLevel> wired_levels(const stonith::Fencer& fencer, const std::string& target,
                                     const std::string& action) {
  std::vector<WiredLevel> levels;
  // No node has this name, so no level is left out for a ban.
  for (const stonith::PlannedLevel& planned : fencer.plan(target, action, "*")) {
    WiredLevel& level = levels.emplace_back();
    for (const stonith::Step& step : planned.steps) {
      const stonith::Device& device = fencer.registry().devices.at(step.device);
      level.devices.push_back(step.device);
      level.proves_power_off &= step.reads_back && stonith::reads_power(device, fencer.facts(device));
    }
    level.name = fmt::format("{}", fmt::join(level.devices, ","));
  }
  return levels;
}

// Without devices if it is a confirmation, a watchdog, or no longer configured.
WiredLevel level_used(const stonith::Fencer& fencer, const stonith::Outcome& outcome) {
  const std::vector<WiredLevel> levels = wired_levels(fencer, outcome.request.target, outcome.request.action);
  const auto found = std::ranges::find(levels, outcome.device, &WiredLevel::name);
  return found != levels.end() ? *found : WiredLevel{.proves_power_off = false};
}

// If one node's outlet or BMC is another's, that one's own outlet or BMC is probably wrong too.
std::vector<std::string> devices_of_same_kind(const stonith::Fencer& fencer, const std::string& node,
                                              const std::vector<std::string>& wrong) {
  const auto& devices = fencer.registry().devices;
  std::vector<std::string> found = fencer.devices(node);
  std::erase_if(found, [&](const std::string& id) {
    return std::ranges::none_of(wrong, [&](const std::string& other) {
      return devices.contains(id) && devices.contains(other) && devices.at(id).type == devices.at(other).type;
    });
  });
  return found;
}

}  // namespace

// A request that is still open may keep this alive for longer than the timers, so none is cancelled here.
WiringWatch::~WiringWatch() { alive_.end(); }

bool WiringWatch::is_member(const NodeLife& life) const {
  return std::ranges::count(node_.view().members, life) != 0;
}

bool WiringWatch::left_cleanly(const NodeLife& life) const {
  const std::string_view expected =
      node_state(node_.cib().document(), life.node).attribute("expected").value();
  return expected == "down" || std::ranges::count(node_.membership().status().said_goodbye, life) != 0;
}

Result<void> WiringWatch::announce_test(const stonith::Request& request, WallTime now) {
  ipc::FenceTest test;
  test.set_target(request.target);
  test.set_action(request.action);
  test.set_origin(request.origin);
  test.set_first_level(request.first_level);
  test.set_began_ns(now.time_since_epoch().count());
  test.set_view_sequence(node_.view().id.sequence);
  for (const WiredLevel& level : wired_levels(node_.fencer(), request.target, request.action))
    if (level.proves_power_off) test.add_held_levels(level.name);
  return share(node_, Shared::kFenceTest, test.SerializeAsString());
}

void WiringWatch::on_message(NodeId sender, Shared kind, ByteView body) {
  ipc::FenceTest test;
  if (kind != Shared::kFenceTest || !test.ParseFromArray(body.data(), static_cast<int>(body.size()))) return;
  const membership::View& view = node_.view();
  const auto* configured = node_.config().find(test.target());
  const auto life =
      std::ranges::find(view.members, configured != nullptr ? configured->id : NodeId{}, &NodeLife::node);
  if (life == view.members.end()) return;
  end(test.target());
  Watch& watch = watches_[test.target()] = {
      test.action(), test.origin(), *life, WallTime(Duration(test.began_ns())), view.members, sender};
  if (test.view_sequence() == view.id.sequence)
    watch.held_levels.assign(test.held_levels().begin(), test.held_levels().end());
  watch.only_witness = *life == node_.self() && view.members.size() == 2;
  if (const auto levels = wired_levels(node_.fencer(), test.target(), test.action()); !levels.empty()) {
    const auto chosen = std::ranges::find(levels, test.first_level(), &WiredLevel::name);
    const WiredLevel& first = chosen != levels.end() ? *chosen : levels.front();
    watch.devices = first.devices;
    watch.proves_power_off = first.proves_power_off || std::ranges::count(watch.held_levels, first.name) != 0;
  }
}

WiringWatch::Done WiringWatch::screened(Done done) {
  return [this, alive = alive_.watch(), done = std::move(done)](const stonith::Outcome& outcome) {
    if (!alive) return;
    const auto found = watches_.find(outcome.request.target);
    if (found == watches_.end() || !found->second.held || outcome.request.action == "on")
      return done(outcome);
    found->second.waiting.push_back(done);
  };
}

bool WiringWatch::on_outcome(const stonith::Outcome& outcome) {
  const stonith::Request& request = outcome.request;
  if (request.action == "on" || !is_member(request.life)) return false;
  const WiredLevel level = level_used(node_.fencer(), outcome);
  if (outcome.succeeded && level.proves_power_off)
    watches_.try_emplace(request.target, Watch{request.action, request.origin, request.life,
                                               outcome.completed, node_.view().members});
  const bool own_success = outcome.succeeded && request.life == node_.self();
  if (own_success) await_own_end(outcome);
  const auto found = watches_.find(request.target);
  if (found == watches_.end()) return false;
  Watch& watch = found->second;
  const bool to_hold = std::ranges::count(std::exchange(watch.held_levels, {}), outcome.device) != 0;
  end_soon(request.target, watch);
  watch.ordered |= outcome.succeeded || !outcome.attempts.empty();
  if (!outcome.succeeded) return false;
  watch.devices = level.devices;
  // The tester may know more of the agents than this node does.
  watch.proves_power_off = level.proves_power_off || to_hold;
  watch.success = watch.proves_power_off ? std::optional(outcome) : std::nullopt;
  record_others_lost(request.target, watch);
  // A member that came later has not heard of the test, and believes the outcome. Then all must.
  const auto heard = [&watch](const NodeLife& life) { return std::ranges::count(watch.members, life) != 0; };
  watch.held = to_hold && std::ranges::all_of(node_.view().members, heard);
  if (!watch.held)
    for (const Done& done : std::exchange(watch.waiting, {})) done(outcome);
  return watch.held;
}

// This node has heard that its power is off.
void WiringWatch::await_own_end(const stonith::Outcome& outcome) {
  timers_.cancel(reserve_);
  reserve_ = timers_.after(kPowerReserve, [this, alive = alive_.watch(), outcome] {
    if (alive) record_survival(outcome, true);
  });
}

// If an order cuts a node's power before the token has gone round, the others get it after the view's end.
void WiringWatch::on_order(const std::string& target) {
  const auto found = watches_.find(target);
  if (found == watches_.end()) return;
  if (Order& order = found->second.order; !order.is_late.has_value()) order.is_late = view_has_ended_;
  if (view_has_ended_) note_orders();
}

void WiringWatch::on_view_end() {
  view_has_ended_ = true;
  note_orders();
}

// The fencer forgets its orders with the view.
void WiringWatch::note_orders() {
  if (watches_.empty()) return;
  for (const stonith::OpenRequest& open : node_.fencer().open_requests()) {
    const auto found = watches_.find(open.request.target);
    if (found == watches_.end() || open.executor.empty() || open.wait != stonith::Wait::kNone) continue;
    const auto* executor = node_.config().find(open.executor);
    found->second.order.executor = executor != nullptr ? executor->id : NodeId{};
  }
}

// An executor that is still a member got a late order as late as this node did, and so after the loss.
bool WiringWatch::may_have_acted(const Order& order, const std::vector<NodeLife>& members_before) const {
  if (!order.executor) return false;
  const auto life = std::ranges::find(members_before, *order.executor, &NodeLife::node);
  return !order.is_late.value_or(false) || life == members_before.end() || !is_member(*life);
}

void WiringWatch::on_view() {
  view_has_ended_ = false;
  std::vector<std::string> over;
  for (auto& [target, watch] : watches_)
    if (judge_view(target, watch)) over.push_back(target);
  for (const std::string& target : over) end(target);
}

void WiringWatch::note_losses(const std::string& target, Watch& watch) {
  const Order order = std::exchange(watch.order, {});
  watch.ordered |= may_have_acted(order, watch.members);
  for (const NodeLife& life : watch.members) {
    const auto* configured = node_.config().find(life.node);
    if (life == watch.life || is_member(life) || configured == nullptr) continue;
    if (watch.tester == life.node) end_soon(target, watch);  // No outcome may come.
    if (watch.ordered && !left_cleanly(life)) watch.others_lost.insert(configured->name);
  }
  // An order that came too late to cause these losses is carried out all the same, and may cause the next.
  watch.ordered |= order.executor.has_value();
  std::erase_if(watch.members, [this](const NodeLife& life) { return !is_member(life); });
}

bool WiringWatch::judge_view(const std::string& target, Watch& watch) {
  const bool stays = is_member(watch.life);
  // Without a test, nodes that are lost together may have one fault in common.
  if (!stays && !watch.tester) return true;
  note_losses(target, watch);
  if (watch.others_lost.empty()) {
    if (!stays && watch.held && watch.success && !history_.survived(*watch.success))
      release(watch, *watch.success);
    return !stays;
  }
  // Without quorum, it may be this node that is cut off. The only witness cannot leave it to others, and
  // may yet get quorum from a device.
  if (!node_.quorum().quorate && !watch.only_witness) watch.others_lost.clear();
  record_others_lost(target, watch);
  // It has helped to form this view, after its success was announced.
  if (stays && watch.success) record_survival(*watch.success, false);
  return !stays || watch.success.has_value();
}

void WiringWatch::release(Watch& watch, const stonith::Outcome& verdict) {
  watch.held = false;
  node_.believe_fencing(verdict);
  for (const Done& done : std::exchange(watch.waiting, {})) done(verdict);
}

void WiringWatch::record_survival(const stonith::Outcome& outcome, bool tell) {
  ipc::FenceOutcome event = to_event(outcome);
  event.set_survived(true);
  if (const WiredLevel level = level_used(node_.fencer(), outcome); level.proves_power_off) {
    for (const std::string& device : level.devices) add_miswired(event, outcome.request.target, device);
    log_.error(
        "{} is still running although {} reads as off: that is not used for it until crm fencing cleanup",
        outcome.request.target, outcome.device);
  }
  history_.record(outcome.completed, event, tell);
}

void WiringWatch::record_others_lost(const std::string& target, const Watch& watch) {
  // A node whose network is fenced sees all the others leave. So the target is told, and does not judge,
  // unless no member is left to tell it.
  if (!watch.proves_power_off || (watch.life == node_.self() && !watch.only_witness)) return;
  for (const std::string& lost : watch.others_lost) {
    ipc::FenceOutcome event;
    event.set_target(lost);
    event.set_action(watch.action);
    event.set_instead_of(target);
    event.set_origin(watch.origin);
    event.set_reason(fmt::format("{} went down while {} was being fenced: the outlets are probably swapped",
                                 lost, target));
    for (const std::string& device : watch.devices) add_miswired(event, target, device);
    for (const std::string& device : devices_of_same_kind(node_.fencer(), lost, watch.devices))
      add_miswired(event, lost, device);
    log_.error("{}; these devices are not used for the two until crm fencing cleanup", event.reason());
    history_.record(watch.began, event, true);
  }
}

// Long enough for the ring to notice a node that the device has switched off by now, and for a target
// to tell that it is alive.
void WiringWatch::end_soon(const std::string& target, Watch& watch) {
  timers_.cancel(watch.end);
  const Duration time = std::max<Duration>(2 * longest_detection(node_.config()), 2 * kPowerReserve);
  watch.end = timers_.after(time, [this, alive = alive_.watch(), target] {
    if (alive) end(target);
  });
}

void WiringWatch::end(const std::string& target) {
  const auto ended = watches_.extract(target);
  if (!ended) return;
  Watch& watch = ended.mapped();
  timers_.cancel(watch.end);
  if (!watch.held || !watch.success) return;
  stonith::Outcome failure = *watch.success;
  failure.succeeded = false;
  failure.reason =
      fmt::format("{} reported success in a test, but the membership did not confirm that {} went down",
                  failure.device, target);
  release(watch, failure);
}

}  // namespace systole::controller
