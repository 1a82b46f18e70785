// Whether an instance of a service works. Health, explain, the predictions, the checks before a disruption
// and the console all take the answer from here, so that they cannot disagree. Pure.
#pragma once

#include <cstdint>
#include <span>

#include "pengine/config/basics.h"

namespace systole::pengine {

// From the worst to the best.
enum class Condition : std::uint8_t {
  kStopped,
  kLost,     // Its node is lost, and has not been fenced.
  kFailed,   // Also if the cluster does nothing about it: with on-fail=ignore, or while it counts failed
             // checks.
  kUnknown,  // It may or may not have survived a failed stop.
  kStopping,
  kStarting,  // A start is complete only when the resource's health check has passed.
  kEnded,     // It has no monitor, and its program has ended without an error. It still counts as started.
  kWorking,
};
const char* condition_name(Condition condition);  // "stopped", "lost" and so on.

// Of one instance on one node.
struct InstanceVerdict {
  Condition condition = Condition::kStopped;
  bool primary = false;      // It works as the primary: it is promoted, and is not changing its role.
  bool fails_check = false;  // Of kFailed: its health check fails, and its monitor does not yet.
  bool unmonitored = false;  // Of kWorking: no monitor would notice if it did not.
  auto operator<=>(const InstanceVerdict&) const = default;
};
InstanceVerdict best_of(std::span<const InstanceVerdict> verdicts);

namespace engine {
struct Activity;
struct Cluster;
InstanceVerdict verdict_on(const Cluster& cluster, ResourceId instance, const Activity& at);
}  // namespace engine

}  // namespace systole::pengine
