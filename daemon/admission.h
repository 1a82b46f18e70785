// Admission: when a daemon that has just started may join the cluster, and what it says until then.
//
// It first waits out an absence after a crash, or else SBD_DELAY_START. A daemon that reads SBD slots then
// waits until its guard has armed the watchdog.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/log.h"
#include "base/ports.h"
#include "controller/local/crash_record.h"
#include "daemon/service_notifier.h"
#include "stonith/sbd/guard.h"

namespace systole::daemon {

class Admission {
 public:
  struct Parts {
    Clock& clock;
    Timers& timers;
    Logger log;
    std::function<Result<void>()> join;                                // Called at most once.
    std::function<void(const Error&)> join_failed;                     // After a wait. The daemon has to end.
    std::function<std::unique_ptr<stonith::sbd::Guard>()> make_guard;  // Empty unless it reads SBD slots.
  };

  explicit Admission(Parts parts) : parts_(std::move(parts)) {}

  // If there is nothing to wait for, it joins at once and returns the result.
  Result<void> begin(const std::optional<controller::Absence>& absence, Duration rest_of_boot_delay);

  stonith::sbd::Guard* guard() const { return guard_.get(); }  // Null until the wait for the disks begins.

  // These four count only until the daemon has joined.
  std::string why_absent() const;
  Error refusal() const;  // The answer to a tool.
  bool may_run_resources() const { return awaits_fencing() || (guard_ && guard_->found_services()); }
  ServiceNotifier::State state() const;

 private:
  bool awaits_fencing() const { return !absence_reason_.empty(); }
  void join_after(Duration time);
  void join_when_guarded();
  bool join_or_end();

  Parts parts_;
  std::unique_ptr<stonith::sbd::Guard> guard_;
  Time absent_until_{};
  std::string absence_reason_;
  bool joined_ = false;
  bool disks_overdue_ = false;  // The wait for them has outlasted an ordinary start.
};

}  // namespace systole::daemon
