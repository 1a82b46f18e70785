// Observed: the second stage's result. The state of every node and resource as the status section tells it,
// and what that state demands whatever the placement will be. It holds no XML and no view into the document.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/fence_cause.h"
#include "cib/reading/restarts.h"
#include "pengine/config/configuration.h"
#include "pengine/config/operations.h"
#include "pengine/observed/announcements.h"

namespace systole::pengine::engine {

struct NodeState {
  bool online = false;   // Reachable: actions can run there. An unclean node may be online.
  bool pending = false;  // Joining; it gets no resources and no probes.
  // It has to be fenced before what may run there counts as stopped. Whether that is possible now (devices,
  // quorum) is not decided here. A guest is fenced by stopping its container.
  bool unclean = false;
  FenceCause cause;          // Why it is unclean.
  std::string fence_reason;  // For people: "it left the cluster unexpectedly".
  FailureId failure;         // That has it fenced or put in standby.
  bool switch_off = false;   // Rebooting has not helped, so fencing leaves it off.
  bool unseen = false;       // The status section has nothing about it.
  // A remote node that is not connected while resources may be active there. It is not unclean as long as its
  // connection can be started: that will tell their state.
  bool out_of_touch = false;
  bool holder_lost = false;  // It counts as online, but the node that holds its connection is not.
  // It asked to leave; or it is a remote or guest node whose connection is to stay stopped.
  bool shutting_down = false;
  bool standby = false, standby_on_fail = false;  // The second implies the first.
  bool maintenance = false;
  bool expected_up = false, is_dc = false;
  bool reachable = false, expected_member = false;  // Of a cluster node, as the DC has recorded them.
  bool had_quorum = true;         // Since it started.
  bool probes = true;             // False: a remote node with resource-discovery-enabled=false.
  bool keeps_history = false;     // A remote or guest node that will tell what it runs once it is connected.
  bool was_fenced = false;        // A remote node that has been fenced and not connected since.
  bool unfenced = false;          // #node-unfenced is set.
  std::vector<ResourceId> stale_unfencing;  // Devices whose definition changed since they unfenced it.
  std::vector<ResourceId> active;           // The primitives that are active there.

  // Whether resources may be placed there, as far as the node's own state goes.
  bool usable() const { return online && !unclean && !shutting_down && !standby && !maintenance && !pending; }
};

// A result in the history that was not the expected one.
struct Failure {
  ResourceId resource;
  NodeId node;
  std::string operation;  // "monitor"
  Milliseconds interval{0};
  int exit_code = 0, status = 0;  // rc-code and op-status.
  std::string exit_reason;        // The agent's words.
  std::int64_t time = 0;          // Unix seconds; 0: unknown.
  OnFail policy = OnFail::kRestart;
  bool not_installed = false;     // A probe found that it cannot run there; it counts as stopped, not failed.
  std::string history_id, entry;  // Ids of lrm_resource and lrm_rsc_op. No entry: a stop failure record.
  std::string interrupted = {};   // The action that a crash has interrupted, if the entry stands for that.
  bool clears_itself = false;     // Its node takes it back when the cause has passed.
  bool by_check = false;          // It is a start whose health check has not passed.
  bool of_primary = false;        // streaks.h counts it as the failure of a primary.
};

// What a changed definition demands of an active resource, if it stays where it is.
enum class Change : std::uint8_t { kNone, kReload, kRestart };

// A node on which a primitive is, or may be, active.
struct Activity {
  NodeId node;
  Role role = Role::kStarted;  // kUnpromoted or kPromoted in a promotable clone, else kStarted.
  // A start, stop, promote, demote or migration that is under way. `role` is as after a start or a promotion,
  // and as before a stop or a demotion.
  std::optional<Task> pending;
  Change change = Change::kNone;
  FailureId failure;      // The failure from which it has not recovered there.
  bool checking = false;  // A recurring monitor has not given its first result.
  bool in_doubt = false;  // A failed stop has expired, and its monitor has not told since whether it runs.
  bool fails_ignored = false;  // The last result of a monitor is a failure, and has on-fail=ignore.
  bool fails_check = false;    // A monitor says that enough health checks have failed in a row.
  bool ended = false;          // See CheckState::ended.
  bool missed_check = false;   // Its last health check has failed, if only once.
  std::int64_t since = 0;      // Unix seconds: when its start has ended, or a probe has found it.

  bool works() const { return !failure && !pending && !in_doubt && !fails_ignored && !fails_check && !ended; }
};

// A recurring operation that a node runs now. One whose failure has expired is not listed, so it is started
// anew.
struct Recurring {
  NodeId node;
  std::string name;
  Milliseconds interval{0};
  int call_id = 0;
  bool pending = false;  // It has not given its first result.
  bool changed = false;  // Its parameters or timeout are different now.
  bool removed = false;  // No enabled <op> has this name and interval any more.
  std::int64_t time = 0;  // Unix seconds: when the run began that gave its last reported result.
};

// A failure that keeps the resource from a node: an exit code that a retry cannot cure.
struct Ban {
  NodeId node;  // None: from all nodes.
  FailureId failure;
};

// Without failures that have expired or that this plan clears. The instances of an anonymous clone share
// their counts: each has the same list.
struct FailCount {
  NodeId node;
  int count = 0;   // Towards migration-threshold.
  int checks = 0;  // Starts that have failed by their health checks.
};

// Failures that have followed each other on one node (streaks.h). Times are in seconds.
struct Streak {
  static constexpr int kTolerated = 3;         // With this failure, the resource is to leave the node.
  static constexpr std::int64_t kProof = 600;  // It has recovered when it has worked for so long.
  static constexpr std::int64_t kLongestPause = 60;

  enum class Of : std::uint8_t { kInstance, kCheckedStart, kPrimary, kPromotion };  // What has failed last.
  NodeId node;
  FailureId failure;
  Of of = Of::kInstance;
  int count = 0;
  std::int64_t began = 0, last = 0;
  std::int64_t restart_at = 0;  // It is not started on that node before this time.

  bool is_spent() const { return count >= kTolerated || of == Of::kCheckedStart; }
  bool is_of_role() const { return of >= Of::kPrimary; }
};

// migrate_to succeeded and migrate_from has not run. The resource is active on both nodes.
struct PartialMigration {
  NodeId source, target;
};

// Why nothing may be done with a resource although it is managed by configuration.
enum class Block : std::uint8_t { kNone, kFailure, kMultipleActive, kTicket };

// What is to be done about a failure.
enum class Recovery : std::uint8_t {
  kNone,
  kDemote,   // Demote it; it may be promoted again.
  kRestart,  // Demote it if it is promoted, stop it, and start it where it is placed.
};

// Of a collection only `managed`, `maintenance` and `block` are filled.
struct ResourceState {
  Role role = Role::kStopped;    // The highest of `active`.
  std::vector<Activity> active;  // In the order of the status section.
  // Nodes where its state is known, so that no probe is needed. Shared by an anonymous clone's instances.
  NodeSet known;
  NodeSet recorded;     // Nodes whose history was attributed to this very instance.
  NodeSet probing;      // Nodes where a probe is under way. Shared likewise.
  bool managed = true;  // False also in maintenance (its own, its node's, the cluster's) and when blocked.
  bool maintenance = false;
  bool has_outdated_value = false;  // Its agent was not allowed to write one from a remote node.
  Block block = Block::kNone;
  bool failed = false, failure_ignored = false;
  Recovery recovery = Recovery::kNone;
  FailureId failure;  // Behind `failed`, `block` and `ceiling`; for a container, that of what is inside.
  // The highest role that a failure leaves it in this plan: kStopped (on-fail=stop), kUnpromoted, or no
  // limit.
  Role ceiling = Role::kUnknown;
  std::vector<Ban> bans;
  std::vector<FailCount> fail_counts;
  std::vector<Streak> streaks;       // Those that are spent. Shared like the fail counts.
  std::vector<Recurring> recurring;  // Also where it is stopped (role=Stopped).
  std::optional<PartialMigration> migration;
  std::vector<NodeId> left_behind;  // A migration may have left remains there; only a stop is due.
  NodeId locked_to;                 // Shutdown lock, since `locked_at` (Unix seconds).
  std::int64_t locked_at = 0;
  // If it may migrate or has migrated: the newest time (Unix seconds) in its history on any node.
  std::int64_t latest_stamp = 0;
  // What the history calls it, if that is not its id: "web" for the anonymous instance "web:1".
  std::string history_id;

  const Activity* on(NodeId node) const;  // Null: not active there.
  int fail_count(NodeId node) const;
  const Streak* streak(NodeId node) const;  // Null: it has none there.
};

// Records to be erased on a node.
struct Cleanup {
  enum class Kind : std::uint8_t {
    kFailures,  // clear_failcount: expired, or the parameters changed, or the resource is removed.
    kLock,      // lrm_delete in the CIB alone: a shutdown lock that has ended.
    kHistory,   // delete after a stop: the agent is another one now, or a removed resource is stopped.
  };
  Kind kind = Kind::kFailures;
  ResourceId resource;
  NodeId node;
  std::string reason;
};

struct Observed {
  Table<NodeId, NodeState> nodes;
  Table<ResourceId, ResourceState> resources;
  Table<FailureId, Failure> failures;
  std::vector<Cleanup> cleanups;
  std::vector<Announcement> announcements;
  cib::restarts::Notes restarts;
  std::vector<Problem> problems;
  std::optional<WallTime> recheck_by;  // When a failure, a lock or the wait for a joining node expires.

  const NodeState& operator[](NodeId id) const { return nodes[id]; }
  const ResourceState& operator[](ResourceId id) const { return resources[id]; }
};

// What the later stages plan from. `config` has the removed resources and their nodes too.
struct Cluster {
  Configuration config;
  Observed observed;
};
Cluster observe(Configuration config, const cib::Document& document, const LeftOut& left_out = {});

// Both stages. A document of an obsolete schema is read as if it had been upgraded.
Cluster read_cluster(const cib::Document& document, LocalTime now);

// The attribute master-ID that the instance's agent has set on a node, if any. For an anonymous instance it
// is looked up under the name in the history, and without the number.
std::optional<int> promotion_attribute(const Cluster& cluster, ResourceId instance, NodeId node);

}  // namespace systole::pengine::engine
