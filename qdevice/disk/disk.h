// Disk: the port of a quorum disk, and the real one: a shared block device, or a file, with a header and a
// slot for each node. It reads and writes past every cache (O_DIRECT, O_DSYNC), on a thread of its own,
// because they may hang for ever.
//
// Layout in blocks of kSlotSize bytes: the header (made by `make`), then the slots of nodes 1 to kMaxNodes,
// each at the place of its id: nodes whose nodelists differ for a while see each other all the same.
//
// A disk whose header or slots have a newer format is refused with kUnsupported and left unchanged, except by
// `make` with `force`.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/ports.h"
#include "base/result.h"
#include "membership/wire.h"
#include "qdevice/disk/disk_slot.h"

namespace systole::qdevice {

class Disk {
 public:
  // Errors: kNotFound, kIo; kInvalidConfig for what was not made a quorum disk of this cluster, with the
  // remedy. Its thread begins with the first round.
  static Result<std::unique_ptr<Disk>> open(const std::string& path, const std::string& cluster);
  // For a node that starts: a disk that is missing, fails or hangs may become usable later. Until then its
  // rounds fail. A process of its own opens it, with the rights that the caller has now. Error:
  // kInvalidConfig alone, as above, if the disk was read within `patience`.
  static Result<std::unique_ptr<Disk>> await(const std::string& path, const std::string& cluster,
                                             Milliseconds patience);
  // Erases the first kArea bytes of `path`, a block device or a file, and makes it a quorum disk of
  // `cluster`. Errors: kInvalidArgument for what is neither; kDenied, with nothing changed, where other data
  // lies on it or it is mounted; kNotFound; kIo.
  static constexpr std::size_t kArea = (1 + membership::kMaxNodes) * kSlotSize;
  struct Making {
    bool force = false;      // Whatever lies on it.
    std::uint64_t size = 0;  // Bytes of a file that is not there yet, to be made; 0: it is there.
  };
  static Result<void> make(const std::string& path, const std::string& cluster, Making how);
  // The node that writes its slot on it within `patience`, if one does: a cluster uses it. Blocks; at once
  // where no slot was ever written, else `waits` is called first. Errors: kIo.
  static constexpr Milliseconds kLongestInterval{30000};
  static Result<std::optional<NodeId>> writer(const std::string& path, Milliseconds patience,
                                              const std::function<void()>& waits);
  // What lies on it, as mkqdisk -L shows it. Errors: kIo, kInvalidConfig.
  static Result<std::string> describe(const std::string& path);
  // The quorum disks of `cluster`, or of any for "", among the block devices that `partitions` names, which
  // lie in `folder`. What cannot be read is none.
  static std::vector<std::string> find(const std::string& cluster,
                                       const std::string& partitions = "/proc/partitions",
                                       const std::string& folder = "/dev");

  virtual ~Disk() = default;  // Does not wait for what hangs.

  // Writes `slot`, if there is one, into the place of its node, then reads all; `done` comes on `timers`'
  // loop: the slots that are not empty, or nothing when the disk failed. One at a time.
  virtual void round(Timers& timers, const std::optional<Slot>& slot,
                     std::function<void(std::optional<std::map<NodeId, SlotRead>>)> done) = 0;
  // Why a round failed last; empty: none did.
  virtual std::string problem() const = 0;
  virtual bool uncached() const = 0;  // After a good round: O_DIRECT; not every filesystem can.
};

}  // namespace systole::qdevice
