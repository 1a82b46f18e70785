#include "stonith/sbd/own_slots.h"

#include <utility>

#include "base/check.h"

namespace systole::stonith::sbd {

OwnSlots::OwnSlots(const Clock& clock, Logger log, const std::vector<Disk*>& disks, std::string node,
                   Seen seen)
    : clock_(clock), log_(std::move(log)), node_(std::move(node)), seen_(std::move(seen)) {
  for (Disk* disk : disks) disks_.push_back({disk});
}

void OwnSlots::poll() {
  for (std::size_t disk = 0; disk < disks_.size(); ++disk) {
    log_change(disk);
    poll(disk);
  }
}

void OwnSlots::poll(std::size_t disk) {
  Entry& entry = disks_[disk];
  if (entry.busy_since) return;
  entry.busy_since = clock_.now();
  look(*entry.port, node_, entry.sight ? entry.sight->slot : std::nullopt,
       [this, alive = alive_.watch(), disk](const Result<Sight>& sight) {
         if (!alive) return;
         Entry& asked = disks_[disk];
         const Time began = std::exchange(asked.busy_since, std::nullopt).value_or(Time());
         asked.read_error = sight ? "" : sight.error().message;
         if (!sight) return;
         asked.sight = *sight;
         if (seen_) seen_(disk, began, *sight);
         if (alive && !asked.busy_since) asked.write_error.clear();  // No write is needed any more.
       });
}

void OwnSlots::write(std::size_t disk, std::uint64_t offset, Bytes sector, std::function<void()> then) {
  Entry& entry = disks_[disk];
  check(!entry.busy_since, "a slot is written only between two reads");
  entry.busy_since = clock_.now();
  entry.port->write(
      offset, std::move(sector),
      [this, alive = alive_.watch(), disk, then = std::move(then)](const Result<void>& written) {
        if (!alive) return;
        disks_[disk].busy_since.reset();
        disks_[disk].write_error = written ? "" : written.error().message;
        if (then) then();
      });
}

bool OwnSlots::is_duplicate(std::size_t disk) const {
  const auto uuid = [this](std::size_t of) {
    const std::optional<Sight>& sight = disks_[of].sight;
    return sight ? sight->header.uuid_text() : std::string();
  };
  for (std::size_t earlier = 0; earlier < disk; ++earlier)
    if (!uuid(disk).empty() && uuid(disk) == uuid(earlier)) return true;
  return false;
}

std::optional<Timeouts> OwnSlots::timeouts() const {
  std::optional<Timeouts> shortest;
  for (const Entry& entry : disks_) {
    if (!entry.sight) continue;
    const Timeouts own{entry.sight->header.watchdog, entry.sight->header.msgwait};
    const Timeouts other = shortest.value_or(own);
    shortest = Timeouts{std::min(own.watchdog, other.watchdog), std::min(own.msgwait, other.msgwait)};
  }
  return shortest;
}

std::string OwnSlots::problem(std::size_t disk) const {
  const Entry& entry = disks_[disk];
  if (entry.busy_since && clock_.now() - *entry.busy_since > kHangsAfter) return "it does not answer";
  if (!entry.read_error.empty()) return entry.read_error;
  if (!entry.write_error.empty()) return entry.write_error;
  if (is_duplicate(disk)) return "it has the UUID of another disk in the list, and counts only once";
  if (entry.sight && !entry.sight->slot && !entry.sight->free) return "all its slots are taken";
  return {};
}

void OwnSlots::log_change(std::size_t disk) {
  const std::string now = problem(disk);
  if (std::exchange(disks_[disk].logged, now) == now) return;
  if (now.empty()) return log_.notice("SBD disk {} works again", path(disk));
  log_.warning("SBD disk {} cannot be used: {}", path(disk), now);
}

cib::fencing::SbdDisk OwnSlots::report(std::size_t disk) const {
  using State = cib::fencing::SbdDisk::State;
  const std::optional<Sight>& sight = disks_[disk].sight;
  cib::fencing::SbdDisk report{.path = path(disk), .problem = problem(disk)};
  report.state = !report.problem.empty()         ? State::kFailed
                 : !sight                        ? State::kUnread
                 : !sight->can_be_fenced()       ? State::kNoSlot
                 : is_order(sight->mail.message) ? State::kMessage
                                                 : State::kGood;
  if (!sight) return report;
  report.uuid = sight->header.uuid_text();
  report.watchdog = sight->header.watchdog;
  report.msgwait = sight->header.msgwait;
  return report;
}

}  // namespace systole::stonith::sbd
