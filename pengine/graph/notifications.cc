#include "pengine/graph/notifications.h"

#include <algorithm>
#include <array>
#include <optional>

#include "pengine/dependencies/relations.h"
#include "pengine/graph/routes.h"

namespace systole::pengine::engine {
namespace {

constexpr std::array kRoundTasks{Task::kDemote, Task::kStop, Task::kStart, Task::kPromote};

bool has_task(const std::vector<RoleChange>& changes, Task task) {
  return std::ranges::find(changes, task, &RoleChange::task) != changes.end();
}

class Notifier {
 public:
  Notifier(const Stages& stages, const Options& options, Outline& outline)
      : stages_(stages),
        config_(stages.cluster.config),
        transition_(stages.transition),
        options_(options),
        outline_(outline),
        steps_end_(outline.vertices.size()) {}

  NotifyVariables run() {
    NotifyVariables variables;
    for (const ResourceId clone : config_.resources.ids()) {
      if (config_[clone].kind != Resource::Kind::kClone || !config_.arrangement(clone).notify) continue;
      const std::vector<ResourceId> instances = config_.primitives(clone);
      const std::vector<RoleChange> changes = changes_of(instances);
      const Backlog backlog = backlog_of(stages_.cluster, clone);
      const std::vector<VertexId> late = announce_late(clone, instances, backlog.done);
      if (!changes.empty()) announce(clone, instances, changes, backlog.under_way, late);
      if (!options_.attributes) continue;
      std::vector<RoleChange> undone = backlog.under_way;
      if (!changes.empty()) variables[{clone, false}] = notify_variables(stages_, clone, changes, undone);
      undone.insert(undone.end(), backlog.done.begin(), backlog.done.end());
      if (!late.empty()) variables[{clone, true}] = notify_variables(stages_, clone, backlog.done, undone);
    }
    if (!closes_.empty() || !heard_.empty()) wait_for_rounds();
    add_unless_looping(outline_, edges_);
    return variables;
  }

 private:
  bool in_graph(StepId step) const { return transition_.in_graph(step); }

  std::vector<RoleChange> changes_of(const std::vector<ResourceId>& instances) const {
    std::vector<RoleChange> changes;
    for (const ResourceId instance : instances)
      for (const Task task : kRoundTasks)
        for (const StepId step : steps_for(transition_.of[instance], task))
          if (in_graph(step)) changes.push_back({config_[instance].id, transition_.steps[step].node, task});
    return changes;
  }

  // `earlier`: the ends of the tasks and rounds so far.
  void announce(ResourceId clone, const std::vector<ResourceId>& instances,
                const std::vector<RoleChange>& changes, const std::vector<RoleChange>& under_way,
                std::vector<VertexId> earlier) {
    for (const Task task : kRoundTasks) {
      const std::span<const StepId> begins = steps_for(transition_.of[clone], task);
      if (begins.empty() || !in_graph(begins.front())) continue;
      const StepId begin = begins.front(), end = end_of(begin);
      if (!has_task(changes, task)) {
        if (in_graph(end)) earlier.push_back(outline_.of_step[end]);
        continue;
      }
      // A bundle promotes after its containers have stopped, and says so no sooner.
      if (task == Task::kPromote && config_[clone].top != clone)
        for (const StepId stop : transition_.of[config_[clone].top].stops)
          if (in_graph(end_of(stop))) earlier.push_back(outline_.of_step[end_of(stop)]);
      const Round pre = add_round(clone, {.task = task}, yet_to_hear(instances, task, changes, under_way));
      outline_.vertices[outline_.of_step[begin]].inputs.push_back(pre.close);
      for (const VertexId first : earlier) edges_.push_back({first, pre.open});
      earlier = {pre.close};
      if (!in_graph(end)) continue;
      const Round post = add_round(clone, {.task = task, .post = true}, instances);
      outline_.vertices[post.open].inputs = {outline_.of_step[end], pre.close};
      closes_.emplace(outline_.of_step[end], post.close);
      earlier = {post.close};
    }
  }

  // What is under way was announced before it began. Its own instance would hear of it only after its end.
  std::vector<ResourceId> yet_to_hear(std::vector<ResourceId> instances, Task task,
                                      const std::vector<RoleChange>& changes,
                                      const std::vector<RoleChange>& under_way) const {
    const auto is_news = [&](const RoleChange& change) {
      return change.task == task && std::ranges::find(under_way, change) == under_way.end();
    };
    if (std::ranges::none_of(changes, is_news)) return {};
    for (const RoleChange& change : under_way)
      if (change.task == task)
        std::erase_if(instances, [&](ResourceId id) { return config_[id].id == change.instance; });
    return instances;
  }

  // The rounds that earlier transitions owe. They wait for nothing but one another. Returns the end of the
  // last one, if there is any.
  std::vector<VertexId> announce_late(ResourceId clone, const std::vector<ResourceId>& instances,
                                      const std::vector<RoleChange>& done) {
    std::vector<VertexId> earlier;
    if (done.empty() ||
        std::ranges::none_of(instances, [&](ResourceId id) { return bool(late_listener(id)); }))
      return earlier;
    for (const Task task : kRoundTasks) {
      if (!has_task(done, task)) continue;
      const Round round = add_round(clone, {.task = task, .post = true, .late = true}, instances);
      outline_.vertices[round.open].inputs = std::exchange(earlier, {round.close});
      for (const Side& follower : followers_of(config_[clone].top, task))
        for (const StepId step : steps_for(transition_.of[follower.resource], follower.task))
          if (in_graph(step)) edges_.push_back({round.close, outline_.of_step[step]});
    }
    return earlier;
  }

  // The tasks of other resources that are ordered after a task of `top` or of anything in it.
  std::vector<Side> followers_of(ResourceId top, Task task) {
    if (!relations_) relations_ = find_relations(stages_.cluster, stages_.placement);
    std::vector<Side> followers;
    const auto consider = [&](Side first, Side then) {
      if (first.task == task && config_[first.resource].top == top && config_[then.resource].top != top)
        followers.push_back(then);
    };
    for (const Relation& pair : relations_->pairs) {
      if (!pair.first.resource) continue;
      if (pair.forward) consider(pair.first, pair.then);
      if (pair.backward)
        consider({pair.then.resource, opposite(pair.then.task)},
                 {pair.first.resource, opposite(pair.first.task)});
    }
    for (const Threshold& threshold : relations_->thresholds)
      for (const Side& first : threshold.first)
        for (const Side& then : threshold.then) consider(first, then);
    return followers;
  }

  struct Round {
    VertexId open, close;
  };
  Round add_round(ResourceId clone, const Notice& round, const std::vector<ResourceId>& instances) {
    const auto add = [&](ResourceId resource, Notice::Part part, NodeId node, std::vector<VertexId> inputs) {
      return outline_.vertices.add(
          {{{}, resource}, {part, round.task, round.post, node, round.late}, std::move(inputs)});
    };
    const VertexId open = add(clone, Notice::Part::kOpen, {}, {});
    std::vector<VertexId> calls{open};
    std::vector<ResourceId> called;
    for (const ResourceId instance : instances) {
      const NodeId node = round.late ? late_listener(instance) : listener(instance, round.task, round.post);
      if (!node) continue;
      calls.push_back(add(instance, Notice::Part::kCall, node, {open}));
      called.push_back(instance);
      order_with_connection(calls.back(), node, round.task);
    }
    const VertexId close = add(clone, Notice::Part::kClose, {}, std::move(calls));
    if (round.post)
      for (const ResourceId instance : called) heard_[instance].push_back(close);
    return {open, close};
  }

  NodeId if_reachable(NodeId node) const {
    const NodeState& there = stages_.cluster.observed[node];
    if (there.holder_lost && !in_graph(transition_.of[config_[node].connection].start)) return {};
    return there.online && !there.unclean ? node : NodeId();
  }

  // The node on which an instance is active before the transition, if it can be called there.
  NodeId late_listener(ResourceId instance) const {
    const ResourceState& state = stages_.cluster.observed[instance];
    if (!state.managed || state.active.empty()) return {};
    const Activity& at = state.active.front();
    return at.pending == Task::kStart || at.pending == Task::kStop ? NodeId() : if_reachable(at.node);
  }

  // The node on which an instance is active at the time of a round, if it can be called there.
  NodeId listener(ResourceId instance, Task task, bool post) const {
    const ResourceState& state = stages_.cluster.observed[instance];
    const RoleSteps& steps = transition_.of[instance];
    if (!state.managed) return {};
    const bool after_stop = task == Task::kStop ? post : task != Task::kDemote;
    const bool after_start = task == Task::kStart ? post : task == Task::kPromote;
    if (after_start && in_graph(steps.start)) return transition_.steps[steps.start].node;
    if (state.active.empty()) return {};
    const Activity& at = state.active.front();
    // The call would wait until the health check has passed, and the instance has not been announced yet.
    if (at.pending == Task::kStart && has_checked_start(config_, instance)) return {};
    const bool works = !at.failure && !at.in_doubt && at.pending != Task::kStop;
    for (const StepId stop : steps.stops) {
      const Fate fate = transition_.fate(stop);
      if (transition_.steps[stop].node != at.node || fate == Fate::kUnneeded) continue;
      if (fate == Fate::kBlocked ? !works : after_stop || fate != Fate::kHappens) return {};
    }
    return if_reachable(at.node);
  }

  // A call to a remote node needs the connection that it is routed through.
  void order_with_connection(VertexId call, NodeId node, Task task) {
    const ResourceId connection = config_[node].connection;
    if (!connection) return;
    const RoleSteps& steps = transition_.of[connection];
    if (!uses_old_connection(stages_, node, is_downward(task))) {
      if (in_graph(steps.start)) edges_.push_back({outline_.of_step[steps.start], call});
      return;
    }
    for (const StepId stop : steps.stops)
      if (in_graph(stop)) edges_.push_back({call, outline_.of_step[stop]});
    if (in_graph(steps.migrate_to)) edges_.push_back({call, outline_.of_step[steps.migrate_to]});
  }

  // What waits for a clone to finish a task waits for the round after it, and so do recurring monitors.
  void wait_for_rounds() {
    for (const VertexId id : IdRange<VertexId>{steps_end_}) {
      Vertex& vertex = outline_.vertices[id];
      for (VertexId& input : vertex.inputs)
        if (const auto close = closes_.find(input); close != closes_.end()) input = close->second;
      if (transition_.steps[vertex.source.step].verb != Verb::kMonitor) continue;
      if (const auto rounds = heard_.find(vertex.source.resource); rounds != heard_.end())
        for (const VertexId close : rounds->second) edges_.push_back({close, id});
    }
  }

  const Stages& stages_;
  const Configuration& config_;
  const Transition& transition_;
  const Options& options_;
  Outline& outline_;
  std::size_t steps_end_;                              // The vertices before this one are steps.
  std::map<VertexId, VertexId> closes_;                // From a clone's end milestone to its round's close.
  std::map<ResourceId, std::vector<VertexId>> heard_;  // The closes of the post rounds that call an instance.
  std::vector<Edge> edges_;                            // Those that could close a loop.
  std::optional<Relations> relations_;                 // Found when a late round needs them.
};

}  // namespace

NotifyVariables add_notifications(const Stages& stages, const Options& options, Outline& outline) {
  return Notifier(stages, options, outline).run();
}

}  // namespace systole::pengine::engine
