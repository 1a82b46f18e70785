#include "stonith/sbd/guard.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/mutation.h"
#include "lrmd/invocation.h"
#include "stonith/watchdog/promise.h"

namespace systole::stonith::sbd {
namespace {

constexpr Seconds kArmingPause{2};

}  // namespace

Guard::Guard(Parts parts)
    : parts_(std::move(parts)),
      slots_(*parts_.ports.clock, parts_.log, parts_.disks, parts_.name,
             std::bind_front(&Guard::on_sight, this)),
      standings_(parts_.disks.size()) {
  check(!parts_.disks.empty() && parts_.disks.size() <= kMostDisks && parts_.name.size() <= kLongestName,
        "a guard has one to three disks, and a name that fits into a slot");
  const auto stored = parts_.ports.files->read(parts_.record_path);
  if (!stored && stored.error().code == Errc::kNotFound) {
    first_since_boot_ = !parts_.has_services;
    // The others may count on the reset that the earlier daemon has promised. The factor is for drivers that
    // round up.
    if (parts_.has_services) former_timer_ends_ = parts_.ports.clock->now() + 2 * parts_.former_timeout;
    for (Standing& standing : standings_)
      standing.trust = first_since_boot_ ? Trust::kUnseen : Trust::kCounts;
    return;
  }
  std::set<std::string> paths;
  for (const Disk* disk : parts_.disks) paths.insert(disk->path());
  const BootRecord record = parse_boot_record(stored ? as_text(*stored) : "", paths);
  first_since_boot_ = mutation("sbd-restart-clears");
  inherited_timer_ = record.armed;
  for (std::size_t disk = 0; disk < slots_.size(); ++disk)
    if (record.unproven.contains(slots_.path(disk))) standings_[disk].trust = Trust::kProbation;
}

Guard::~Guard() {
  for (const Timers::Id timer : {timer_, last_chance_}) parts_.ports.timers->cancel(timer);
}

void Guard::start(std::function<bool()> join) {
  join_ = std::move(join);
  tick();
}

void Guard::tick() {
  if (phase_ == Phase::kDoomed || phase_ == Phase::kEnded) return;
  timer_ = parts_.ports.timers->after(kProbeInterval, [this] { tick(); });
  slots_.poll();
  step();
}

void Guard::on_contact(Time sent) {
  if (phase_ != Phase::kGuarding) return;
  contact_ = std::max(sent, contact_.value_or(sent));
  feed();
}

// --- The slots --------------------------------------------------------------------------------------------

void Guard::on_sight(std::size_t disk, Time began, const Sight& sight) {
  if (phase_ == Phase::kDoomed || phase_ == Phase::kEnded || wipes(disk, sight)) return;
  Standing& standing = standings_[disk];
  if (is_order(sight.mail.message)) {
    if (!wipes_as_member(disk, sight)) obey(sight.mail);
    return;
  }
  if (std::exchange(standing.mail, sight.mail) != sight.mail && sight.mail.message == Message::kTest)
    parts_.log.notice("Received the message test from {} on SBD disk {}",
                      lrmd::printable(sight.mail.sender, kLongestName), slots_.path(disk));
  standing.read_at = began;
  raise_trust(disk, sight);
  set_name(disk, sight);
  step();
}

// Whether the slot has a message from before the boot, which is not obeyed.
bool Guard::wipes(std::size_t disk, const Sight& sight) {
  Standing& standing = standings_[disk];
  const bool booting = first_since_boot_ && phase_ == Phase::kWaiting;
  const bool late = standing.trust == Trust::kUnseen || standing.trust == Trust::kWipedLate;
  if (!sight.slot || sight.mail.message == Message::kClear || !(booting || late)) return false;
  standing = {.trust = standing.trust == Trust::kWipedLate ? Trust::kWipedLate : Trust::kUnseen,
              .mail = standing.mail};
  if (parts_.starts_clean && is_order(sight.mail.message)) return true;
  if (std::exchange(standing.mail, sight.mail) != sight.mail) {
    parts_.log.notice("Clearing the message {} from {} on SBD disk {}, because this node has booted since",
                      message_name(sight.mail.message), lrmd::printable(sight.mail.sender, kLongestName),
                      slots_.path(disk));
    // The fencing would be cancelled, and reported as failed, if this node rejoined during the fencer's wait.
    const Duration wait = parts_.pause + sight.header.msgwait + 2 * kProbeInterval;
    if (is_order(sight.mail.message) && !mutation("sbd-restart-clears"))
      fenced_until_ = std::max(fenced_until_, parts_.ports.clock->now() + wait);
  }
  slots_.write(disk, sight.header.mail_at(*sight.slot), encode_mail(sight.header, {}), [this, disk] {
    if (phase_ != Phase::kWaiting) standings_[disk].trust = Trust::kWipedLate;
  });
  return true;
}

// Clears an order that was written while this node could not read the disk. That fencing was cancelled,
// because probes return, and a member's fencer also sends its order through the ring. A new order may be
// overwritten, so the disk renews no lease until a probe has returned that was sent msgwait later.
bool Guard::wipes_as_member(std::size_t disk, const Sight& sight) {
  Standing& standing = standings_[disk];
  const Time now = parts_.ports.clock->now();
  if (phase_ != Phase::kGuarding || !sight.slot || !contact_ || now - *contact_ > 2 * kProbeInterval)
    return false;
  if (!standing.read_at || now - *standing.read_at < sight.header.msgwait) return false;
  if (std::exchange(standing.mail, sight.mail) != sight.mail)
    parts_.log.warning(
        "Clearing the message {} from {} on SBD disk {}, because that fencing has been cancelled",
        message_name(sight.mail.message), lrmd::printable(sight.mail.sender, kLongestName),
        slots_.path(disk));
  standing.wiped_at = Time::max();
  slots_.write(disk, sight.header.mail_at(*sight.slot), encode_mail(sight.header, {}),
               [this, disk] { standings_[disk].wiped_at = parts_.ports.clock->now(); });
  return true;
}

// The disk has just been read without an order.
void Guard::raise_trust(std::size_t disk, const Sight& sight) {
  Standing& standing = standings_[disk];
  if (standing.trust == Trust::kCounts) return;
  if (standing.trust != Trust::kUnseen) {
    standing.trust = Trust::kProbation;
    standing.clear_since = standing.clear_since.value_or(parts_.ports.clock->now());
    // An order that was wiped from this disk is on one of the others by that time.
    const Time spread = *standing.clear_since + sight.header.msgwait;
    for (std::size_t other = 0; other < standings_.size(); ++other)
      if (other != disk && standings_[other].read_at.value_or(Time::min()) < spread) return;
  }
  standing.trust = Trust::kCounts;
  // If this write fails, the next daemon only begins the probation again.
  if (hardware_) (void)store_record(true);
}

// The slot has this node's name while a fencer may count on it, and the retired name from then on.
void Guard::set_name(std::size_t disk, const Sight& sight) {
  const auto write = [&](unsigned slot, const std::string& name) {
    slots_.write(disk, sight.header.name_at(slot), encode_name(sight.header, name));
  };
  if (phase_ == Phase::kRetiring) {
    standings_[disk].released = !sight.can_be_fenced();
    if (sight.slot && !sight.retired) write(*sight.slot, retired_name(parts_.name));
    return;
  }
  // A service that was started by hand has no record, so only the retired slot tells of it.
  if (phase_ == Phase::kWaiting && sight.retired && !first_since_boot_) parts_.has_services = true;
  const std::optional<unsigned> slot = sight.slot ? sight.slot : sight.free;
  const bool unguarded = phase_ == Phase::kWaiting && parts_.has_services;
  if (slot && !sight.can_be_fenced() && !unguarded) write(*slot, parts_.name);
}

std::size_t Guard::count(const std::function<bool(std::size_t)>& wanted) const {
  std::size_t found = 0;
  for (std::size_t disk = 0; disk < standings_.size(); ++disk)
    if (standings_[disk].trust == Trust::kCounts && !slots_.is_duplicate(disk) && wanted(disk)) ++found;
  return found;
}

bool Guard::disks_give_lease(Milliseconds hardware) const {
  const auto timeouts = slots_.timeouts();
  if (!timeouts) return false;
  const Time oldest = parts_.ports.clock->now() - lease_time(timeouts->msgwait, hardware);
  const auto fresh = [&](std::size_t disk) {
    const Standing& standing = standings_[disk];
    return standing.read_at.value_or(Time::min()) >= oldest &&
           (!standing.wiped_at || (contact_ && *contact_ - timeouts->msgwait >= *standing.wiped_at));
  };
  return is_majority(count(fresh), standings_.size());
}

// --- The watchdog -----------------------------------------------------------------------------------------

void Guard::step() {
  if (phase_ == Phase::kWaiting) return try_to_arm();
  feed();
  if (phase_ != Phase::kRetiring) return;
  if (is_majority(count([this](std::size_t disk) { return standings_[disk].released; }), standings_.size())) {
    parts_.log.warning(
        "Services keep running here, so this node's SBD slots are retired: it cannot be fenced through them "
        "until its daemon runs again");
    return disarm();
  }
  if (parts_.ports.clock->now() < retiring_until_) return;
  phase_ = Phase::kEnded;
  parts_.log.critical(
      "Services keep running here, and that could not be recorded on the SBD disks: the watchdog stays armed "
      "and resets this node");
}

// Opening the device feeds it, so that takes a lease like any other feeding.
void Guard::try_to_arm() {
  const Time now = parts_.ports.clock->now();
  const auto timeouts = slots_.timeouts();
  if (!timeouts || timeouts == refused_ || now < std::max({next_attempt_, former_timer_ends_, fenced_until_}))
    return;
  const auto timeout = hardware_timeout(*timeouts);
  const auto has_slot = [this](std::size_t disk) {
    return slots_.last_sight(disk).value_or(Sight()).can_be_fenced();
  };
  const auto has_order = [](const cib::fencing::SbdDisk& disk) {
    return disk.state == cib::fencing::SbdDisk::State::kMessage;
  };
  if (timeout && !disks_give_lease(*timeout)) return;
  if (timeout && !parts_.has_services && !is_majority(count(has_slot), standings_.size())) return;
  if (parts_.starts_clean && std::ranges::any_of(report(), has_order)) return;
  const Result<void> armed =
      timeout
          ? arm(*timeout)
          : fail(Errc::kInvalidConfig, "the disks' watchdog timeout must be at least {} s, and msgwait {} s",
                 kLeastWatchdog.count(), kLeastMsgwait.count());
  if (!armed) {
    next_attempt_ = now + kArmingPause;
    if (std::exchange(problem_, armed.error().message) != armed.error().message)
      parts_.log.error("This node cannot guard its SBD slots, and stays out of the cluster: {}", problem_);
    return;
  }
  phase_ = Phase::kGuarding;
  fed_at_ = now;
  parts_.log.notice("Watchdog armed for the SBD slots with a timeout of {} s; msgwait is {} s",
                    to_ms(hardware_.value_or(WatchdogTimes()).timeout) / 1000, timeouts->msgwait.count());
  fit_pretimeout(timeouts->msgwait);
  if (hardware_ && hardware_->pretimeout > Milliseconds())
    parts_.log.notice("The watchdog has a pretimeout of {} s, so it may end this node {} s after a feeding",
                      to_ms(hardware_->pretimeout) / 1000, to_ms(hardware_->survival()) / 1000);
  if (std::exchange(join_, nullptr)()) return slots_.poll();  // Retired slots are taken back at once.
  // Nothing has been started and no retired slot taken back, so the node is left as it was found.
  phase_ = Phase::kEnded;
  if (!inherited_timer_) disarm();
}

// The record comes first, so that no later daemon clears a slot or opens the device without a lease.
Result<void> Guard::arm(Seconds timeout) {
  if (auto stored = store_record(true); !stored) return stored;
  const Timeouts timeouts = slots_.timeouts().value_or(Timeouts());
  auto hardware = parts_.resetter->arm(timeout);
  if (hardware && is_workable(timeouts.msgwait, hardware->timeout)) {
    hardware_ = *hardware;
    return {};
  }
  if (hardware) {
    refused_ = timeouts;
    if (!inherited_timer_ && !parts_.resetter->disarm()) inherited_timer_ = true;
    hardware =
        fail(Errc::kUnsupported,
             "the watchdog's driver has a timeout of {} s, which is too long for the disks' msgwait of {} s",
             to_ms(hardware->timeout) / 1000, timeouts.msgwait.count());
  }
  if (first_since_boot_ && !inherited_timer_) {
    (void)parts_.ports.files->remove(parts_.record_path);
  } else {
    (void)store_record(inherited_timer_);
  }
  return fail(hardware.error());
}

// Only msgwait could make up for a pretimeout, and the disks were formatted without knowing of it. Dropping
// it feeds the watchdog, so that takes a lease.
void Guard::fit_pretimeout(Seconds msgwait) {
  if (!hardware_ || hardware_->pretimeout == Milliseconds()) return;
  const bool fits =
      hardware_->survival() >= kLeastSurvival && outlasts_pause(msgwait, *hardware_, parts_.pause);
  if (fits || !parts_.resetter->drop_pretimeout()) return;
  parts_.log.warning(
      "Switched the watchdog's pretimeout of {} s off, because it leaves too little of the timeout of {} s "
      "with the disks' msgwait of {} s",
      to_ms(hardware_->pretimeout) / 1000, to_ms(hardware_->timeout) / 1000, msgwait.count());
  hardware_->pretimeout = {};
}

void Guard::feed() {
  const auto timeouts = slots_.timeouts();
  if (!hardware_ || !timeouts || (phase_ != Phase::kGuarding && phase_ != Phase::kRetiring)) return;
  const Time now = parts_.ports.clock->now();
  const bool by_ring = contact_ && now - *contact_ <= lease_time(timeouts->msgwait, hardware_->timeout);
  if (!by_ring && !disks_give_lease(hardware_->timeout)) return warn_of_reset();
  fit_pretimeout(timeouts->msgwait);
  parts_.resetter->feed();
  fed_at_ = now;
  if (!std::exchange(starving_, false)) return;
  parts_.ports.timers->cancel(last_chance_);
  parts_.log.notice("Feeding the watchdog again");
}

void Guard::warn_of_reset() {
  if (std::exchange(starving_, true)) return;
  const Duration left = fed_at_ + hardware_.value_or(WatchdogTimes()).survival() - parts_.ports.clock->now();
  parts_.log.critical(
      "This node cannot read a majority of its SBD disks, and another node may be fencing it: the watchdog "
      "resets it unless that ends within {} ms",
      std::max<std::int64_t>(to_ms(left), 0));
  last_chance_ = parts_.ports.timers->after(left - kLastChance, [this] {
    if (phase_ != Phase::kGuarding || !give_up_) return;
    give_up_();
    gave_up_ = phase_ == Phase::kEnded;
  });
}

void Guard::obey(const Mail& order) {
  if (phase_ == Phase::kDoomed || phase_ == Phase::kEnded) return;
  phase_ = Phase::kDoomed;
  parts_.log.critical("Node {} is fencing this node with the message {}: ending at once",
                      lrmd::printable(order.sender, kLongestName), message_name(order.message));
  // A timer that runs already is left alone, because opening the device would put the reset off.
  if (!hardware_ && !inherited_timer_ && store_record(true)) (void)parts_.resetter->arm(kLeastWatchdog);
  parts_.resetter->end(order.message);
}

void Guard::leave(Leaving how) {
  if (phase_ != Phase::kGuarding) return;
  if (how == Leaving::kIdle || (how == Leaving::kServicesStay && mutation("sbd-slot-kept"))) return disarm();
  if (how == Leaving::kUnsafe) {
    phase_ = Phase::kEnded;
    return parts_.log.critical(
        "Services may still be active here: the watchdog stays armed and resets this node");
  }
  phase_ = Phase::kRetiring;
  retiring_until_ = parts_.ports.clock->now() + kRetiringMost;
  slots_.poll();
}

void Guard::disarm() {
  phase_ = Phase::kEnded;
  if (const auto stopped = parts_.resetter->disarm(); !stopped)
    return parts_.log.error("Could not disarm the watchdog: {}. It resets this node",
                            stopped.error().message);
  hardware_.reset();
  // If this write fails, the next daemon only takes the watchdog for running.
  (void)store_record(false);
  parts_.log.notice("Watchdog disarmed");
}

Result<void> Guard::store_record(bool armed) {
  BootRecord record{.armed = armed};
  for (std::size_t disk = 0; disk < standings_.size(); ++disk)
    if (standings_[disk].trust != Trust::kCounts) record.unproven.insert(slots_.path(disk));
  return parts_.ports.files->write_atomic(parts_.record_path, as_bytes(boot_record_text(record)), 0600);
}

// --- For people -------------------------------------------------------------------------------------------

std::vector<cib::fencing::SbdDisk> Guard::report() const {
  using State = cib::fencing::SbdDisk::State;
  std::vector<cib::fencing::SbdDisk> disks;
  for (std::size_t disk = 0; disk < standings_.size(); ++disk) {
    cib::fencing::SbdDisk& added = disks.emplace_back(slots_.report(disk));
    if (added.state == State::kGood && standings_[disk].trust != Trust::kCounts)
      added.state = State::kProbation;
  }
  return disks;
}

std::string Guard::why_waiting() const {
  if (phase_ == Phase::kDoomed) return "it has been fenced, and is about to be reset";
  if (!problem_.empty()) return problem_;
  if (parts_.ports.clock->now() < former_timer_ends_)
    return "services run here, and it waits for a watchdog that the previous daemon may have left running";
  std::vector<std::string> reasons;
  for (const cib::fencing::SbdDisk& disk : report())
    if (disk.state != cib::fencing::SbdDisk::State::kGood)
      reasons.push_back(fmt::format("{}: {}", disk.path, disk.state_text()));
  if (const Duration left = fenced_until_ - parts_.ports.clock->now(); reasons.empty() && left > Duration())
    return fmt::format("it was fenced through its SBD disks, and gives that fencing {} s more to end",
                       std::chrono::ceil<Seconds>(left).count());
  return fmt::format("it waits for its SBD disks ({})", fmt::join(reasons, "; "));
}

}  // namespace systole::stonith::sbd
