// Recurring operations: scheduled where the resource will be active (or stopped), cancelled where not.
#include <fmt/format.h>

#include <algorithm>

#include "pengine/engine.h"

namespace systole::pengine::engine {
namespace {

std::vector<Action*> exact(const Resource* r, const std::string& key, const Node* node) {
  std::vector<Action*> out;
  for (Action* a : r->actions)
    if (a->key == key && a->node == node && a->task != "cancel") out.push_back(a);
  return out;
}

Action* new_cancel(Cluster& c, Resource* r, const std::string& task, std::int64_t interval_ms, Node* node) {
  Action* a = make_action(c, r, op_key(r->id, task, interval_ms), "cancel", node, false);
  a->cancel_task = keep_task(c, task);
  a->optional = false;
  a->meta["operation"] = task;
  a->meta["interval"] = std::to_string(interval_ms);
  return a;
}

bool is_for(const OpDef& op, Role role) {
  return op.role == Role::kUnknown ? role != Role::kPromoted : op.role == role;
}

void for_active(Cluster& c, Resource* r, Action* start, Node* node, const OpDef& op, const std::string& key) {
  if (op.role == Role::kStopped) return;
  bool optional = true;
  const auto matches = exact(r, key, node);
  if (matches.empty())
    optional = false;
  else {
    for (const Action* a : matches)
      if (a->reschedule) optional = false;
    if (optional) optional = !start || start->optional;
  }
  if (!is_for(op, r->next_role)) {
    if (!optional || matches.empty()) return;
    Action* cancel = new_cancel(c, r, op.name, op.interval_ms, node);
    const char* after = nullptr;
    if (r->role == Role::kUnpromoted || r->role == Role::kStarted)
      after = r->next_role == Role::kPromoted ? "promote" : r->next_role == Role::kStopped ? "stop" : nullptr;
    else if (r->role == Role::kPromoted)
      after = r->next_role == Role::kUnpromoted ? "demote"
              : r->next_role == Role::kStopped  ? "stop"
                                                : nullptr;
    if (after) new_ordering(c, r, "", cancel, r, after, nullptr, kUnrunnableFirstBlocks);
    return;
  }
  Action* mon = make_action(c, r, key, op.name, node, optional);
  if (!start || !start->runnable)
    mon->runnable = false;
  else if (!node || !node->online || node->unclean)
    mon->runnable = false;
  if (r->next_role == Role::kPromoted) mon->meta["op_target_rc"] = "8";
  if (!r->managed) return;
  constexpr std::uint32_t kAfter = kFirstImpliesThen | kUnrunnableFirstBlocks;
  new_ordering(c, r, "start", nullptr, nullptr, "", mon, kAfter);
  new_ordering(c, r, "reload-agent", nullptr, nullptr, "", mon, kAfter);
  if (r->next_role == Role::kPromoted)
    new_ordering(c, r, "promote", nullptr, nullptr, "", mon, kOrdered | kUnrunnableFirstBlocks);
  else if (r->role == Role::kPromoted)
    new_ordering(c, r, "demote", nullptr, nullptr, "", mon, kOrdered | kUnrunnableFirstBlocks);
}

void cancel_if_running(Cluster& c, Resource* r, Node* node, const OpDef& op, const std::string& key) {
  if (exact(r, key, node).empty()) return;
  Action* cancel = new_cancel(c, r, op.name, op.interval_ms, node);
  if (r->next_role == Role::kStarted || r->next_role == Role::kUnpromoted)
    new_ordering(c, r, "", cancel, r, "start", nullptr, kUnrunnableFirstBlocks);
}

void for_inactive(Cluster& c, Resource* r, Node* node, const OpDef& op, const std::string& key) {
  if (op.role != Role::kStopped || !r->unique) return;
  for (Node* other : c.nodes) {
    if (other == node) {
      cancel_if_running(c, r, node, op, key);
      continue;
    }
    Action* mon = make_action(c, r, key, op.name, other, !exact(r, key, other).empty());
    mon->meta["op_target_rc"] = "7";
    if (r->managed)
      for (Action* probe : actions_of(r, other, "monitor", false)) order_actions(probe, mon, kOrdered);
    for (Action* stop : actions_of(r, other, "stop", true)) {
      if (!stop->optional) mon->optional = mon->optional && stop->optional;
      if (!stop->runnable) mon->runnable = false;
      if (r->managed)
        new_ordering(c, r, "stop", stop, nullptr, "", mon, kFirstImpliesThen | kUnrunnableFirstBlocks);
    }
    if (!other->online || other->unclean) mon->runnable = false;
  }
}

// Why an operation with an interval is ignored; empty: it is not.
std::string defect_of(const Resource* r, const OpDef& op) {
  if (op.name == "start" || op.name == "stop" || op.name == "promote" || op.name == "demote" ||
      op.name == "migrate_to" || op.name == "migrate_from" || op.name == "reload" ||
      op.name == "reload-agent")
    return fmt::format("Ignoring {} because {} action cannot be recurring", op.id, op.name);
  // None of several with one name and interval is taken: which would it be?
  const auto same = [&](const OpDef& o) { return o.interval_ms == op.interval_ms && o.name == op.name; };
  if (std::ranges::count_if(r->def->operations, same) > 1)
    return fmt::format("Operation {} is a duplicate (name + interval combination is used more than once)",
                       op.id);
  return {};
}

bool is_enabled(Cluster& c, Resource* r, const OpDef& op) {
  const Meta m = op_meta(c, r, nullptr, op.name, op.interval_ms, &op);
  return op.enabled && !is_false(meta_or(m, "enabled", "true"));
}

// Its action there, if that will be carried out.
Action* carried_out(const Resource* r, std::string_view task, const Node* node) {
  Action* a = find_action(r->actions, "", task, node);
  return a && a->runnable && !a->optional ? a : nullptr;
}

// What an instance of a promotable clone will be on its node, by those of its actions that are not blocked.
Role role_reached(const Resource* r, const Node* node) {
  if (carried_out(r, "promote", node)) return Role::kPromoted;
  if (carried_out(r, "start", node)) return Role::kUnpromoted;
  if (carried_out(r, "stop", node) || std::ranges::count(r->running_on, node) == 0) return Role::kStopped;
  return carried_out(r, "demote", node) ? Role::kUnpromoted : r->role;
}

void keep_watching(Cluster& c, Resource* r, Node* node, const OpDef& op) {
  const std::string key = op_key(r->id, op.name, op.interval_ms);
  if (Action* cancel = find_action(r->actions, key, "cancel", node)) cancel->optional = true;
  Action* mon = make_action(c, r, key, op.name, node, !exact(r, key, node).empty());
  if (mon->reschedule) mon->optional = false;
  if (op.role == Role::kPromoted) mon->meta["op_target_rc"] = "8";
  for (const char* task : {"demote", "start"}) {
    Action* first = carried_out(r, task, node);
    if (!first) continue;
    mon->optional = false;
    order_actions(first, mon, kOrdered);
  }
}

}  // namespace

void create_recurring(Cluster& c, Resource* r) {
  if (r->blocked || r->maintenance || c.config.maintenance) return;
  Node* node = r->assigned;
  Action* start = nullptr;
  if (node && !node->maintenance && (r->next_role != Role::kStopped || !r->managed))
    start = start_action(c, r, node, true);
  for (const OpDef& op : r->def->operations) {
    if (op.interval_ms <= 0) continue;
    if (const std::string defect = defect_of(r, op); !defect.empty()) {
      c.error(defect);
      continue;
    }
    if (!is_enabled(c, r, op)) continue;
    const std::string key = op_key(r->id, op.name, op.interval_ms);
    if (start) for_active(c, r, start, node, op, key);
    for_inactive(c, r, node, op, key);
  }
}

// Where a promotion or demotion is blocked, the role that stays is monitored. (Pacemaker cancels that monitor
// and cannot begin the other: nobody notices when the instance dies.)
void watch_roles_that_stay(Cluster& c) {
  if (c.config.maintenance) return;
  for (Resource& r : c.resource_store) {
    Node* node = r.assigned;
    if (r.next_role < Role::kUnpromoted || !is_primitive(&r) || !r.managed || r.blocked || r.maintenance)
      continue;
    if (!node || !node->online || node->unclean || node->maintenance) continue;
    if (r.failed && !carried_out(&r, "start", node)) continue;  // It would only fail again.
    const Role role = role_reached(&r, node);
    if (role < Role::kUnpromoted || role == r.next_role) continue;
    for (const OpDef& op : r.def->operations)
      if (op.interval_ms > 0 && is_for(op, role) && defect_of(&r, op).empty() && is_enabled(c, &r, op))
        keep_watching(c, &r, node, op);
  }
}

void cancel_recurring(Cluster& c, Resource* r, const std::string& call_id, const std::string& task,
                      std::int64_t interval_ms, const Node* node, const char* reason) {
  Action* a = new_cancel(c, r, task, interval_ms, const_cast<Node*>(node));
  a->meta["call-id"] = call_id;
  set_reason(a, reason, true);
  new_ordering(c, r, "stop", nullptr, r, "", a, kOrdered);
}

void reschedule_recurring(Cluster& c, Resource* r, const std::string& task, std::int64_t interval_ms,
                          Node* node) {
  Action* a = make_action(c, r, op_key(r->id, task, interval_ms), task, node, true);
  a->reschedule = true;
}

}  // namespace systole::pengine::engine
