// What shared-disk fencing needs of the world, and what it offers to the fencer.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "stonith/sbd/layout.h"
#include "stonith/watchdog/device.h"

namespace systole::stonith::sbd {

constexpr std::size_t kMostDisks = 3;
constexpr bool is_majority(std::size_t some, std::size_t all) { return 2 * some > all; }

// A shared disk, past every cache. Offsets and sizes are whole sectors. Requests are carried out one after
// the other, and each may hang for ever. `done` comes on the main loop, never from inside the call.
class Disk {
 public:
  virtual ~Disk() = default;
  virtual const std::string& path() const = 0;
  virtual void read(std::uint64_t offset, std::size_t size, std::function<void(Result<Bytes>)> done) = 0;
  virtual void write(std::uint64_t offset, Bytes content, std::function<void(Result<void>)> done) = 0;
};

// This machine's ways to end itself.
class Resetter {
 public:
  virtual ~Resetter() = default;
  // These four are WatchdogDevice's, with the timeout to ask the driver for.
  virtual Result<WatchdogTimes> arm(Seconds timeout) = 0;
  virtual bool drop_pretimeout() = 0;
  virtual void feed() = 0;
  virtual Result<void> disarm() = 0;
  // Carries the order out at once, if it can. It never stops the watchdog without ending the machine.
  virtual void end(Message order) = 0;
};

// What stands behind the device type stonith:sbd.
class Sender {
 public:
  struct Order {
    std::string action;  // "off", "reboot" or "monitor".
    std::string target;  // For "monitor" it may be empty; otherwise that checks the target's slots too.
    Milliseconds timeout{};
    std::function<bool()> wanted;  // Once it is false, no further write is begun.
  };
  virtual ~Sender() = default;
  // Calls `done` at most once, on a later turn. The caller keeps the timeout.
  virtual void run(Order order, std::function<void(Result<void>)> done) = 0;
};

class Guard;

// This node's disks, as its administrator has set them up.
struct Local {
  std::vector<Disk*> disks;
  Guard* guard = nullptr;  // Null: the daemon does not read this node's slots. The program sbd may.
};

}  // namespace systole::stonith::sbd
