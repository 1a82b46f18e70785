// ClusterStatus: the state of nodes and resources as people see it: what crm_simulate, crm_mon, `crm status`
// and the web page show is rendered from this. Read from a document by the scheduler's own eyes, so that a
// display never contradicts a decision.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "cib/document.h"
#include "cib/reading/sickness.h"
#include "pengine/analysis/verdict/verdict.h"
#include "pengine/config/basics.h"
#include "pengine/scheduler.h"

namespace systole::pengine {
namespace engine {
struct Cluster;
}

using engine::Role, engine::role_name;

struct NodeStatus {
  enum class Kind { kMember, kRemote, kGuest } kind = Kind::kMember;
  std::string id, name;
  std::string host, container;  // Of a guest: where its container runs, and what that is called.
  bool online = false, standby = false, standby_on_fail = false, maintenance = false, pending = false;
  bool unclean = false, shutdown = false, expected_up = false, is_dc = false;
  int health = 0;  // Below zero: red or yellow, as `health_text` says.
  std::string health_text;
  std::string feature_set;
  int resources_running = 0;
  cib::rules::AttributeMap attributes;  // Those that rules see: built-in, transient and permanent ones.
  bool reachable = false;               // Its daemon is in touch, also before the node has joined.
  bool lost =
      false;  // It is not in touch, and has neither left in order nor been fenced: resources may run there.
  cib::Sickness sickness = {};  // Of a member that is in touch.
  // "online", "OFFLINE", "UNCLEAN (offline)", "standby (with active resources)", "pending"…
  std::string state_text() const;
  bool plain() const;  // Just online or OFFLINE: shown in a list.
};

struct ResourceStatus {
  enum class Kind { kPrimitive, kGroup, kClone, kBundle } kind = Kind::kPrimitive;
  std::string id;        // "web", "web:0" (unique instance), "grp:1" (group in a clone)
  std::string shown_id;  // As a line shows it: "web" for an anonymous instance.
  std::string agent;     // "ocf:heartbeat:IPaddr2"; empty for collections.
  Role role = Role::kStopped;
  std::string target_role;
  std::string description;  // Only where a display has asked for it.
  std::string pending;  // "Starting", "Stopping", "Monitoring", "Migrating", "Promoting", "Demoting", or ""
  std::string pending_node;        // Where it is, while nothing is active anywhere.
  std::string locked_to;           // Shutdown lock.
  std::string probe_failure;       // Why a probe failed while it is nowhere: "Not installed".
  std::vector<std::string> nodes;  // Where it is active.
  std::vector<InstanceVerdict> verdicts;  // For each of those nodes.
  // `pending`, `alive`, `on_unclean`, `failed` and `failure_ignored` are for the formats that Pacemaker has.
  // Whether it works is told by the verdicts.
  bool alive = false;              // On any node that is up, or that may not be called down yet.
  bool on_unclean = false;         // Its one node is offline and unclean.
  bool managed = true, maintenance = false, disabled = false, failed = false, blocked = false,
       orphaned = false;
  bool left_alone = false;  // Not managed by wish: is-managed=false, or maintenance of it, its node or all.
  bool failure_ignored = false;
  int migration_threshold = kInfinity;
  bool promotable = false, unique = false;  // Clones and bundles.
  std::string child_id;                     // Clone: the id in brackets.
  std::string image, bundle_type, address;  // Bundle; address of a replica.
  // A group's members, a clone's instances, a bundle's replicas (each with its container, ip, remote and
  // inner resource as children; the replica itself shows the inner one).
  std::vector<ResourceStatus> children;
  // Anonymous clone: nodes on which no instance is, with what to call it ("Stopped", "Not installed").
  std::vector<std::pair<std::string, std::string>> stopped_on;
  // Anonymous clone: instances that are a name in a list and nothing more.
  std::vector<std::string> promoted_on, started_on;
  bool kept_unpromoted = false;  // Promotable clone: its target role allows no more.
  bool in_list = false;  // Of an instance: it is one of those, or stopped and counted in `stopped_on`.
  bool active() const;
  // These three are of a primitive or a replica, on the node where it does best.
  InstanceVerdict verdict() const { return best_of(verdicts); }
  bool works() const { return verdict().condition == Condition::kWorking; }
  // It is active, and is neither lost nor failed. It may be starting or stopping.
  bool is_sound() const { return verdict().condition > Condition::kFailed; }
  const std::string& name() const { return shown_id.empty() ? id : shown_id; }
  bool is_replica() const { return kind == Kind::kPrimitive && !children.empty(); }
  std::string role_text() const;  // The role, or what is changing it: "Started", "Promoting".
  // The instances of primitives in it, itself included. A replica counts as its parts.
  std::vector<const ResourceStatus*> primitives() const;
};

// What went wrong, by where the document tells of it.
struct FailureStatus {
  std::string node, resource, entry;  // Ids of lrm_resource and lrm_rsc_op.
  auto operator<=>(const FailureStatus&) const = default;
};

// Cluster properties as they hold now: rules, older names and spellings are seen to.
struct PropertiesStatus {
  bool fencing = true, symmetric = true, maintenance = false, stop_all = false;
  bool can_fence = false;  // There is a device, or a watchdog.
  std::string no_quorum_policy = "stop";
};

struct ClusterStatus {
  PropertiesStatus properties;
  std::vector<NodeStatus> nodes;
  std::vector<ResourceStatus> resources;
  std::vector<ResourceStatus> connections;  // To guests: text shows only the nodes.
  std::vector<FailureStatus> failures;
  int instances = 0, disabled = 0, blocked = 0;  // Primitive instances.
  LocalTime now;                                 // For which rules were judged.
};

// Operations under way are part of a resource's state; after a simulation has executed everything else they
// are left out.
enum class Pending : std::uint8_t { kShown, kLeftOut };

// `now` decides which failures have expired and which rules apply.
ClusterStatus cluster_status(const cib::Document& document, LocalTime now, Pending pending = Pending::kShown);
ClusterStatus cluster_status(const engine::Cluster& cluster, Pending pending = Pending::kShown);

// schedule(), and the state that it began from: the document is read once. What it worked with is taken apart
// with the last `workings`, which is for programs that end before that.
struct PlanWithStatus {
  ClusterStatus before;
  Plan plan;
  std::shared_ptr<const void> workings;
};
PlanWithStatus schedule_with_status(const cib::Document& document, const Options& options);

}  // namespace systole::pengine
