// deliver(): the fencer's first two steps in docs/design/sbd.md. It finds a node's slots, writes a message on
// a majority of the disks, and reads it back. A step begins when enough disks have finished the one before,
// so a disk that hangs delays nothing.
#pragma once

#include <optional>

#include "base/ports.h"
#include "stonith/sbd/ports.h"

namespace systole::stonith::sbd {

struct Delivery {
  std::vector<Disk*> disks;  // They must outlive their requests.
  std::string target;        // Empty, without `mail`: it is enough that the disks can be read.
  std::optional<Mail> mail;  // Nothing: only the first step is taken.
  // The UUIDs of the disks that the target reads, if it has reported them. A majority of these is needed too.
  std::optional<std::vector<std::string>> targets_disks{};
  Milliseconds patience{};         // For all steps together.
  Milliseconds longest_msgwait{};  // With a longer one the fencing could not succeed, and nothing is written.
  std::function<bool()> wanted{};  // Once it is false, nothing more is begun.
};

// Calls `done` once, on a later turn, with the longest msgwait of the disks that have the message.
void deliver(Timers& timers, Delivery delivery, std::function<void(Result<Seconds>)> done);

}  // namespace systole::stonith::sbd
