#include "stonith/requests/power_returns.h"

#include <algorithm>

#include "lrmd/invocation.h"
#include "stonith/power/switches.h"
#include "stonith/shot.h"

namespace systole::stonith {
namespace {

constexpr std::string_view kMayHaveMissedAnOrder =
    "it is not repeated, because other nodes may decide by now";
constexpr std::string_view kTooLate = "it is not sent any more, because ten minutes have passed";

}  // namespace

bool hears_every_order(const Standing& standing) {
  return standing.sole_quorum || (!standing.others_left && 2 * standing.others_out < standing.nodes);
}

PowerReturns::PowerReturns(const Context& context, const Roster& roster, const OpenOrders& orders,
                           DevicePool& devices, OwedPower& owed, Effects effects)
    : context_(context),
      roster_(roster),
      orders_(orders),
      devices_(devices),
      owed_(owed),
      effects_(std::move(effects)) {}

PowerReturns::~PowerReturns() {
  alive_.end();
  for (const auto& [key, each] : returns_) context_.ports.timers->cancel(each.timer);
}

void PowerReturns::promise(const Request& request, const Device& device, bool only_feed) {
  const RequestId id = effects_.next_id();
  promises_[id] = request.target;
  owed_.incur({id, request.target, device.id, request.origin, request.life, request.timeout, {}, only_feed});
}

void PowerReturns::release(const Request& request) {
  if (request.action != "reboot") return;
  std::erase_if(promises_, [&](const auto& each) {
    if (each.second == request.target) owed_.close(each.first);
    return each.second == request.target;
  });
}

void PowerReturns::begin(const Request& request, const Device& device, bool only_feed,
                         std::function<void()> tried) {
  const Key key{request.target, device.id};
  end(key);
  Return& added = returns_[key] = {.debt = effects_.next_id(),
                                   .request = request,
                                   .device = device,
                                   .only_feed = only_feed,
                                   .tried = std::move(tried),
                                   .members = roster_.view().members,
                                   .began = context_.now(),
                                   .began_wall = context_.ports.clock->wall()};
  added.may_repeat = hears_every_order(standing(added));
  if (is_ordered(request.target, "off")) return keep_off(request.target);
  owed_.incur(
      {added.debt, request.target, device.id, request.origin, request.life, request.timeout, {}, only_feed});
  switch_on(key);
}

void PowerReturns::resume(const Debt& debt) {
  const Key key{debt.target, debt.device};
  if (returns_.contains(key)) return;
  Return& added = returns_[key] = {.debt = debt.id,
                                   .request = {.target = debt.target,
                                               .life = debt.life,
                                               .action = "reboot",
                                               .timeout = debt.timeout,
                                               .origin = debt.origin},
                                   .device = {},
                                   .only_feed = debt.only_feed,
                                   .tried = {},
                                   .members = roster_.view().members,
                                   .began = context_.now(),
                                   .latest = context_.now() + OwedPower::kResumeFor - debt.age,
                                   .began_wall = context_.ports.clock->wall() - debt.age,
                                   .problem = "the daemon that had switched it off has left"};
  if (debt.age >= OwedPower::kResumeFor) return give_up(key, kTooLate);
  if (is_ordered(debt.target, "off")) return keep_off(debt.target);
  added.may_repeat = hears_every_order(standing(added));
  context_.log.about(debt.target)
      .notice("Switching {} on again with device {}, because {}", debt.target, debt.device, added.problem);
  wait(key, Phase::kYielding, Duration::zero());
}

bool PowerReturns::is_at_work(const RequestId& debt) const {
  return promises_.contains(debt) ||
         std::ranges::any_of(returns_, [&](const auto& each) { return each.second.debt == debt; });
}

std::vector<PowerReturns::Key> PowerReturns::keys_of(const std::string& target) const {
  std::vector<Key> keys;
  for (const auto& [key, each] : returns_)
    if (target.empty() || key.first == target) keys.push_back(key);
  return keys;
}

bool PowerReturns::is_ordered(const std::string& target, std::string_view action) const {
  return std::ranges::any_of(orders_.entries(), [&](const auto& order) {
    return order.second.request.target == target && order.second.request.action == action;
  });
}

Standing PowerReturns::standing(const Return& each) const {
  const std::vector<NodeLife>& members = roster_.view().members;
  const NodeId target = roster_.id_of(each.request.target);
  const bool others_left = std::ranges::any_of(each.members, [&](const NodeLife& life) {
    return life.node != target && std::ranges::count(members, life) == 0;
  });
  // A remote node has no id, and is not among the configured nodes.
  const std::size_t known = members.size() + (raw(target) != 0 && roster_.member(target) == nullptr ? 1 : 0);
  return {roster_.quorate() && roster_.fences_alone(), others_left, roster_.nodes(),
          roster_.nodes() - std::min(known, roster_.nodes())};
}

// A partition that may not repeat "on" still owes the one try, also if that had to yield to another order.
bool PowerReturns::may_go_on(const Return& each) const {
  const Standing now = standing(each);
  if (each.failures == 0) return !left_ && (now.sole_quorum || !now.others_left);
  return !left_ && each.may_repeat && hears_every_order(now);
}

void PowerReturns::run(const Key& key, const std::string& action, DeviceRunner::Done done) {
  Return& each = returns_.at(key);
  const auto own = each.device.timeouts.find(action);
  const Milliseconds timeout = own == each.device.timeouts.end() ? each.request.timeout : own->second;
  // A return that ends cancels its job, so the key is still there for the answer.
  each.job =
      devices_.runner().restore(each.device, action, key.first, timeout,
                                [this, key, done = std::move(done)](const DeviceRunner::Answer& answer) {
                                  returns_.at(key).job = 0;
                                  done(answer);
                                });
}

void PowerReturns::switch_on(const Key& key) {
  run(key, "on", [this, key](const DeviceRunner::Answer& answer) {
    if (answer.succeeded()) return end(key);
    Return& each = returns_.at(key);
    each.problem = "on " + answer.words;
    ++each.failures;
    const auto limit = each.device.retries.find("on");
    if (limit != each.device.retries.end() && each.failures > limit->second)
      return give_up(key, "pcmk_on_retries allows no further try");
    if (context_.now() - each.began >= kRepeatFor)
      return give_up(key, fmt::format("it was repeated for {} s", kRepeatFor.count()));
    if (!may_go_on(each)) return give_up(key, kMayHaveMissedAnOrder);
    if (each.failures == 1)
      context_.log.about(key.first).notice("Device {} has not switched {} on again yet: {}; trying again",
                                           key.second, key.first, each.problem);
    wait(key, Phase::kPausing, std::min(kFirstPause * (1 << std::min(each.failures - 1, 4U)), kLongestPause));
  });
}

void PowerReturns::wait(const Key& key, Phase phase, Duration time) {
  Return& each = returns_.at(key);
  break_off(each);
  each.phase = phase;
  each.timer = context_.ports.timers->after(time, [this, key, phase, due = context_.now() + time] {
    // If this host has stood still, the membership has yet to tell what happened meanwhile.
    if (context_.now() - due > Shot::kStandstill || roster_.stalled()) return wait(key, phase, kSettle);
    if (phase == Phase::kYielding && is_ordered(key.first, "reboot")) return wait(key, phase, kFirstPause);
    repeat(key);
  });
}

void PowerReturns::repeat(const Key& key) {
  Return& each = returns_.at(key);
  each.timer = 0;
  if (!may_go_on(each)) return give_up(key, kMayHaveMissedAnOrder);
  if (context_.now() > each.latest) return give_up(key, kTooLate);
  devices_.evaluate_rules();
  const auto current = devices_.registry().devices.find(key.second);
  if (current == devices_.registry().devices.end()) return give_up(key, "the device was stopped or deleted");
  each.device = current->second;
  each.phase = Phase::kRepeating;
  // A device may switch although it reports an error. Our own plugins read the power first themselves.
  const AgentFacts& facts = devices_.runner().known_facts(each.device);
  if (is_power_plugin(each.device.type) || !reads_power(each.device, facts)) return switch_on(key);
  run(key, "status", [this, key](const DeviceRunner::Answer& answer) {
    if (answer.succeeded()) return end(key);
    switch_on(key);
  });
}

void PowerReturns::on_order(const Request& request) {
  if (request.action == "off") return keep_off(request.target);
  if (request.action != "reboot") return;
  for (const Key& key : keys_of(request.target)) wait(key, Phase::kYielding, kFirstPause);
}

void PowerReturns::keep_off(const std::string& target, WallTime decided) {
  const WallTime now = context_.ports.clock->wall();
  owed_.keep_off(target, now - std::min(decided, now));
  for (const Key& key : keys_of(target)) {
    if (returns_.at(key).began_wall > decided) continue;
    context_.log.about(target).notice("Device {} does not switch {} on again: that node is to stay off",
                                      key.second, target);
    end(key);
  }
}

void PowerReturns::on_view() {
  for (const Key& key : keys_of("")) {
    Return& each = returns_.at(key);
    const NodeLife* member = roster_.member(roster_.id_of(key.first));
    const bool booted =
        member != nullptr && *member != each.request.life && std::ranges::count(each.members, *member) == 0;
    each.may_repeat = each.may_repeat && hears_every_order(standing(each));
    // A node that has started since the "off" has power. The first try stays, in case the "off" acts late.
    if (booted && each.only_feed && each.failures > 0)
      end(key);
    else if (each.phase != Phase::kFirstTry && !may_go_on(each))
      give_up(key, kMayHaveMissedAnOrder);
    else if (each.phase == Phase::kYielding)
      wait(key, Phase::kYielding, kSettle);
  }
}

void PowerReturns::on_left() {
  left_ = true;
  for (const Key& key : keys_of(""))
    if (returns_.at(key).phase != Phase::kFirstTry) give_up(key, kMayHaveMissedAnOrder);
}

void PowerReturns::give_up(const Key& key, std::string_view why) {
  const Return& each = returns_.at(key);
  context_.log.about(key.first).warning("{} may be off, and device {} could not turn it on again: {}; {}",
                                        key.first, key.second, each.problem, why);
  const Request request{.target = key.first,
                        .life = each.request.life,
                        .action = "on",
                        .timeout = each.request.timeout,
                        .origin = each.request.origin};
  Outcome outcome{request,
                  false,
                  key.second,
                  context_.name,
                  lrmd::printable(fmt::format("{}; {}", each.problem, why), 1000),
                  context_.ports.clock->wall()};
  end(key, why != kMayHaveMissedAnOrder);
  effects_.failed(std::move(outcome));
}

void PowerReturns::break_off(Return& each) {
  devices_.runner().cancel(std::exchange(each.job, 0));
  context_.ports.timers->cancel(std::exchange(each.timer, 0));
  if (!each.tried) return;
  context_.ports.timers->post([guard = alive_.watch(), tried = std::exchange(each.tried, nullptr)] {
    if (guard) tried();
  });
}

void PowerReturns::end(const Key& key, bool closes) {
  auto ended = returns_.extract(key);
  if (!ended) return;
  break_off(ended.mapped());
  if (closes) owed_.close(ended.mapped().debt);
}

Result<void> PowerReturns::check_invariants() const {
  for (const auto& [key, each] : returns_) {
    const bool runs = each.phase == Phase::kFirstTry || each.phase == Phase::kRepeating;
    if (runs != (each.job != 0) || runs == (each.timer != 0))
      return fail(Errc::kCorrupt, "switching {} on again neither runs nor waits, or does both", key.first);
    if (is_ordered(key.first, "off"))
      return fail(Errc::kCorrupt, "{} is being switched on although it is to be switched off", key.first);
  }
  return {};
}

}  // namespace systole::stonith
