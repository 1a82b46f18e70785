// Placement: the third stage's result. The node and the role that each primitive instance is to have.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "pengine/observed/observed.h"
#include "pengine/placement/cause.h"

namespace systole::pengine::engine {

// One summand of a score. Its views point into the Cluster that was placed.
struct Term {
  using Kind = Cause;
  Kind kind = Kind::kLocation;
  NodeId node;  // None: a colocation that changes nothing as things are.
  int score = 0;
  std::string_view id;
  ResourceId other;
  FailureId failure;
  int count = 0, limit = 0;
};

// What decided between the best nodes.
enum class Choice : std::uint8_t {
  kNone,      // Nothing was chosen: it has no node, or it is unmanaged.
  kOnly,      // No other node can have it.
  kScore,     // The highest score.
  kCurrent,   // Of equals, the one on which it is active.
  kLoad,      // Of equals, the one with the fewest resources.
  kCapacity,  // Of equals, the one with the most capacity left.
  kName,      // Of equals, the first by name.
  kRequested  // By a migration under way, or so that what is colocated with it fits too.
};

// Why a primitive has no node, or less of a role than its scores would give it.
enum class Obstacle : std::uint8_t {
  kNone,
  kNoNode,      // No usable node has a score of 0 or more.
  kTargetRole,  // Or stop-all-resources.
  kFailure,     // ResourceState::ceiling.
  kRemoved,
  kTicket,
  kPrimary,  // Assignment::blocker, which it must be with, has no node or not the role.
  kNoQuorum,
};

// Why a start is left to a later plan.
enum class Pause : std::uint8_t { kNone, kAfterFailures, kForPromotion };

struct Assignment {
  // Where it is to be; none: stopped. What is not managed has the node and the role that it has now.
  NodeId node;
  Role role = Role::kStopped;  // kStarted; in a promotable clone kUnpromoted or kPromoted.
  Obstacle obstacle = Obstacle::kNone;
  ResourceId blocker;  // With kPrimary: the first in the chain that has an obstacle of its own.
  // It lacks the quorum that it requires. What no-quorum-policy stops or demotes has `node` and `role`
  // lowered already. What is not active keeps the node that it would get, but may not be started there.
  bool lacks_quorum = false;
  Choice choice = Choice::kNone;
  Pause pause = Pause::kNone;  // Set when the placement is final (dependencies/failing.h).
  int promotion_score = 0;  // In a promotable clone. Negative: it cannot be promoted.
  NodeSet enabled;          // The nodes that it is meant for: all, or those that an opt-in cluster names.
  NodeSet viable;           // Those of them on which its final score is 0 or more.
};

// With Options::reasons: how one primitive's scores came about.
struct Account {
  struct Entry {
    int score = 0;         // The sum of the node's terms.
    bool enabled = false;  // False: the resource is not meant for the node (kNotEnabled, a bundle's node).
    int load = 0;          // Resources on the node when the choice was made.
  };
  Table<NodeId, Entry> nodes;
  std::vector<Term> terms;            // Also those that it has from its group, clone or bundle.
  std::vector<Term> promotion_terms;  // On its own node.
};

// A choice that the number of resources on the nodes decided, or would have decided had it been different.
struct LoadTie {
  ResourceId resource;
  NodeId chosen;
  std::vector<NodeId> rivals;  // All that were equal but for their load, best first if loads are equal.
};

// A term that only a whole plan could show to be needed (dependencies/course.h).
struct Correction {
  ResourceId resource;  // A primitive; or a clone or bundle, and then it counts for all its instances.
  Term term;
  bool promotion = false;  // It counts for the choice of who is promoted, not for the place.
};

// What is restarted although nothing has failed or moves, and what is not yet (dependencies/restarts.h).
struct Renewals {
  std::set<ResourceId> now;      // Primitives.
  std::set<ResourceId> waiting;  // Primitives that go on as they were started, unless they are also in `now`.
  std::set<ResourceId> in_turns;  // Clones and bundles with a request or a rollout.
  std::set<ResourceId> rollouts;  // Clones.
  std::set<ResourceId>
      checked;  // Primitives whose most frequent monitor begins anew, so that it runs at once.

  bool waits(ResourceId id) const { return waiting.contains(id) && !now.contains(id); }
};

// What the plan changes in cib::restarts::Notes.
struct RestartNotes {
  std::vector<std::string> written, erased;  // As in Plan.
  std::map<ResourceId, std::string> spent;   // The request that the start of an instance spends.
  std::optional<WallTime> recheck_by;        // When a new instance has worked for long enough.
};

struct Placement {
  Table<ResourceId, Assignment> resources;  // Of collections nothing is filled.
  NodeSet usable;  // Nodes that can take resources, with remote and guest nodes whose connection is placed.
  std::vector<ResourceId> sequence;  // The primitives, in the order in which they were placed.
  // For each of Configuration::roots, where its turn ends in `sequence`. A turn also places the primaries.
  std::vector<std::size_t> turn_ends;
  std::vector<LoadTie> ties;            // With PlacementOptions::ties; in the order of `sequence`.
  Table<ResourceId, Account> accounts;  // With PlacementOptions::reasons.
  std::vector<Score> scores;            // With PlacementOptions::scores: final and promotion scores.
  // What a loop of colocations has cost its node or role may get another in a placement with these.
  std::vector<Correction> proposals;
  // The bans that are not applied to primitives which break a mandatory colocation already. These may keep
  // their node or role, but not take it anew.
  std::vector<Correction> tolerated;
  Renewals renewals;      // Those of the options.
  RestartNotes restarts;  // Set when the course is final.

  const Assignment& operator[](ResourceId id) const { return resources[id]; }
};

struct PlacementOptions {
  bool scores = false, reasons = false, ties = false;
  bool pauses = true;  // As in Options.
  // For plans of a part of the resources. Called before the turn of each root, and at the end with no root:
  // it adds to the number of resources on each node those that were left out and come before this root.
  std::function<void(ResourceId root, Table<NodeId, int>& load)> before_turn;
  std::vector<Correction> corrections;
  Renewals renewals;
  std::vector<ResourceId> first;  // Top-level resources that get their capacity before all others.
  std::vector<ResourceId>
      idle;  // Primitives that will not run wherever they are placed. They take no capacity.
};

Placement place(const Cluster& cluster, const PlacementOptions& options = {});

}  // namespace systole::pengine::engine
