// Cause: what changes a resource's score on a node. The comments name the fields of engine::Term, which has
// ids. A Reason has the same fields with names, and says where it differs.
#pragma once

#include <cstdint>

namespace systole::pengine {

enum class Cause : std::uint8_t {
  kLocation,      // id: the constraint's rule, or the constraint.
  kStickiness,    // `other` is active there.
  kHealth,        // id: the strategy.
  kThreshold,     // The fail count reached migration-threshold: `count` of `limit`.
  kFailure,       // `failure` bans it.
  kColocation,    // It is colocated with `other`. id: the constraint, or the group, bundle or container.
  kDependent,     // `other` is colocated with it, and has this preference. id: as for kColocation.
  kUtilization,   // The node has too little left. id: of what.
  kTicket,        // id: the constraint; `count`: index into Configuration::tickets.
  kShutdownLock,  // It is locked to another node.
  kStopped,       // id: "target-role", "stop-all-resources", "on-fail=stop" (then `failure`).
  kRemoved,       // It is not in the configuration any more.
  kUnmanaged,     // It is left where it is.
  kMultiple,      // It is active on several nodes, and multiple-active=stop_only.
  kExclusive,     // resource-discovery=exclusive names other nodes.
  kInstances,     // The node has or awaits `limit` instances of the clone `other`. id "clone-max": the
                  // cluster has them. id "clone": the clone's own score there is negative.
  kNodeKind,      // It never runs on such a node. id: "cluster-node", "own-guest" or "bundle".
  kPromotion,     // The promotion score that the agent has set, or what the clone `other` is worth there.
  kNewcomer,      // no-quorum-policy=freeze, and the node has had no quorum since it started.
  kNotEnabled,    // symmetric-cluster=false, and no location constraint names the node.
  kHeld,          // It cannot be stopped or demoted there, because the blocked resource `other` relies on it.
  kCannotRise,    // Its start or promotion would be blocked there, because of `other`.
  kNoGain,        // Moving it and its partners would meet fewer of their preferences than staying.
  kFailing,       // `other` has failed there `count` times in a row, the last time with `failure`.
  kLagging,       // It must be with the clone `other`, which works elsewhere and cannot be counted on there.
  kRestart,       // Its primary there is to be restarted, and another instance can have the role.
  kOutdated,      // Its agent chooses the primary by a value that it was not allowed to write.
  kSick,          // The node is sick, and a healthy one can take it.
};

inline bool is_colocation(Cause cause) { return cause == Cause::kColocation || cause == Cause::kDependent; }

}  // namespace systole::pengine
