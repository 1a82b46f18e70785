#include "stonith/requests/executions.h"

#include <algorithm>

#include "base/mutation.h"
#include "lrmd/invocation.h"

namespace systole::stonith {
namespace {

constexpr Seconds kTellingMost{10};  // Should the news never come.

}  // namespace

Executions::~Executions() {
  for (auto& [key, execution] : running_) execution.shot->abandon();
}

bool Executions::carries_out(const Request& request) const {
  const Time now = context_.now();
  return std::ranges::any_of(running_,
                             [&](const auto& item) { return covers(item.second.request, request); }) ||
         std::ranges::any_of(telling_, [&](const Telling& telling) {
           return now - telling.since < kTellingMost && covers(telling.request, request);
         });
}

// Whether this node is at it already, or has done it: a second shot would hit the target's next life.
bool Executions::joins(const Order& order) {
  if (!carries_out(order.request)) return false;
  for (auto& [key, execution] : running_) {
    if (!covers(execution.request, order.request)) continue;
    // The same origin asks under a new name in a new view.
    std::erase_if(execution.answers, [&](const auto& item) { return item.first.origin == order.id.origin; });
    execution.answers[order.id] = order.attempt;
    execution.latest = order.id;
    break;
  }
  return true;
}

void Executions::execute(const Order& order, const Terms& terms, Milliseconds not_before) {
  if (joins(order)) return;
  devices_.evaluate_rules();
  const Key key = next_key_++;
  Execution& execution = running_[key];
  execution.request = order.request;
  execution.grounds = roster_.grounds(order.request);
  execution.grounds.majority |= terms.grounds.majority;
  execution.grounds.quorate |= terms.grounds.quorate;
  execution.grounds.own_wish = roster_.name_of(order.id.origin.node) == order.request.target;
  execution.answers[order.id] = order.attempt;
  execution.latest = order.id;
  Request request = order.request;
  const bool postponed =
      !terms.by_administrator && request.delay >= Milliseconds::zero() && not_before > request.delay;
  if (postponed) request.delay = not_before;
  execution.shot =
      std::make_shared<Shot>(world_of(key, terms, postponed ? Wait::kEarlierOrder : Wait::kConfiguredDelay),
                             devices_.registry(), devices_.lists(), std::move(request),
                             [this, key](const Shot::Result& result) { executed(key, result); });
  execution.shot->begin();
}

// A shot is abandoned or has ended before its execution goes, and asks nothing after that.
Shot::World Executions::world_of(Key key, const Terms& terms, Wait wait) {
  return {
      context_.ports,
      context_.log,
      &devices_.runner(),
      context_.name,
      [this, key] { return roster_.objection(running_.at(key).request, running_.at(key).grounds); },
      [this, key] { return roster_.outvoted(running_.at(key).request, running_.at(key).grounds); },
      [this, key, wait](const std::string& device, Milliseconds time) { announce(key, wait, device, time); },
      [this, key](const Device& device, bool only_feed) {
        returns_.promise(running_.at(key).request, device, only_feed);
      },
      [this, request = running_.at(key).request](const Device& device, bool only_feed,
                                                 std::function<void()> tried) {
        returns_.begin(request, device, only_feed, std::move(tried));
      },
      !terms.served_device_delays,
      terms.patience,
      terms.turns};
}

void Executions::announce(Key key, Wait wait, const std::string& device, Milliseconds time) const {
  const Execution& execution = running_.at(key);
  const std::string& target = execution.request.target;
  if (wait == Wait::kEarlierOrder) {
    context_.log.about(target).notice(
        "Delaying fencing of {} by {} ms: its earlier order to fence this node may still take effect", target,
        time.count());
  } else {
    context_.log.about(target).notice("Fencing {} with device {}: waiting for the configured delay of {} ms",
                                      target, device, time.count());
  }
  context_.send(Waiting{execution.latest, roster_.view().id, execution.request, wait, time});
}

void Executions::executed(Key key, const Shot::Result& result) {
  auto found = running_.extract(key);
  if (!found) return;
  const Execution& execution = found.mapped();
  returns_.release(execution.request);
  if (!result.attempts.empty()) {
    Details news;
    for (const auto& [id, attempt] : execution.answers) news.entries.push_back({id, result.attempts});
    context_.send(std::move(news));
  }
  if (!result.succeeded && !mutation("failed-fencing-done")) {
    const std::string reason = lrmd::printable(result.reason, 1000);
    for (const auto& [id, attempt] : execution.answers) context_.send(Failed{id, attempt, reason});
    return;
  }
  const WallTime completed = context_.ports.clock->wall();
  telling_.push_back({execution.latest, execution.request, context_.now()});
  // It ends every request that it covers.
  context_.send(
      Ended{execution.latest, {execution.request, true, result.device, context_.name, "", completed}});
  if (result.took)
    context_.send(Timings{{{completed, execution.request.target, result.device, *result.took}}});
  if (cuts(execution.request.action) && context_.switched_off) context_.switched_off(execution.request);
}

void Executions::on_heard(const RequestId& success) {
  std::erase_if(telling_, [&](const Telling& telling) { return telling.id == success; });
}

std::vector<std::pair<Executions::Key, std::string>> Executions::objections() const {
  std::vector<std::pair<Key, std::string>> found;
  for (const auto& [key, execution] : running_) {
    std::string why = roster_.objection(execution.request, execution.grounds);
    if (!why.empty()) found.emplace_back(key, std::move(why));
  }
  return found;
}

std::set<RequestId> Executions::on_view() {
  std::set<RequestId> spared;
  // The other of two nodes has probably died of this order. If it lives, it has heard of it and waits.
  for (auto& [key, execution] : running_)
    if (execution.shot->has_ordered() && roster_.left_alone(execution.request, execution.grounds))
      execution.grounds.majority = false;
  for (const auto& [key, why] : objections()) {
    const Execution& execution = running_.at(key);
    const bool races =
        roster_.left_alone(execution.request, execution.grounds) && !execution.shot->has_ordered();
    const bool back = !roster_.rejoined(execution.request, execution.grounds).empty();
    if (!races && !back && !execution.grounds.absent) {
      wind_up(key, why);
      continue;
    }
    // Who asked tells the others, or asks again when the race allows it.
    if (!races) context_.log.notice("Cancelled fencing of {}: {}", execution.request.target, why);
    for (const auto& [id, attempt] : execution.answers)
      if (back && attempt == 1 && !execution.shot->has_ordered()) spared.insert(id);
    execution.shot->stop();
    running_.erase(key);
  }
  return spared;
}

void Executions::on_quorum_lost() {
  for (const auto& [key, why] : objections()) wind_up(key, why);
}

// No further order is given, and who asked hears the result. A member that has died of the order may have
// taken the quorum along, so the power is read first.
void Executions::wind_up(Key key, const std::string& why) {
  const Execution& execution = running_.at(key);
  if (!execution.grounds.absent && execution.shot->conclude(why)) return;
  context_.log.notice("Cancelled fencing of {}: {}", execution.request.target, why);
  execution.shot->stop();
  executed(key, {false, "", why});
}

// What it has cut in vain gets power again.
void Executions::abandon(const RequestId& id, bool succeeded) {
  for (auto it = running_.begin(); it != running_.end();) {
    Execution& execution = it->second;
    execution.answers.erase(id);
    if (!execution.answers.empty()) {
      ++it;
      continue;
    }
    if (succeeded) {
      execution.shot->abandon();
    } else {
      execution.shot->stop();
    }
    returns_.release(execution.request);
    it = running_.erase(it);
  }
}

Result<void> Executions::check_invariants() const {
  for (const auto& [key, execution] : running_) {
    const std::string& target = execution.request.target;
    if (auto sound = execution.shot->check_invariants(); !sound) return sound;
    if (execution.answers.empty())
      return fail(Errc::kCorrupt, "{} is being fenced, and nobody waits for that", target);
    if (!roster_.rejoined(execution.request, execution.grounds).empty())
      return fail(Errc::kCorrupt, "{} is being fenced although it has rejoined", target);
    for (auto earlier = running_.begin(); earlier->first != key; ++earlier)
      if (covers(earlier->second.request, execution.request))
        return fail(Errc::kCorrupt, "{} is being fenced twice at once", target);
  }
  return {};
}

}  // namespace systole::stonith
