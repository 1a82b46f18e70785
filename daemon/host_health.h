// HostHealth: answers the other members when they ask what health finds on this host.
#pragma once

#include <vector>

#include "controller/health/health_alerts.h"
#include "ipc/systole.pb.h"

namespace systole::daemon {

// A check runs a program, and a roll asks again and again. So those who ask at the same time share one check,
// and its answer is given out for a short while.
class HostHealth {
 public:
  using Respond = std::function<void(const ipc::Response&)>;
  static constexpr Seconds kFreshFor{2};

  HostHealth(const Clock& clock, controller::health::Check check) : clock_(clock), check_(std::move(check)) {}

  void answer(const Respond& respond);

 private:
  const Clock& clock_;
  controller::health::Check check_;
  std::vector<Respond> waiting_;  // Not empty exactly while a check runs.
  ipc::Response last_;
  std::optional<Time> checked_at_;
  Lifetime alive_;
};

}  // namespace systole::daemon
