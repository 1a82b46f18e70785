// Step: one thing that a transition may do with a resource or a node, and the reason for it.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "pengine/config/basics.h"

namespace systole::pengine::engine {

using StepId = Id<struct StepTag>;

enum class Verb : std::uint8_t {
  // Of a primitive on a node.
  kProbe,
  kStart,
  kStop,
  kPromote,
  kDemote,
  kMigrateTo,      // On the source; `peer` is the target.
  kMigrateFrom,    // On the target; `peer` is the source.
  kReload,         // reload-agent
  kMonitor,        // Begins the recurring operation `name`.
  kCancel,         // Ends it.
  kClearFailures,  // clear_failcount
  kClearLock,      // lrm_delete, in the CIB alone
  kDeleteHistory,  // delete
  // Of a node; `name` is the fencing action. A guest's fencing is implied by the stop of its container.
  kFence,
  kUnfence,
  kShutdown,
  // Milestones, which run nothing. A collection begins and ends its `task` (start, stop, promote, demote).
  kBegin,
  kEnd,
  kJoin,  // Any other point at which steps meet; `name` says which.
};

// Why a step is due, or why it cannot be taken.
struct Motive {
  enum class Kind : std::uint8_t {
    kNone,         // Nothing to add: the placement asks for it.
    kNoNode,       // The resource is placed nowhere ("node availability").
    kNoQuorum,     // no-quorum-policy stops, demotes or does not start it.
    kFrozen,       // no-quorum-policy=freeze
    kFailed,       // Recovery from ResourceState::failure.
    kMultiple,     // It is active on several nodes.
    kChanged,      // Its definition changed.
    kAsked,        // An administrator has asked for its restart.
    kPending,      // An earlier transition began it.
    kUnmanaged,    // The resource is unmanaged or blocked.
    kUnreachable,  // The node is offline, or unclean and cannot be fenced.
    kRequired,     // Because `step` is due.
    kUnrunnable,   // Because `step` cannot be taken.
    kColocation,   // Because `step`, of a resource that it must run with, cannot be taken.
    kNotLive,      // It cannot migrate live, because of `step`.
    kPaused,       // By Assignment::pause.
    kWithheld,     // The verifier has found it unsafe.
  };
  Kind kind = Kind::kNone;
  StepId step;
};

struct Step {
  Verb verb = Verb::kJoin;
  Task task = Task::kOther;  // What the agent is asked, or what a collection begins or ends.
  ResourceId resource;       // None for nodes and most joins.
  NodeId node, peer;         // No node: a milestone, or the start of a resource that is placed nowhere.
  std::string_view name;     // A literal, or a view into the Cluster.
  Milliseconds interval{0};
  // Of a probe or monitor: the role that it should find (kStopped: exit code 7, kPromoted: 8, otherwise 0).
  Role expects = Role::kUnknown;

  bool is_milestone() const { return verb >= Verb::kBegin; }
};

enum class Fate : std::uint8_t {
  kUnneeded,
  kHappens,
  // It counts as done once its prerequisites are: a stop or demotion on a node that is fenced, the start of a
  // resource that migrates live, the fencing of a guest.
  kImplied,
  kBlocked,  // It is due, but cannot be taken.
};

struct Outcome {
  Fate fate = Fate::kUnneeded;
  Motive due;       // Why it is due.
  Motive obstacle;  // Why it cannot be taken. Following `step` ends at the root cause.

  bool in_graph() const { return fate == Fate::kHappens || fate == Fate::kImplied; }
};

// The steps of one resource that change its role, whatever their fate. For a collection they are its kBegin
// milestones; the kEnd of each is the next step in the table.
struct RoleSteps {
  std::vector<StepId> demotes, stops;  // One for each node where it is promoted, or active.
  StepId start, promote;
  StepId migrate_to, migrate_from;
};

// Steps, and what becomes of each.
struct Agenda {
  Table<StepId, Step> steps;
  Table<StepId, Outcome> outcomes;
  Table<ResourceId, RoleSteps> of;

  Fate fate(StepId step) const { return step ? outcomes[step].fate : Fate::kUnneeded; }
  bool in_graph(StepId step) const { return step && outcomes[step].in_graph(); }
  bool is_live(ResourceId id) const { return in_graph(of[id].migrate_from); }
  StepId add(const Step& step, const Outcome& outcome = {Fate::kHappens}) {
    outcomes.add(outcome);
    return steps.add(step);
  }
};

// The kEnd that belongs to a kBegin.
inline StepId end_of(StepId begin) { return begin ? StepId(begin.index() + 1) : StepId(); }

}  // namespace systole::pengine::engine
