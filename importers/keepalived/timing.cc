#include "importers/keepalived/timing.h"

namespace systole::importers {
namespace {

using balancer::Block;
using balancer::Statement;

constexpr std::int64_t kUsualBackupPriority = 100;
constexpr Milliseconds kShortestToken{100}, kLongestToken{3'600'000};
// A shorter rest of the token dates a silence more exactly, and costs idle nodes more processor time.
constexpr Milliseconds kShortestHold{10}, kLongestHold{180};
// After the token's loss, the ring calls a silent member for at least so long.
constexpr Milliseconds kLastCalls{20};

// The instance's own setting, or else its default in global_defs.
const Statement* inherited_setting(const Statement& root, Block& instance, const std::string& keyword) {
  if (const Statement* own = instance.last(keyword)) return own;
  const Statement* found = nullptr;
  for (const Statement* globals : Block(root).all("global_defs")) {
    if (const Statement* global = Block(*globals).last("vrrp_" + keyword)) found = global;
  }
  return found;
}

bool advertises_ipv6(Block& instance) {
  const Statement* addresses = instance.last("virtual_ipaddress");
  return instance.last("native_ipv6") != nullptr ||
         (addresses != nullptr && !addresses->block.empty() &&
          addresses->block[0].words[0].find(':') != std::string::npos);
}

}  // namespace

// The master-down interval (RFC 5798, 6.1) counts from the last advertisement, which may be a whole interval
// old when the master falls silent.
Milliseconds silence_survived(const VrrpTimers& timers) {
  return timers.interval * (timers.missed_adverts - 1) + timers.skew_unit * (256 - timers.priority) / 256;
}

VrrpTimers read_timers(Translation& translation, const Statement& root, Block& instance,
                       std::int64_t priority) {
  const bool version3 =
      text_in(inherited_setting(root, instance, "version")) == "3" || advertises_ipv6(instance);
  const Statement* setting = instance.last("advert_int");
  const std::string& place = (setting != nullptr ? *setting : instance.statement()).place;
  const Milliseconds written = timer_in(setting, Seconds(1)), step(version3 ? 10 : 1000);
  const Milliseconds interval =
      written.count() == 0 ? Seconds(1) : std::max(step, (written + step / 2) / step * step);
  if (interval != written) {
    translation.warn(place,
                     "advert_int is taken as {} ms: VRRP version {} needs a positive multiple of {} ms",
                     interval.count(), version3 ? 3 : 2, step.count());
  }
  return {
      place,
      interval,
      version3 ? interval : Seconds(1),
      balancer::number_in<std::int64_t>(inherited_setting(root, instance, "down_timer_adverts"), 3, 1, 100),
      priority,
      version3 ? 3 : 2};
}

void set_ring_timers(Translation& translation, std::vector<VrrpTimers> instances, bool each_node) {
  Membership& membership = translation.membership();
  membership.wait_for_consensus = false;
  if (instances.empty()) return;
  if (!each_node) {
    for (VrrpTimers& timers : instances) timers.priority = std::min(timers.priority, kUsualBackupPriority);
  }
  const VrrpTimers slowest = std::ranges::max(instances, {}, silence_survived);
  const Milliseconds wanted = silence_survived(slowest);
  // The token may have rested for `hold` when the silence begins.
  const Milliseconds hold = std::clamp(slowest.interval / 10, kShortestHold, kLongestHold);
  membership.hold = hold;
  membership.token = std::clamp(wanted + hold - kLastCalls, kShortestToken, kLongestToken);
  const Milliseconds survived = *membership.token - hold + kLastCalls;
  const std::string comparison = fmt::format(
      "a silent node is given up after about {} to {} ms, and with keepalived after {} to {} ms "
      "if the backup has priority {}",
      survived.count(), (survived + hold).count(), wanted.count(), (wanted + slowest.interval).count(),
      slowest.priority);
  if (survived == wanted) {
    translation.note(slowest.place, "{}; raise token in corosync.conf if nodes stall for that long",
                     comparison);
  } else {
    translation.warn(slowest.place, "{}; token in corosync.conf is at its limit", comparison);
  }
  for (const VrrpTimers& timers : instances) {
    if (timers.interval == slowest.interval && timers.missed_adverts == slowest.missed_adverts) continue;
    translation.warn(timers.place,
                     "this instance gets the slower timers of {}, because the cluster has one token",
                     slowest.place);
  }
}

}  // namespace systole::importers
