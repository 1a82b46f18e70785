// Live migrations in the history: where a resource is when one of its two halves is missing, failed or
// outdated.
#include <algorithm>

#include "pengine/engine.h"
#include "pengine/history.h"
#include "pengine/op_result.h"

namespace systole::pengine::engine {
namespace {

std::span<ResourceHistory* const> history_on(const Cluster& c, const Resource* r, const Node* node) {
  return histories_of(c, history_id(r), node);
}

// The operation on the node, of a migration the one between the two; with rc >= 0 only if it ended so. Of
// several none is the one.
const HistoryOp* find_op_on(Cluster& c, const Resource* r, const Node* node, std::string_view task,
                            std::string_view source, std::string_view target, int rc) {
  const HistoryOp* found = nullptr;
  for (const auto* h : history_on(c, r, node))
    for (const auto& op : h->ops) {
      if (op.task != task || (!source.empty() && op.migrate_source() != source) ||
          (!target.empty() && op.migrate_target() != target))
        continue;
      if (found) return nullptr;
      found = &op;
    }
  return found && rc >= 0 && (found->rc != rc || found->status != kExecDone) ? nullptr : found;
}

bool is_newer_move(const HistoryOp& other, const HistoryOp& op, bool same) {
  return other.xml != op.xml &&
         (other.task == "start" || other.task == "stop" || other.task == "migrate_to" ||
          other.task == "migrate_from") &&
         compare_history(other, op, same) > 0;
}

bool non_monitor_after(Cluster& c, const Resource* r, const Node* node, const HistoryOp& op, bool same) {
  for (const auto* h : history_on(c, r, node))
    for (const auto& other : h->ops)
      if (is_newer_move(other, op, same)) return true;
  return false;
}

// Since it left there has been nothing here but its last stop, and that is under way.
bool only_being_stopped_after(const Cluster& c, const Resource* r, const Node* node, const HistoryOp& op) {
  for (const auto* h : history_on(c, r, node))
    for (const auto& other : h->ops)
      if (is_newer_move(other, op, true) && (other.task != "stop" || other.status != kExecPending))
        return false;
  return true;
}

// Started anew here since it left: whatever became of it there had ended before that.
bool started_after(const Cluster& c, const Resource* r, const Node* node, const HistoryOp& op) {
  for (const auto* h : history_on(c, r, node))
    for (const auto& other : h->ops)
      if (other.task == "start" && compare_history(other, op, true) > 0) return true;
  return false;
}

// Whether a start is the last that is known of it there. With clocks that differ nothing else tells that it
// has not just arrived. (Pacemaker restarts it whenever somebody plans.)
bool was_started(Cluster& c, const Resource* r, const Node* node) {
  return node && find_op_on(c, r, node, "start", "", "", kOk);
}

bool not_running_after(Cluster& c, const Resource* r, const Node* node, const HistoryOp& op, bool same) {
  const HistoryOp* monitor = find_op_on(c, r, node, "monitor", "", "", kNotRunning);
  return monitor && compare_history(*monitor, op, same) > 0;
}

bool newer_state(Cluster& c, const Resource* r, const Node* node, const HistoryOp* to, const HistoryOp* from,
                 std::string_view source) {
  const bool on_source = node && node->name == source;
  const HistoryOp* op = on_source ? (to ? to : from) : (from ? from : to);
  const bool same = on_source ? to != nullptr : from != nullptr;
  if (!op || !node) return false;
  return non_monitor_after(c, r, node, *op, same) || not_running_after(c, r, node, *op, same);
}

// Nothing is known of it there, as after a clean-up: a probe will tell.
bool unknown_on(Cluster& c, const Resource* r, const Node* node) {
  for (const auto* h : history_on(c, r, node))
    for (const auto& op : h->ops)
      if (op.rc != 193) return false;
  return true;
}

void dangling(Resource* r, Node& node) {
  r->role = Role::kStopped;
  r->dangling_migrations.insert(r->dangling_migrations.begin(), &node);
}

void recover_by_restart(Resource* r) {
  r->failed = r->stop_if_failed = true;
  r->migratable = false;
}

// Beyond Pacemaker: it left for a node that was lost before it said whether it has arrived. It may be active
// there until that node is fenced.
void may_have_arrived(Cluster& c, Resource* r, Node* target) {
  if (c.options.strict && target && !target->online && target->unclean) add_running(c, r, target, true);
}

}  // namespace

void migrate_to_succeeded(Cluster& c, Resource* r, Node& node, const HistoryOp& op) {
  const std::string_view source = op.migrate_source(), target = op.migrate_target();
  if (source.empty() || target.empty() || !same_text(source, node.name)) return;
  if (c.options.strict && started_after(c, r, &node, op)) return;
  Node* target_node = c.find_node(target);
  const bool newer_on_source = non_monitor_after(c, r, &node, op, true);
  const HistoryOp* from =
      target_node ? find_op_on(c, r, target_node, "migrate_from", source, target, -1) : nullptr;
  const bool arrived = from && from->rc == kOk && from->status == kExecDone;
  if (from && newer_on_source) {
    // Pacemaker forgets a stop that is under way, and beyond it that is still active here.
    if (c.options.strict && arrived && only_being_stopped_after(c, r, &node, op) &&
        !newer_state(c, r, target_node, &op, from, source))
      dangling(r, node);
    return;
  }
  if (newer_on_source && c.options.strict && was_started(c, r, target_node)) return;
  const bool newer_on_target = newer_state(c, r, target_node, &op, from, source);
  if (newer_on_source && newer_on_target) return;
  // Its stop here is missing.
  if (arrived) {
    dangling(r, node);
    return;
  }
  r->role = Role::kStarted;
  const bool on_target = !newer_on_target && target_node && target_node->online;
  if (from && from->status != kExecPending) {
    if (on_target)
      add_running(c, r, target_node, true);
    else
      recover_by_restart(r);
    may_have_arrived(c, r, target_node);
    return;
  }
  if (target_node && target_node->online && unknown_on(c, r, target_node)) return;
  if (on_target) {
    add_running(c, r, target_node, false);
    if (node.online) {
      r->partial_target = target_node;
      r->partial_source = &node;
    }
  } else if (!newer_on_source) {
    recover_by_restart(r);
    may_have_arrived(c, r, target_node);
  }
}

void migrate_to_failed(Cluster& c, Resource* r, Node& node, const HistoryOp& op) {
  const std::string_view source = op.migrate_source(), target = op.migrate_target();
  if (source.empty() || target.empty() || !same_text(source, node.name)) return;
  r->role = Role::kStarted;
  Node* target_node = c.find_node(target);
  const HistoryOp* from =
      target_node ? find_op_on(c, r, target_node, "migrate_from", source, target, kOk) : nullptr;
  if (!unknown_on(c, r, target_node) && !newer_state(c, r, target_node, &op, from, source)) {
    if (target_node && target_node->online) add_running(c, r, target_node, false);
    may_have_arrived(c, r, target_node);
  } else if (!non_monitor_after(c, r, &node, op, true)) {
    r->dangling_migrations.insert(r->dangling_migrations.begin(), &node);
  }
}

void migrate_from_failed(Cluster& c, Resource* r, Node& node, const HistoryOp& op) {
  const std::string_view source = op.migrate_source(), target = op.migrate_target();
  if (source.empty() || target.empty() || !same_text(target, node.name)) return;
  r->role = Role::kStarted;
  Node* source_node = c.find_node(source);
  const HistoryOp* to =
      source_node ? find_op_on(c, r, source_node, "migrate_to", source, target, kOk) : nullptr;
  if (!unknown_on(c, r, source_node) && !newer_state(c, r, source_node, to, &op, source) && source_node &&
      source_node->online)
    add_running(c, r, source_node, true);
}

std::int64_t earliest_stamp(const Cluster& c, const Resource* r, Task task) {
  std::int64_t last = r->last_migration;
  if (is_migration(task))
    for (const Node* node : c.nodes)
      for (const auto* h : history_on(c, r, node))
        for (const auto& op : h->ops) last = std::max(last, op.last_change);
  return last < INT64_MAX ? last + 1 : last;
}

}  // namespace systole::pengine::engine
