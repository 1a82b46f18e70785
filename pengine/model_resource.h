// A resource: a primitive, group, clone, bundle, or an instance of one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <memory_resource>
#include <string>
#include <utility>
#include <vector>

#include "pengine/model_action.h"
#include "pengine/model_constraint.h"
#include "pengine/model_definition.h"
#include "pengine/scheduler.h"

namespace systole::pengine::engine {

struct BundleReplica {
  int offset = 0;
  Resource *child = nullptr, *container = nullptr, *remote = nullptr, *ip = nullptr;
  Node* node = nullptr;
  std::string ip_address;
};

struct Notify {
  std::string task;
  Action *pre = nullptr, *post = nullptr, *pre_done = nullptr, *post_done = nullptr;
  std::vector<std::pair<Resource*, Node*>> active, inactive, start, stop, demote, promote, promoted,
      unpromoted;
  Meta keys;
};

// Of a clone that tells its instances what happens to the others.
struct Notifications {
  Notify start, stop, promote, demote;
};

// What nearly every step asks for comes first, in as few cache lines as can be.
struct Resource {
  explicit Resource(std::pmr::memory_resource* memory)
      : running_on(memory), actions(memory), allowed(memory) {}

  std::string id;  // "rsc:0"
  Definition* def = nullptr;
  Resource* parent = nullptr;
  std::vector<Resource*> children;
  Variant variant = Variant::kPrimitive;

  bool left_alone = false;  // Unmanaged by wish, not for a failure.
  bool managed = true, blocked = false, removed = false, unique = true, notify = false, failed = false;
  bool removed_filler = false, stop_if_failed = false, failure_ignored = false, maintenance = false,
       promotable = false;
  bool assigning = false, provisional = true, restarting = false, migratable = false, start_pending = false;
  bool stop_pending = false, demote_pending = false, promote_pending = false;  // With Options::strict.
  bool needs_fencing = false, needs_quorum = false, needs_unfencing = false, is_remote_connection = false;
  bool fence_device = false, critical = true, exclusive_discovery = false, stop_unexpected = false;
  bool reload = false, detect_loop = false, updating_nodes = false, runnable = true, replica_inner = false;
  bool internal = false, id_taken = false, locations_applied = false, with_this_done = false,
       lock_expired = false;
  bool probe_failed = false;       // Somewhere.
  bool starts_in_restart = false;  // A restart whose start half is blocked.
  bool by_time = false;            // What becomes of it depends on the time that it is now.
  mutable bool by_count = false;   // … on how many others are on which nodes.
  Role role = Role::kStopped, next_role = Role::kUnknown;
  Role wanted = Role::kUnknown;  // What target_role() says.
  const char* next_role_why = "";
  int number = 0;  // In order of creation.
  Node *assigned = nullptr, *pending_node = nullptr;
  std::pmr::vector<Node*> running_on;
  NodeSet known_on;
  NodeSet taken;  // Of what is in others: nodes where any of it runs or is pending.
  std::pmr::vector<Action*> actions;
  std::uint64_t tasks = 0;  // What the actions may do, as bits: mostly it is known without looking at them.
  std::int64_t failure_timeout_s = 0, remote_reconnect_ms = 0;
  Node *partial_source = nullptr, *partial_target = nullptr;
  std::int64_t last_migration = -1;  // Unix seconds of the latest half of one that has ended; -1: none.
  std::string history_name;          // "rsc", the name in the history when it differs.
  // What is remembered under its id, once sought, and under the other name.
  HistoryOfId *history = nullptr, *named_history = nullptr;
  Places allowed;
  Meta meta;

  int priority = 0, stickiness = 0;
  int migration_threshold = kInfinity;
  Multiple multiple = Multiple::kStopStart;
  bool restart_by_order = false;  // restart-type=restart

  std::vector<Node*> dangling_migrations;
  std::string pending_task;
  Node* lock_node = nullptr;
  std::int64_t lock_time = 0;

  std::vector<Location*> locations;
  std::vector<Colocation*> with_this, this_with;
  std::vector<TicketDependency*> tickets;
  Resource* container = nullptr;   // Guest's or bundle's container.
  std::vector<Resource*> fillers;  // What lives in this container.
  Node* remote_node = nullptr;     // Of a connection resource.
  Meta utilization;
  std::map<const Node*, Meta> parameter_cache;

  // Clone
  int clone_max = 0, clone_node_max = 1, clone_min = 0, promoted_max = 0, promoted_node_max = 0;
  int promoted_assigned = 0;
  bool interleave = false, ordered = false, added_promoted_constraints = false;  // ordered: of groups too
  bool members_together = true;  // Of a group (old option collocated).
  int instance = -1;
  int promotion_score = 0, sort_index = 0;
  int assigned_score = 0;  // Of the node it was assigned to, at that moment.
  std::unique_ptr<Notifications> notifications;
  // Bundle
  std::vector<BundleReplica> replicas;
  int replica_count = 0, replicas_per_host = 1;
  std::string image;
  Resource* bundle_child = nullptr;  // The implicit clone of the inner primitive.
  BundleReplica* replica = nullptr;
};

// Is it the task on its resource, without interval, by its key?
bool does(const Action* a, Task task);
// A bit of Resource::tasks.
inline std::uint64_t task_bit(Task task) {
  if (task.empty()) return 0;
  return std::uint64_t{1} << ((5 * task.size() + 8u * static_cast<unsigned char>(task.front()) +
                               static_cast<unsigned char>(task.back())) %
                              64);
}
// All of the resource's actions that do the task. None may be made meanwhile.
template <class Visit>
void each_of(const Resource* r, Task task, Visit visit) {
  if ((r->tasks & task_bit(task)) == 0) return;
  for (Action* a : r->actions)
    if (does(a, task)) visit(a);
}

inline bool is_clone(const Resource* r) { return r && r->variant == Variant::kClone; }
inline bool is_group(const Resource* r) { return r && r->variant == Variant::kGroup; }
inline bool is_bundle(const Resource* r) { return r && r->variant == Variant::kBundle; }
inline bool is_primitive(const Resource* r) { return r && r->variant == Variant::kPrimitive; }
inline bool is_anonymous_clone(const Resource* r) { return is_clone(r) && !r->unique; }
Resource* top(Resource* r,
              bool into_bundle = false);  // Outermost ancestor; stops below a bundle unless asked.
inline const Resource* top(const Resource* r, bool into_bundle = false) {
  return top(const_cast<Resource*>(r), into_bundle);
}
bool is_bundled(const Resource* r);
const std::string& history_id(const Resource* r);

}  // namespace systole::pengine::engine
