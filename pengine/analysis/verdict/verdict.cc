#include "pengine/analysis/verdict/verdict.h"

#include <algorithm>
#include <array>
#include <utility>

#include "pengine/observed/observed.h"

namespace systole::pengine {

const char* condition_name(Condition condition) {
  constexpr std::array kNames{"stopped",  "lost",     "failed", "unknown",
                              "stopping", "starting", "ended",  "working"};
  return kNames.at(std::to_underlying(condition));
}

InstanceVerdict best_of(std::span<const InstanceVerdict> verdicts) {
  return verdicts.empty() ? InstanceVerdict() : std::ranges::max(verdicts);
}

InstanceVerdict engine::verdict_on(const Cluster& cluster, ResourceId instance, const Activity& at) {
  using enum Condition;
  const Observed& observed = cluster.observed;
  if (const NodeState& node = observed[at.node]; !node.online) {
    if (node.unclean || node.out_of_touch) return {kLost};
    // A daemon that ends in order leaves running what it does not manage.
    if (observed[instance].managed) return {kStopped};
  }
  // With on-fail=demote, only the promoted role has failed.
  if (at.failure && observed.failures[at.failure].policy != OnFail::kDemote) return {kFailed};
  if (at.pending == Task::kStart) return {kStarting};
  if (at.pending == Task::kStop) return {kStopping};
  if (at.fails_ignored) return {kFailed};
  if (at.fails_check) return {.condition = kFailed, .fails_check = true};
  if (at.in_doubt) return {kUnknown};
  if (at.ended) return {kEnded};
  const auto watches = [&](const Operation& op) {
    return op.task == Task::kMonitor && op.enabled && op.interval.count() > 0 && op.role != Role::kStopped &&
           (op.role == Role::kPromoted) == (at.role == Role::kPromoted);
  };
  return {.condition = kWorking,
          .primary = at.role == Role::kPromoted && !at.failure && at.pending != Task::kPromote &&
                     at.pending != Task::kDemote,
          .unmonitored = std::ranges::none_of(cluster.config.definition(instance).operations, watches)};
}

}  // namespace systole::pengine
