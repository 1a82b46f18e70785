// Reloads, recurring operations and the clearing of records: they follow from what becomes of an instance.
#include <algorithm>

#include "pengine/config/operations.h"
#include "pengine/lifecycle/parts.h"

namespace systole::pengine::engine {
namespace {

bool is_recurring(const Operation& op) {
  return op.enabled && op.interval > Milliseconds(0) &&
         (op.task == Task::kMonitor || op.task == Task::kOther);
}

// The history could not tell two with one name and interval apart, so neither runs.
bool is_ambiguous(const Definition& definition, const Operation& op) {
  return std::ranges::any_of(definition.operations, [&](const Operation& other) {
    return &other != &op && other.interval == op.interval && other.name == op.name;
  });
}

// An operation without a role watches what is started but not promoted.
bool watches(const Operation& op, Role role) {
  if (op.role == Role::kUnknown) return role == Role::kStarted || role == Role::kUnpromoted;
  return op.role == role;
}

class UpkeepPlanner {
 public:
  UpkeepPlanner(const Cluster& cluster, const Placement& placement, const Lifecycles& lifecycles,
                ResourceId id, Agenda& agenda)
      : cluster_(cluster),
        placement_(placement),
        lifecycles_(lifecycles),
        state_(cluster.observed[id]),
        steps_(lifecycles.of[id]),
        id_(id),
        node_(placement[id].node),
        agenda_(agenda) {}

  void plan() {
    const Role role = final_role();
    const bool reloads = role != Role::kStopped && add_reload();
    const bool renewed = reloads || agenda_.in_graph(steps_.start) || role != state_.role || reconnects();
    // An instance that waits for its turn in a rollout keeps the monitors that fit its parameters.
    if (placement_.renewals.waits(id_) && !renewed && !state_.maintenance && !state_.recurring.empty())
      return;
    for (const Recurring& running : state_.recurring)
      if (is_unwanted(running)) cancel(running);
    if (state_.maintenance || cluster_.config[id_].removed) return;
    const Definition& definition = cluster_.config.definition(id_);
    for (const Operation& op : definition.operations) {
      if (!is_recurring(op) || is_ambiguous(definition, op)) continue;
      if (op.role == Role::kStopped)
        watch_stopped(op);
      else if (node_)
        watch_active(op, role, renewed || is_checked_by(op));
    }
  }

 private:
  bool has(const std::vector<StepId>& steps, NodeId node) const {
    return std::ranges::any_of(
        steps, [&](StepId s) { return agenda_.steps[s].node == node && agenda_.in_graph(s); });
  }
  bool reachable(NodeId node) const {
    const NodeState& state = cluster_.observed[node];
    const ResourceId connection = cluster_.config[node].connection;
    if (connection && (!state.online || state.holder_lost) &&
        !agenda_.in_graph(lifecycles_.of[connection].start))
      return false;
    return is_reachable(cluster_, placement_, lifecycles_, node);
  }

  bool is_checked_by(const Operation& op) const {
    return placement_.renewals.checked.contains(id_) &&
           &op == most_frequent_monitor(cluster_.config.definition(id_));
  }

  // Recurring operations end with the connection to their node.
  bool reconnects() const {
    const ResourceId connection = node_ ? cluster_.config[node_].connection : ResourceId();
    return connection && agenda_.fate(agenda_.of[connection].start) == Fate::kHappens;
  }
  // Changed definitions do not matter on a node that is being emptied.
  bool is_leaving(NodeId node) const {
    return cluster_.observed[node].standby || cluster_.observed[node].shutting_down;
  }

  // The role that it will have on its node, given what is blocked.
  Role final_role() const {
    if (!node_ || agenda_.fate(steps_.start) == Fate::kBlocked || !reachable(node_)) return Role::kStopped;
    const Role lowest = steps_.promote ? Role::kUnpromoted : Role::kStarted;
    if (agenda_.in_graph(steps_.promote)) return Role::kPromoted;
    if (has(steps_.stops, node_)) return agenda_.in_graph(steps_.start) ? lowest : Role::kStopped;
    const Activity* at = state_.on(node_);
    if (at == nullptr) return agenda_.in_graph(steps_.start) ? lowest : Role::kStopped;
    return has(steps_.demotes, node_) ? lowest : at->role;
  }

  bool add_reload() {
    const Activity* at = state_.on(node_);
    if (at == nullptr || at->change != Change::kReload || !may_act(cluster_, id_) || has(steps_.stops, node_))
      return false;
    agenda_.add({.verb = Verb::kReload, .task = Task::kReload, .resource = id_, .node = node_},
                {Fate::kHappens, {Motive::Kind::kChanged}});
    return true;
  }

  bool is_unwanted(const Recurring& running) const {
    if (state_.maintenance || cluster_.observed[running.node].maintenance)
      return state_.on(running.node) != nullptr;
    return running.removed && cluster_.config.policy.cancel_removed && !cluster_.config[id_].removed &&
           !is_leaving(running.node);
  }

  const Recurring* find(const Operation& op, NodeId node) const {
    const auto found = std::ranges::find_if(state_.recurring, [&](const Recurring& running) {
      return running.node == node && running.interval == op.interval && running.name == op.name;
    });
    return found == state_.recurring.end() ? nullptr : &*found;
  }

  void watch_active(const Operation& op, Role role, bool renewed) {
    const Recurring* running = find(op, node_);
    if (role == Role::kStopped) {
      // It would fail between the demotion and the stop.
      if (running != nullptr && op.role == Role::kPromoted && has(steps_.demotes, node_)) cancel(*running);
    } else if (!watches(op, role)) {
      if (running != nullptr) cancel(*running);
    } else if (running == nullptr || running->pending || (running->changed && !is_leaving(node_)) ||
               renewed) {
      // What is unmanaged goes on being watched, but not after a failure.
      if (state_.managed || !state_.failed || is_found_running()) begin(op, node_, role);
    }
  }

  // Its only failure is that a monitor of the stopped role found it active.
  bool is_found_running() const {
    const Activity* at = state_.on(node_);
    if (at == nullptr || !at->failure) return false;
    const Failure& failure = cluster_.observed.failures[at->failure];
    return failure.interval > Milliseconds(0) && failure.exit_code == 0;
  }

  void watch_stopped(const Operation& op) {
    if (cluster_.config.anonymous(id_)) return;
    for (const NodeId node : cluster_.config.nodes.ids()) {
      const Recurring* running = find(op, node);
      const bool stops = has(steps_.stops, node);
      if (node == node_) {
        if (running != nullptr) cancel(*running);
      } else if (cluster_.observed[node].online && !cluster_.observed[node].maintenance && reachable(node) &&
                 (stops || (state_.on(node) == nullptr && (running == nullptr || running->changed)))) {
        begin(op, node, Role::kStopped);
      }
    }
  }

  void begin(const Operation& op, NodeId node, Role role) {
    agenda_.add({.verb = Verb::kMonitor,
                 .task = op.task,
                 .resource = id_,
                 .node = node,
                 .name = op.name,
                 .interval = op.interval,
                 .expects = role});
  }

  void cancel(const Recurring& running) {
    const NodeState& node = cluster_.observed[running.node];
    if (!node.online || node.unclean || !reachable(running.node)) return;
    agenda_.add({.verb = Verb::kCancel,
                 .task = task_from(running.name),
                 .resource = id_,
                 .node = running.node,
                 .name = running.name,
                 .interval = running.interval});
  }

  const Cluster& cluster_;
  const Placement& placement_;
  const Lifecycles& lifecycles_;
  const ResourceState& state_;
  const RoleSteps& steps_;
  ResourceId id_;
  NodeId node_;
  Agenda& agenda_;
};

Verb verb_of(Cleanup::Kind kind) {
  if (kind == Cleanup::Kind::kFailures) return Verb::kClearFailures;
  return kind == Cleanup::Kind::kLock ? Verb::kClearLock : Verb::kDeleteHistory;
}

// The history of what may still be active must stay.
bool can_clean(const Cluster& cluster, const Lifecycles& lifecycles, const Agenda& agenda,
               const Cleanup& cleanup) {
  if (cleanup.kind == Cleanup::Kind::kLock) return true;
  const NodeState& node = cluster.observed[cleanup.node];
  if (!node.online || node.unclean || lifecycles.nodes[cleanup.node].fence) return false;
  if (cluster.config[cleanup.resource].removed && !may_act(cluster, cleanup.resource)) return false;
  return cleanup.kind != Cleanup::Kind::kHistory ||
         std::ranges::all_of(agenda.of[cleanup.resource].stops, [&](StepId stop) {
           return agenda.steps[stop].node != cleanup.node || agenda.in_graph(stop);
         });
}

}  // namespace

void add_upkeep(const Cluster& cluster, const Placement& placement, const Lifecycles& lifecycles,
                Agenda& agenda) {
  for (const ResourceId id : cluster.config.resources.ids())
    if (cluster.config[id].is_primitive()) UpkeepPlanner(cluster, placement, lifecycles, id, agenda).plan();
  for (const Cleanup& cleanup : cluster.observed.cleanups)
    if (can_clean(cluster, lifecycles, agenda, cleanup))
      agenda.add({.verb = verb_of(cleanup.kind),
                  .resource = cleanup.resource,
                  .node = cleanup.node,
                  .name = cleanup.reason});
}

}  // namespace systole::pengine::engine
