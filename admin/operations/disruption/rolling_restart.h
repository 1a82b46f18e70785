// Carries out a rolling restart. It asks the cluster to restart one server after the other.
#pragma once

#include <functional>

#include "admin/operations/disruption/rolling_plan.h"
#include "admin/session/session.h"

namespace systole::crm {

struct RollingPorts {
  std::function<LocalTime()> now;
  std::function<void(const std::string&)> tell;  // Gets a sentence on each step.
  std::function<bool(Duration)> pause;           // False: a person has asked it to stop.
};

// It succeeds only if every server is ready in the end, and none has a pending restart.
Result<void> restart_rolling(cli::Session& session, const RollingPlan& plan, const RollingPorts& ports);

}  // namespace systole::crm
