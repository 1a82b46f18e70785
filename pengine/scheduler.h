// schedule(): the policy engine. A pure function of (document, time, options): same input, same plan, byte
// for byte. Semantics are Pacemaker's ("Pacemaker Explained", newest release); XML ends here: inside are
// typed, indexed structures.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/fence_cause.h"
#include "base/local_time.h"
#include "cib/document.h"

namespace systole::pengine {

// ±1,000,000 is infinity; sums saturate, -INFINITY wins over INFINITY.
constexpr int kInfinity = 1'000'000;
constexpr int add_scores(int a, int b) {
  if (a <= -kInfinity || b <= -kInfinity) return -kInfinity;
  if (a >= kInfinity || b >= kInfinity) return kInfinity;
  return std::clamp(a + b, -kInfinity, kInfinity);
}
std::string score_text(int score);  // "INFINITY", "-INFINITY" or the number

struct Options {
  // For rules, which speak of local time, and expiry. Default: the document's execution-date, or else epoch
  // 0, in UTC.
  std::optional<LocalTime> now;
  bool scores = false;     // Record every allocation and promotion score (Plan::scores).
  bool reasons = false;    // Record why (Plan::reasons).
  bool attributes = true;  // Of the graph's actions. Who only looks at what would be done needs none.
  // Has no effect: every plan is the one that a running cluster makes. Kept for programs that set it.
  bool strict = true;
  // The verifier also checks orders, colocations and unmanaged resources (Plan::violations).
  bool verify_constraints = false;
  // False: the plan is made as if the pause before the restart of a service that keeps failing were over.
  bool pauses = true;
};

// One action of a transition graph; the fields are those of Pacemaker's graph XML.
struct Action {
  enum class Kind { kPseudo, kResource, kCluster };  // pseudo_event, rsc_op, crm_event (fencing and such)
  int id = 0;
  Kind kind = Kind::kPseudo;
  std::string task;          // "start", "stop", "monitor", "promote", "stonith", "do_shutdown", "cancel"…
  std::string key;           // operation_key: "WebIP_start_0"
  std::string internal_key;  // Of an anonymous clone's instance: "WebIP:0_start_0".
  std::string resource, long_id;                  // primitive/@id, @long-id (clone instance)
  std::string agent_class, provider, agent_type;  // Of the primitive.
  std::string node, node_id;                      // on_node, on_node_uuid; empty for pseudo events.
  std::string router_node;                        // Where it is executed, when not `node` (remote nodes).
  std::vector<std::pair<std::string, std::string>> attributes;  // Parameters and CRM_meta_*, sorted by name.
  std::int64_t shutdown_lock = 0;  // Unix seconds: since then the resource is kept for `node`; 0: it is not.
  // Unix seconds; 0: any. Only time tells what came first on the two sides of a live migration, and this DC's
  // clock may be behind the last one's: the result is recorded with this time at least.
  std::int64_t earliest_stamp = 0;
  int priority = 0;       // Synapse priority.
  bool can_fail = false;  // CRM_meta_can_fail
  // Of fencing: the priority-fencing-delay that `node`, if it still runs, applies before it fences a member.
  Milliseconds rival_delay{0};
  // In a bundle with a primitive. Of a container: its guest node. Of a connection: where the container runs.
  std::string replica_node, replica_host;
  FenceCause fence_cause{};  // Of fencing.
  std::string spends = {};   // Of a start: the id of the restart request that is erased when it begins.
  bool operator==(const Action&) const = default;
};
struct Synapse {
  int id = 0;
  int priority = 0;
  int action = 0;           // Index into Graph::actions.
  std::vector<int> inputs;  // Indexes into Graph::actions that must have succeeded before.
};
struct Graph {
  std::vector<Action> actions;
  std::vector<Synapse> synapses;
  Milliseconds cluster_delay{60000}, stonith_timeout{60000};
  int batch_limit = 0, migration_limit = -1;
  std::string failed_stop_offset, failed_start_offset;
  std::optional<WallTime> recheck_by;
  // <transition_graph> as Pacemaker writes it.
  std::string to_xml(int transition_id) const;
};

struct Score {
  std::string function, resource, node;
  int value = 0;
};
inline constexpr const char* kChangedDefinition = "resource definition change";  // A Decision::reason.
// One line of "Transition Summary".
struct Decision {
  std::string resource;
  std::string
      action;  // "Start", "Move", "Restart", "Recover", "Stop", "Promote", "Demote", "Migrate", "Fence"…
  std::string text;  // As Pacemaker prints it: "Start      rsc1     ( node1 )"
  // The same in parts; empty is what the text does not say.
  std::string from, to;         // Nodes. Of fencing: `from` is who is fenced.
  std::string role, next_role;  // "Promoted"
  std::string fence_action;     // "reboot", "off", "on"
  std::string reason;
  bool blocked = false;
  bool operator==(const Decision&) const = default;
};
struct Problem {
  enum class Severity { kError, kWarning, kNotice } severity = Severity::kError;
  std::string message;
  std::string object = {};  // The id of the resource or constraint that it is about; may be empty.
};
// Harm that an action would do in some order that the graph allows. It shows a fault of the scheduler.
struct Violation {
  enum class Kind { kTooManyActive, kTooManyPromoted, kBeforeFencing, kOrder, kColocation, kUnmanaged };
  Kind kind = Kind::kTooManyActive;
  std::string task, resource, node;        // The action.
  std::string other_resource, other_node;  // What it conflicts with.
  std::string constraint;                  // Its id, for kOrder and kColocation.
  bool withheld = false;                   // The action was taken out of the graph.
  std::vector<std::string> dependents;     // Keys of the actions that were taken out with it.
  std::string text;                        // All of this in one sentence.
  bool operator==(const Violation&) const = default;
};
struct Reasons;  // reasons.h

struct Plan {
  Graph graph;
  std::vector<Decision> decisions;
  std::vector<Score> scores;
  std::vector<Problem> problems;           // What crm_verify prints.
  std::shared_ptr<const Reasons> reasons;  // With Options::reasons only.
  // Whether cluster resources are blocked because fencing is on and no device is configured, quorum lost, …
  bool quorate = true;
  // Node names to be fenced.
  std::vector<std::string> fence;
  std::vector<Violation> violations;  // Found by the verifier.
  // Of cib/reading/restarts.h, to be stored before the first action: elements, and ids.
  std::vector<std::string> written_notes, erased_notes;
};

// Never throws, never loops, on any document that Document::parse accepts.
Plan schedule(const cib::Document& document, const Options& options = {});

}  // namespace systole::pengine
