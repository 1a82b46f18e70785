// Checker: runs a set of health checks concurrently, each at its interval, on the caller's event loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "balancer/config/check.h"
#include "base/check_state.h"
#include "base/log.h"
#include "base/result.h"

namespace systole::balancer {

// Names a check for as long as it stays in the set. Never reused.
using CheckId = std::uint64_t;

struct CheckResult {
  bool healthy = false;
  std::string reason;                  // One short line of printable ASCII: "Connection refused".
  std::optional<int> weight;           // From a dynamic external check: replaces the configured weight.
  std::int64_t weight_adjustment = 0;  // From a dynamic file check: added to the weight.
  // These two are for the checks of resources. A director takes an impaired server out like any other.
  Impairment impairment = Impairment::kNone;
  std::int64_t certificate_expires = 0;  // As in CheckState.
};

// Why the check can never pass (a bad regular expression, an unknown user, oracle), if so. Sends nothing.
Result<void> validate_check(const Check& check);

class Checker {
 public:
  // Called from process() after every run of a check, changed or not. It must not call set(). A run that the
  // director itself could not make (no descriptors, memory or processes) is logged and gives no result.
  using OnResult = std::function<void(CheckId, const CheckResult&)>;

  // Raises the process's soft limit of descriptors to the hard one, and ignores SIGPIPE. The caller must not
  // ignore SIGCHLD or wait for children that are not its own.
  static Result<std::unique_ptr<Checker>> create(Logger log, OnResult on_result);
  virtual ~Checker() = default;

  // Replaces the set, and returns the id of each check, in order. Equal checks get one id. A check that was
  // in the set before keeps its id, its schedule and its run in progress.
  virtual std::vector<CheckId> set(const std::vector<const Check*>& checks) = 0;

  // Call process() whenever this descriptor is readable. It is owned by the checker.
  virtual int descriptor() const = 0;
  virtual void process() = 0;  // Does not block.
};

}  // namespace systole::balancer
