// Reasons: why the scheduler decided as it did, by name. Gathered from the results of its stages when
// Options::reasons is set; report/explain_text.h makes sentences of them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "pengine/analysis/verdict/verdict.h"
#include "pengine/placement/cause.h"

namespace systole::pengine {

const char* cause_name(Cause cause);  // "location", "stickiness"…

// An operation that failed, as the history records it.
struct FailedOperation {
  std::string resource, node, operation;  // The configured id; "start", "monitor"…
  int exit_code = 0;
  bool timed_out = false;
  std::string exit_reason;  // The agent's words.
  // What has to be corrected before a cleanup can help.
  enum class Fix : std::uint8_t { kNothing, kParameters, kInstallation, kPrivileges } fix = Fix::kNothing;
  enum class Bars : std::uint8_t { kNoNode, kItsNode, kAllNodes } bars = Bars::kNoNode;
  bool clears_itself = false;  // It needs no cleanup: its node takes it back when the cause has passed.
  bool by_check = false;       // It is a start whose health check has not passed, and that is tried again.
  int in_a_row = 0;            // Above 0: so many failures make the resource avoid the node.
};

struct Reason {
  std::string resource,
      node;  // Instance id: "web:0". No node: a colocation that changes nothing as things are.
  Cause cause = Cause::kLocation;
  int score = 0;                    // What it added; ±1,000,000 is infinity.
  // As cause.h says, except: of kFailure, the operation and its node; `other` of kTicket is the ticket, and
  // of kUtilization what is short. No Reason has kNotEnabled.
  std::string id = {}, other = {};
  int count = 0, limit = 0;
  bool promotion = false;  // Counts for the choice of who is promoted, not for the place.
  std::optional<FailedOperation> failure = {};  // Of kFailure; of kThreshold, the latest one there.
  // Only in explanations: the location rule counts once the delay of the resource `other` has passed, and
  // then moves the resource to `node`.
  bool delayed = false;
};

struct NodeVerdict {
  enum class State : std::uint8_t {
    kUsable,
    kOffline,
    kUnclean,
    kPending,
    kShutdown,
    kStandby,
    kStandbyOnFail,
    kMaintenance
  };
  std::string node;
  int score = 0;         // Final. Of a node without an entry (asymmetric cluster): -INFINITY.
  bool allowed = false;  // Has an entry at all.
  State state = State::kUsable;
  int resources = 0;  // Assigned there at the moment of the choice.
};

// One primitive instance.
struct InstancePlacement {
  std::string resource;
  std::string configured;              // Its id in the configuration.
  std::vector<std::string> ancestors;  // Group, clone, bundle: innermost first.
  std::vector<std::string> from;       // Where it is.
  std::vector<InstanceVerdict> verdicts;  // For each of those nodes.
  std::string to;                      // Where it is to be; empty: nowhere.
  std::string role, next_role;         // "Stopped", "Started", "Unpromoted", "Promoted"
  bool promotable = false;             // An instance of a promotable clone; then:
  int promotion_score = 0;             // Negative: not eligible.
  int promoted_max = 0;                // Of its clone.
  bool managed = true, blocked = false, maintenance = false, failed = false, removed = false;
  // What the choice between the best nodes rested on.
  enum class Choice : std::uint8_t {
    kNone,       // No choice was made: nowhere to go, unmanaged, everything stops.
    kOnly,       // No other node can have it.
    kScore,      // Highest score.
    kCurrent,    // Of equals, the one where it runs.
    kBalance,    // Of equals, the one with the fewest resources.
    kCapacity,   // Of equals, the one with most capacity left.
    kName,       // Of equals, the first by name.
    kPreferred,  // Asked for by its clone, bundle, or a migration under way.
  };
  Choice choice = Choice::kNone;
  std::vector<NodeVerdict> nodes;  // By name.
};

// An action that is needed and cannot be done.
struct BlockedAction {
  std::string resource, task, node;
  std::string reason;  // The root cause, as a clause: "n2 alone has no quorum".
};

// A resource of which no instance can run, or be promoted, because the same is true of another.
struct Need {
  std::string resource = {}, needed = {};  // Configured ids of primitives.
  bool for_promotion = false;              // `resource` runs, but cannot be promoted.
  bool needed_promoted = false;            // `needed` runs, but is needed in the promoted role.
  std::string source = {};  // "colocation constraint c", "order constraint o", "group g"; may be empty.
};

// An unclean node that the plan does not fence.
struct UnfencedNode {
  std::string node;
  std::string reason;  // "n3 is unclean and cannot be fenced: n1 alone has no quorum"
};

struct Quorum {
  bool held = true;
  std::string policy;                        // no-quorum-policy
  std::vector<std::string> present, absent;  // Cluster nodes.
  // The CIB does not hold these; only a running cluster can say them.
  std::optional<bool> two_node = {};
  bool waits_for_all = false;
  bool matters() const { return !held && policy != "ignore"; }
};
std::string quorum_lack(const Quorum& quorum);    // "n2 alone has no quorum"
std::string quorum_loss(const Quorum& quorum);    // The same, and what the policy makes of it.
// The command that starts the services while these nodes are off.
std::string start_without(const std::vector<std::string>& absent);
std::string quorum_remedy(const Quorum& quorum);  // "Bring n1 back…"

struct Reasons {
  std::vector<Reason> records;
  std::vector<InstancePlacement> placements;
  std::vector<BlockedAction> blocked;
  std::vector<Need> needs;  // At most one for each resource.
  std::vector<UnfencedNode> unfenced;
  std::vector<FailedOperation> failures;
  std::vector<std::string> actions;  // Of each of Graph::actions, what made it necessary; may be empty.
  Quorum quorum;
  bool symmetric = true, maintenance_mode = false, stop_all = false;
  bool fencing_without_device = false;
};

}  // namespace systole::pengine
