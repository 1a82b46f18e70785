// What a request waits for before its first attempt: the grace of a lost node, the race of two nodes, and the
// rate limit of a minority.
#include "stonith/requests/origin.h"

namespace systole::stonith {
namespace {

std::string reason_for(Wait wait, const std::string& target) {
  switch (wait) {
    case Wait::kBoot:
      return fmt::format("because {} has not been seen yet and may be booting (dc-deadtime)", target);
    case Wait::kRestart:
      return fmt::format("because the daemon of {} has ended and may be restarting", target);
    case Wait::kConfiguredDelay:
      return "as the configured delays require";
    case Wait::kEarlierOrder:
      return fmt::format("because an earlier order of {} to fence this node may still take effect", target);
    case Wait::kTurn:
      return fmt::format("to avoid a fence race: it is the turn of {} (stonith-head-start=turns)", target);
    default:
      return fmt::format("to avoid a fence race: {} may be fencing this node (stonith-head-start)", target);
  }
}

}  // namespace

// Waits, if it must, and comes back to issue().
bool Origin::held(Key key) {
  Pending& p = pending_.at(key);
  const Time now = parts_.context.now();
  const bool races = parts_.roster.faces(p.request.target) && !p.request.by_administrator;
  // After a pause, or a hold by the rate limit, the other node's start is too near.
  const bool missed = races && p.start && !p.started && now - p.start->at > kHeadStartMargin;
  if (!p.start || missed) schedule(key, now);
  Time until = p.start->at;
  if (until > now) {
    announce(p, p.start->wait, until);
  } else if (const Duration limit = p.let_go ? Duration::zero() : rate_limit(p, now);
             limit > Duration::zero()) {
    until = now + limit;
    announce(p, Wait::kRateLimit, until);
  } else {
    if (!p.started && parts_.roster.faces(p.request.target)) parts_.race.on_attempt();
    p.started = p.let_go = true;
    p.wait_until = now;
    p.watch.reset();
    return false;
  }
  Timers& timers = *parts_.context.ports.timers;
  timers.cancel(p.hold_timer);
  p.hold_timer = timers.after(until - now, [this, key] { issue(key); });
  return true;
}

void Origin::schedule(Key key, Time now) {
  Pending& p = pending_.at(key);
  const Request& request = p.request;
  const bool missed = p.start.has_value();
  p.start = Start{now};
  if (request.by_administrator) return;
  const Grace& grace = request.grace;
  const Time ready = grace.kind == Grace::Kind::kNone ? now : std::max(now, p.began + grace.time);
  p.start =
      parts_.roster.faces(request.target) ? parts_.race.start(request, now, ready, missed) : Start{ready};
  // The other node may have the higher priority and go at once. The DC's request tells that in a moment.
  if (p.lacks_priorities) p.start->at += parts_.devices.registry().priority_delay;
  if (ready > now && !p.start->waives_grace)
    p.start->wait = grace.kind == Grace::Kind::kBoot ? Wait::kBoot : Wait::kRestart;
  if (p.start->at <= now) {
    if (p.start->waives_grace)
      parts_.context.log.notice(
          "Not waiting for the daemon of {} to restart: it is this node's turn to fence "
          "(stonith-head-start=turns)",
          request.target);
    return;
  }
  const auto wait = std::chrono::ceil<Milliseconds>(p.start->at - now);
  parts_.context.log.notice("Delaying fencing of {0} by {1} ms {2}. The wait ends early if {0} reads as off",
                            request.target, wait.count(), reason_for(p.start->wait, request.target));
  allow(key, wait + request.timeout);
  p.watch = std::make_unique<PowerWatch>(parts_.context, parts_.devices, request,
                                         [this, key] { hurry(key, "it reads as off"); });
}

Duration Origin::rate_limit(Pending& p, Time now) {
  std::set<std::string> under_way;
  for (const auto& [id, entry] : parts_.orders.entries())
    if (cuts(entry.request.action)) under_way.insert(entry.request.target);
  const std::size_t members = parts_.roster.view().members.size(), nodes = parts_.roster.nodes();
  const Duration wait = brake_.hold(p.request.target, std::move(under_way), members, nodes, now);
  if (wait > Duration::zero() && !std::exchange(p.brake_logged, true)) {
    parts_.context.log.critical(
        "Fencing of {} is held back by the rate limit: more than {} of {} nodes were lost at once; check "
        "the network",
        p.request.target, members, nodes);
  }
  return wait;
}

// Every member can then tell an administrator what the request waits for.
void Origin::announce(Pending& p, Wait wait, Time until) {
  p.wait = wait;
  p.wait_until = until;
  const membership::View& view = parts_.roster.view();
  const auto left = std::chrono::ceil<Milliseconds>(until - parts_.context.now());
  if (view.members.size() > 1 && left > Milliseconds::zero())
    parts_.context.send(Waiting{p.id, view.id, p.request, wait, left});
}

bool Origin::withdraw(const std::string& target) {
  const auto found = std::ranges::find_if(pending_, [&](const auto& entry) {
    const Pending& p = entry.second;
    return p.request.target == target && p.request.grace.kind != Grace::Kind::kNone && p.attempt == 0 &&
           !p.started && p.done.size() == 1;
  });
  if (found == pending_.end()) return false;
  Pending& p = found->second;
  const membership::View& view = parts_.roster.view();
  if (view.members.size() > 1) parts_.context.send(Waiting{p.id, view.id, p.request, Wait::kNone, {}});
  parts_.context.log.info("The waiting request to fence {} is withdrawn", target);
  p.done.clear();
  close(found->first, {});
  return true;
}

// Only the DC's request knows which of two nodes priority-fencing-delay favours, and the other node counts on
// it.
void Origin::adopt_priorities(Key key, const Request& request) {
  Pending& p = pending_.at(key);
  const auto knows = [](const Request& r) { return std::max(r.delay, r.rival_delay) > Milliseconds::zero(); };
  const bool news = p.lacks_priorities || (knows(request) && !knows(p.request));
  if (!news || p.started || !parts_.roster.faces(request.target)) return;
  p.request.delay = request.delay;
  p.request.rival_delay = request.rival_delay;
  p.lacks_priorities = false;
  p.start.reset();
  parts_.context.ports.timers->cancel(p.hold_timer);
  issue(key);
}

void Origin::hurry(Key key, std::string_view why) {
  Pending& p = pending_.at(key);
  const Time now = parts_.context.now();
  if (!p.start || p.start->at <= now) return;
  parts_.context.log.notice("Fencing {} without further delay: {}", p.request.target, why);
  p.start->at = now;
  parts_.context.ports.timers->cancel(p.hold_timer);
  issue(key);
}

}  // namespace systole::stonith
