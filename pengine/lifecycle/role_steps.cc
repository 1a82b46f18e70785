// The steps that change an instance's role or node, and the milestones of collections.
#include <algorithm>

#include "pengine/lifecycle/parts.h"

namespace systole::pengine::engine {
namespace {

using Why = Motive::Kind;

class InstancePlanner {
 public:
  InstancePlanner(const Cluster& cluster, const Placement& placement, ResourceId id, Lifecycles& out)
      : cluster_(cluster),
        placement_(placement),
        state_(cluster.observed[id]),
        settings_(cluster.config.settings(id)),
        wanted_(placement[id]),
        here_(wanted_.node ? state_.on(wanted_.node) : nullptr),
        id_(id),
        out_(out) {}

  void plan() {
    const NodeId source = migration_source();
    for (const Activity& at : state_.active) {
      add_demote(at);
      // The target of a migration under way is stopped only if that is given up.
      out_.of[id_].stops.push_back(
          add_down(Verb::kStop, at.node, source && &at == here_ ? std::nullopt : why_stop(at)));
    }
    for (const NodeId node : state_.left_behind)
      if (state_.on(node) == nullptr) out_.of[id_].stops.push_back(add_down(Verb::kStop, node, Why::kNone));
    add_start(static_cast<bool>(source));
    if (cluster_.config.promotable(id_)) add_promote();
    if (source) add_migration(source);
  }

 private:
  StepId add(Verb verb, Task task, NodeId node, Demand demand, NodeId peer = {}) {
    if (!may_act(cluster_, id_)) demand = {.obstacle = demand.obstacle, .if_taken = Fate::kUnneeded};
    return out_.add({.verb = verb, .task = task, .resource = id_, .node = node, .peer = peer}, demand);
  }

  StepId add_down(Verb verb, NodeId node, std::optional<Why> due) {
    Demand demand{.due = due};
    if (state_.block != Block::kNone)
      demand.obstacle = Why::kUnmanaged;
    else if (out_.nodes[node].fence)
      demand.if_taken = stops_while_fenced(node) ? Fate::kHappens : Fate::kImplied;
    else if (cluster_.observed[node].unclean || !is_reachable(cluster_, placement_, out_, node))
      demand.obstacle = Why::kUnreachable;
    return add(verb, verb == Verb::kStop ? Task::kStop : Task::kDemote, node, demand);
  }

  // A partition without quorum that fences itself may not succeed, so it also stops what it can.
  bool stops_while_fenced(NodeId node) const {
    if (cluster_.observed[node].cause.kind != FenceCause::Kind::kQuorumLost) return false;
    const Activity* at = state_.on(node);
    return at == nullptr || !at->failure || cluster_.observed.failures[at->failure].operation != "stop";
  }

  static bool repeats(const Activity& at, Task task) { return at.pending == task; }
  Why why_lowered() const { return wanted_.obstacle == Obstacle::kNoQuorum ? Why::kNoQuorum : Why::kNoNode; }
  bool is_multiple() const { return state_.active.size() > 1; }
  bool keeps_expected() const {
    return is_multiple() && settings_.multiple_active == MultipleActive::kStopUnexpected;
  }

  std::optional<Why> why_stop(const Activity& at) const {
    if (!wanted_.node) return why_lowered();
    if (keeps_expected()) return &at == here_ && !at.failure ? std::nullopt : std::optional(Why::kMultiple);
    if (state_.recovery == Recovery::kRestart || out_.nodes[at.node].fence)
      return state_.failed ? Why::kFailed : Why::kNone;
    if (&at != here_) return Why::kNone;
    if (is_multiple() && !only_lost_elsewhere()) return Why::kMultiple;
    if (at.change == Change::kRestart && !placement_.renewals.waits(id_)) return Why::kChanged;
    if (placement_.renewals.now.contains(id_)) return Why::kAsked;
    if (repeats(at, Task::kStop)) return Why::kPending;
    return std::nullopt;
  }

  // What needs no fencing does not count as active on a node that is unclean.
  bool only_lost_elsewhere() const {
    return settings_.needs < Requires::kFencing &&
           std::ranges::all_of(state_.active, [&](const Activity& at) {
             return &at == here_ || cluster_.observed[at.node].unclean;
           });
  }

  void add_demote(const Activity& at) {
    // Active on several nodes and promoted on one, it is demoted on all.
    if (state_.role != Role::kPromoted || repeats(at, Task::kStop)) return;
    std::optional<Why> due;
    if (wanted_.role != Role::kPromoted)
      due = wanted_.obstacle == Obstacle::kNoQuorum ? Why::kNoQuorum : Why::kNone;
    else if (state_.recovery == Recovery::kDemote)
      due = Why::kFailed;
    else if (repeats(at, Task::kDemote))
      due = Why::kPending;
    out_.of[id_].demotes.push_back(add_down(Verb::kDemote, at.node, due));
  }

  // What keeps it from coming up on its node.
  std::optional<Why> obstacle_to_rising() const {
    if (!wanted_.node) return why_lowered();
    if (state_.block != Block::kNone) return Why::kUnmanaged;
    if (state_.managed && !is_reachable(cluster_, placement_, out_, wanted_.node)) return Why::kUnreachable;
    // What is unmanaged ends with the fencing of its node, and nobody starts it again.
    if (!state_.managed && out_.nodes[wanted_.node].fence) return Why::kUnmanaged;
    if (wanted_.pause != Pause::kNone) return Why::kPaused;
    return std::nullopt;
  }

  void add_start(bool migrates) {
    Demand demand{.obstacle = obstacle_to_rising()};
    if (wanted_.node && (here_ == nullptr || migrates))
      demand.due = Why::kNone;
    else if (wanted_.node && keeps_expected())
      demand.due = Why::kMultiple;
    else if (wanted_.node && here_->pending == Task::kStart)
      demand.due = Why::kPending;
    out_.of[id_].start = add(Verb::kStart, Task::kStart, wanted_.node, demand);
  }

  void add_promote() {
    Demand demand{.obstacle = obstacle_to_rising()};
    if (wanted_.role != Role::kPromoted)
      demand.obstacle = why_lowered();
    else if (here_ == nullptr || here_->role != Role::kPromoted)
      demand.due = Why::kNone;
    else if (repeats(*here_, Task::kPromote) || repeats(*here_, Task::kStop))
      demand.due = Why::kPending;
    out_.of[id_].promote = add(Verb::kPromote, Task::kPromote, wanted_.node, demand);
  }

  // The node from which it can move live, if it moves.
  NodeId migration_source() const {
    if (!settings_.allow_migrate || !may_act(cluster_, id_) || !wanted_.node) return {};
    if (state_.failed || state_.recovery != Recovery::kNone || !state_.left_behind.empty()) return {};
    NodeId source;
    if (state_.migration) {
      if (state_.migration->target != wanted_.node || state_.active.size() > 2) return {};
      source = state_.migration->source;
    } else if (state_.active.size() == 1 && here_ == nullptr) {
      const Activity& at = state_.active.front();
      if (at.pending == Task::kStart || repeats(at, Task::kStop)) return {};
      source = at.node;
    }
    if (!source || cluster_.observed[source].unclean || out_.nodes[source].fence) return {};
    return cluster_.observed[wanted_.node].unclean ? NodeId() : source;
  }

  void add_migration(NodeId source) {
    const Demand due{.due = Why::kNone};
    if (!state_.migration)
      out_.of[id_].migrate_to = add(Verb::kMigrateTo, Task::kMigrateTo, source, due, wanted_.node);
    out_.of[id_].migrate_from = add(Verb::kMigrateFrom, Task::kMigrateFrom, wanted_.node, due, source);
  }

  const Cluster& cluster_;
  const Placement& placement_;
  const ResourceState& state_;
  const Settings& settings_;
  const Assignment& wanted_;
  const Activity* here_;  // On the node where it is placed.
  ResourceId id_;
  Lifecycles& out_;
};

void add_milestones(const Cluster& cluster, ResourceId id, Lifecycles& out) {
  const Configuration& config = cluster.config;
  const auto add = [&](Task task) {
    const StepId begin = out.add({.verb = Verb::kBegin, .task = task, .resource = id}, {});
    out.add({.verb = Verb::kEnd, .task = task, .resource = id}, {});
    return begin;
  };
  RoleSteps& steps = out.of[id];
  steps.stops = {add(Task::kStop)};
  steps.start = add(Task::kStart);
  const Resource& resource = config[id];
  const bool holds_promotable = resource.kind == Resource::Kind::kBundle && !resource.children.empty() &&
                                config.arrangement(resource.children.front()).promotable;
  const bool has_roles = config.arrangement(id).promotable || config.promotable(id) || holds_promotable;
  // A clone that is no longer promotable may still have a promoted instance. Orders apply to its demotion.
  const auto is_promoted = [&](ResourceId member) {
    return cluster.observed[member].role == Role::kPromoted;
  };
  if (has_roles || std::ranges::any_of(config.primitives(id), is_promoted))
    steps.demotes = {add(Task::kDemote)};
  if (has_roles) steps.promote = add(Task::kPromote);
}

}  // namespace

void add_role_steps(const Cluster& cluster, const Placement& placement, Lifecycles& out) {
  for (const ResourceId id : cluster.config.resources.ids()) {
    if (cluster.config[id].is_primitive())
      InstancePlanner(cluster, placement, id, out).plan();
    else
      add_milestones(cluster, id, out);
  }
}

}  // namespace systole::pengine::engine
