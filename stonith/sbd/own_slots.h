// OwnSlots: reads this node's slot on each disk again and again, and knows the state of each disk. It has one
// request at a time under way on a disk, so a read never overtakes a write.
#pragma once

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "cib/fencing/sbd_report.h"
#include "stonith/sbd/look.h"
#include "stonith/sbd/timing.h"

namespace systole::stonith::sbd {

class OwnSlots {
 public:
  // The read of disk number `disk` that was asked for at `began` has ended well. May be empty.
  using Seen = std::function<void(std::size_t disk, Time began, const Sight& sight)>;
  static constexpr Seconds kHangsAfter{3};  // Only for reports.

  OwnSlots(const Clock& clock, Logger log, const std::vector<Disk*>& disks, std::string node, Seen seen = {});

  void poll();  // Each disk that has no request under way.
  // From `seen` only. `then` is called when the write has ended, also with a failure.
  void write(std::size_t disk, std::uint64_t offset, Bytes sector, std::function<void()> then = {});

  std::size_t size() const { return disks_.size(); }
  const std::string& path(std::size_t disk) const { return disks_[disk].port->path(); }
  const std::optional<Sight>& last_sight(std::size_t disk) const { return disks_[disk].sight; }
  bool is_duplicate(std::size_t disk) const;  // An earlier path leads to the same disk.
  std::optional<Timeouts> timeouts() const;   // The shortest of all disks that have ever been read.
  cib::fencing::SbdDisk report(std::size_t disk) const;

 private:
  struct Entry {
    Disk* port;
    std::optional<Time> busy_since{};
    std::optional<Sight> sight{};  // The last that was read.
    std::string read_error{}, write_error{};
    std::string logged{};  // The last problem in the log.
  };
  void poll(std::size_t disk);
  std::string problem(std::size_t disk) const;  // Empty: there is none.
  void log_change(std::size_t disk);

  const Clock& clock_;
  Logger log_;
  std::string node_;
  Seen seen_;
  std::vector<Entry> disks_;
  Lifetime alive_;
};

}  // namespace systole::stonith::sbd
