#include "stonith/power/early_query.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace systole::stonith {
namespace {

using QueriedPower = EarlyQuery::Reading::Power;

// A node that lost power during its check is reported as silent within this time.
constexpr Seconds kSilenceShowsWithin{3};
// A member that is still heard this long after its fencing was not hit by it.
constexpr Seconds kFencedFallsSilent{1};
// Members are reported one after another, so a node that is cut off asks about this many before it can tell.
constexpr std::size_t kMostSilentMembers = 4;

std::string device_names(const std::vector<PowerSwitch>& switches) {
  std::string names;
  for (const PowerSwitch& each : switches) names += (names.empty() ? "" : ", ") + each.device;
  return names;
}

}  // namespace

EarlyQuery::EarlyQuery(Ports ports, Logger log, std::string node_name, Effects effects)
    : ports_(ports), log_(std::move(log)), name_(std::move(node_name)), effects_(std::move(effects)) {}

EarlyQuery::~EarlyQuery() {
  in_view_.end();
  ports_.timers->cancel(review_timer_);
}

// All checks are repeated: the node that has left may be the one whose outlet a device really reads.
void EarlyQuery::on_view(const membership::View& view, const std::vector<std::string>& names) {
  in_view_ = Lifetime();
  checking_ = false;
  members_.clear();
  for (std::size_t i = 0; i < view.members.size() && i < names.size(); ++i) {
    members_.push_back({view.members[i], names[i]});
    if (std::ranges::count(silence_.members, view.members[i]) != 0)
      members_.back().silent_since = silence_.number;
  }
  ports_.timers->cancel(std::exchange(review_timer_, 0));
  on_change();
}

void EarlyQuery::on_change() {
  review_pause_ = kSettle;
  review_after(kSettle);
}

EarlyQuery::Member* EarlyQuery::find(NodeLife life) {
  const auto found = std::ranges::find(members_, life, &Member::life);
  return found == members_.end() ? nullptr : &*found;
}

// Empty unless this node is the one that asks: the first other member that may use all of the devices.
std::vector<PowerSwitch> EarlyQuery::own_switches(const Member& target) const {
  if (target.name == name_) return {};
  std::vector<PowerSwitch> switches = effects_.switches(target.name);
  const auto asker = std::ranges::find_if(members_, [&](const Member& member) {
    const auto banned = [&](const PowerSwitch& each) { return each.banned_nodes.contains(member.name); };
    return member.life != target.life && std::ranges::none_of(switches, banned);
  });
  if (asker == members_.end() || asker->name != name_) return {};
  return switches;
}

// An agent whose answer is no longer needed is not killed: it would leave a session open on the device.
void EarlyQuery::read(const Member& target, std::function<void(Member&, const Verdict&)> done) {
  struct Tally {
    std::size_t asked = 0, answered = 0, on = 0;
    Verdict verdict;
    std::function<void(Member&, const Verdict&)> done;
  };
  const auto tally = std::make_shared<Tally>(Tally{target.checked.size(), 0, 0, {}, std::move(done)});
  for (const PowerSwitch& each : target.checked) {
    const auto count = [this, tally, valid = in_view_.watch(), life = target.life,
                        device = each.device](const Reading& reading) {
      if (!valid) return;
      Verdict& verdict = tally->verdict;
      if (reading.power == QueriedPower::kOn) ++tally->on;
      if (reading.power == QueriedPower::kOff) verdict.off.push_back(device);
      if (reading.power == QueriedPower::kUnknown && verdict.problem.empty())
        verdict.problem = fmt::format("device {}: {}", device, reading.problem);
      if (++tally->answered < tally->asked) return;
      if (tally->on == tally->asked) verdict.power = QueriedPower::kOn;
      if (verdict.off.size() == tally->asked) verdict.power = QueriedPower::kOff;
      if (Member* member = find(life)) tally->done(*member, verdict);
    };
    effects_.ask(each.device, target.name, kTimeout, count);
  }
}

// --- Checks of running nodes ------------------------------------------------------------------------------

void EarlyQuery::review_after(Duration delay) {
  const Time at = ports_.clock->now() + delay;
  if (silence_.number == 0 || (review_timer_ != 0 && review_at_ <= at)) return;
  ports_.timers->cancel(review_timer_);
  review_at_ = at;
  review_timer_ = ports_.timers->after(delay, [this] {
    review_timer_ = 0;
    review_after(std::exchange(review_pause_, std::min(2 * review_pause_, kReviewEvery)));
    check_next();
  });
}

// One node at a time, and none while a member is silent: the devices may be needed for fencing soon.
void EarlyQuery::check_next() {
  if (checking_ || !silence_.members.empty() || !effects_.enabled()) return;
  const Time now = ports_.clock->now();
  for (Member& member : members_) {
    std::vector<PowerSwitch> switches = own_switches(member);
    const bool same = switches == member.checked;
    if (same && now - member.checked_at < kCheckEvery) continue;
    member.seen_on = member.seen_on && same;
    member.checked = std::move(switches);
    member.checked_at = now;
    if (member.checked.empty()) continue;
    checking_ = true;
    return read(member, [this](Member& target, const Verdict& verdict) {
      checking_ = false;
      checked(target, verdict);
      check_next();
    });
  }
}

void EarlyQuery::checked(Member& member, const Verdict& verdict) {
  const bool before = std::exchange(member.seen_on, verdict.power == QueriedPower::kOn);
  if (member.seen_on && !before) {
    log_.info("Early power query is ready for {}: it reads as on ({})", member.name,
              device_names(member.checked));
  }
  if (!verdict.problem.empty())
    log_.info("Early power query is not available for {}: {}", member.name, verdict.problem);
  if (!verdict.off.empty()) warn_if_still_heard(member, verdict.off);
}

void EarlyQuery::warn_if_still_heard(const Member& member, const std::vector<std::string>& devices) {
  ports_.timers->after(kSilenceShowsWithin, [this, valid = in_view_.watch(), life = member.life, devices] {
    const Member* target = valid ? find(life) : nullptr;
    if (target == nullptr || target->silent_since != 0) return;
    log_.warning(
        "Node {} is running, but fencing device {} reads it as off: check its power feeds, the cabling and "
        "pcmk_host_map",
        target->name, fmt::join(devices, ", "));
  });
}

// --- Queries about silent nodes ---------------------------------------------------------------------------

void EarlyQuery::on_silence(const membership::Silence& silence) {
  silence_ = silence;
  std::vector<Member*> silent;
  for (Member& member : members_) {
    if (std::ranges::count(silence.members, member.life) == 0) {
      member.silent_since = 0;
      member.reads_off = false;
      continue;
    }
    if (member.silent_since == 0) {
      member.silent_since = silence.number;
      member.reads_off = member.fenced_at && ports_.clock->now() - *member.fenced_at < kFencedFallsSilent;
    }
    silent.push_back(&member);
  }
  if (silent.empty()) return review_after(kSettle);
  // If many members are silent, this node is probably the one that is cut off.
  if (silent.size() > std::min(kMostSilentMembers, members_.size() / 2) || !effects_.enabled()) return;
  const auto usable = [this](const Member* member) {
    return member->seen_on && own_switches(*member) == member->checked;
  };
  if (std::ranges::all_of(silent, usable)) {
    for (Member* member : silent) {
      if (may_query(*member)) query(*member);
    }
  }
  drop_if_all_off();
}

void EarlyQuery::on_switched_off(NodeLife life) {
  Member* member = find(life);
  if (member == nullptr) return;
  member->fenced_at = ports_.clock->now();
  member->reads_off = member->silent_since != 0;
  if (member->reads_off) drop_if_all_off();
}

bool EarlyQuery::may_query(const Member& member) const {
  return !member.reads_off && (!member.queried_at || ports_.clock->now() - *member.queried_at >= kQueryPause);
}

void EarlyQuery::query(Member& member) {
  member.queried_at = ports_.clock->now();
  read(member, [this, since = member.silent_since](Member& target, const Verdict& verdict) {
    if (verdict.power != QueriedPower::kOff) {
      return log_.info("Node {} fell silent, but does not read as off{}{}", target.name,
                       verdict.problem.empty() ? "" : ": ", verdict.problem);
    }
    if (target.silent_since != since) {
      // It was heard after the question, so the devices are wrong. The next check may clear them.
      target.seen_on = false;
      return warn_if_still_heard(target, verdict.off);
    }
    target.reads_off = true;
    drop_if_all_off();
  });
}

// Not while another silent member may only be paused: without the wait for `consensus`, a new membership
// would not give it its whole time.
void EarlyQuery::drop_if_all_off() {
  const auto off = [this](NodeLife life) {
    const Member* member = find(life);
    return member != nullptr && member->reads_off;
  };
  if (!std::ranges::all_of(silence_.members, off) || !effects_.enabled()) return;
  for (const Member& member : members_) {
    if (!member.reads_off) continue;
    log_.notice("Node {} is silent and reads as off ({}): not waiting for it", member.name,
                member.fenced_at ? "it was just fenced" : device_names(member.checked));
  }
  effects_.drop_silent(silence_.number);
}

}  // namespace systole::stonith
