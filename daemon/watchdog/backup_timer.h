// BackupTimer: the time at which this host's watchdog must have reset it. The daemon moves that time with
// each feeding, and the process of its DeviceOpener resets the host when it has passed. So that also happens
// while the daemon hangs, and after it has ended.
//
// The time is in a file that both processes map. The next daemon maps the same file, so its first feeding
// calls off the reset that its predecessor has left pending.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "base/time.h"

namespace systole::daemon {

class BackupTimer {
 public:
  // Make it before the fork. If `file` cannot be had, as on a full file system, the timer ends with the
  // daemon.
  explicit BackupTimer(const std::string& file);
  ~BackupTimer();
  BackupTimer(const BackupTimer&) = delete;
  BackupTimer& operator=(const BackupTimer&) = delete;

  // For the daemon. `timeout` is the watchdog's.
  void restart(Time now, Milliseconds timeout);
  void stop();

  // For the process that watches.
  std::optional<Time> deadline() const;
  bool expires(Time now);  // True once for each deadline.
  void on_daemon_ended();

 private:
  using Cell = std::atomic<std::int64_t>;  // Nanoseconds of the monotonic clock; 0: the timer is stopped.
  static_assert(Cell::is_always_lock_free, "processes share it");

  Cell* cell_ = nullptr;
  bool in_file_ = false;
  std::int64_t ignored_ = 0;          // It has expired, or was found at the start and may be of another boot.
  std::optional<std::int64_t> left_;  // By the daemon that has ended. Any other value is its successor's.
};

}  // namespace systole::daemon
