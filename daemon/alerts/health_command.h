// HealthCommand: evaluates health for alerts by running `crm cluster health`, so that alerts say what the
// command says, and its work and its faults stay outside the daemon.
#pragma once

#include "base/paths.h"
#include "controller/health/health_alerts.h"

namespace systole::daemon {

class HealthCommand {
 public:
  static constexpr Seconds kTimeout{60};

  // `processes` must run programs as a user who may use the local API. Only root sees all of a host.
  HealthCommand(Timers& timers, Processes& processes, Paths paths, std::string node_name,
                controller::AlertQueue::Environment environment);

  void check(controller::health::Extras extras, controller::health::Checked done);  // A health::Check.

 private:
  Timers& timers_;
  Processes& processes_;
  Paths paths_;
  std::string node_name_;
  controller::AlertQueue::Environment environment_;
  Lifetime alive_;
};

}  // namespace systole::daemon
