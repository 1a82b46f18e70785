#include "pengine/graph/plan.h"

#include "pengine/graph/attributes.h"
#include "pengine/graph/decisions.h"
#include "pengine/graph/names.h"
#include "pengine/graph/routes.h"

namespace systole::pengine::engine {
namespace {

// By top-level resource; what has no resource is last.
std::vector<VertexId> listing_order(const Configuration& config, const Outline& outline) {
  Table<ResourceId, std::size_t> rank(config.resources.size(), config.roots.size());
  for (std::size_t i = 0; i < config.roots.size(); ++i) rank[config.roots[i]] = i;
  const auto rank_of = [&](const Vertex& vertex) {
    return vertex.source.resource ? rank[config[vertex.source.resource].top] : config.roots.size();
  };
  std::vector<std::size_t> next(config.roots.size() + 2);
  for (const Vertex& vertex : outline.vertices) ++next[rank_of(vertex) + 1];
  for (std::size_t i = 1; i < next.size(); ++i) next[i] += next[i - 1];
  std::vector<VertexId> order(outline.vertices.size());
  for (const VertexId id : outline.vertices.ids()) order[next[rank_of(outline.vertices[id])]++] = id;
  return order;
}

class ActionWriter {
 public:
  ActionWriter(const Stages& stages, const Options& options, const NotifyVariables& variables)
      : stages_(stages), cluster_(stages.cluster), options_(options), variables_(variables) {}

  Action write(const Vertex& vertex) const {
    Action action = vertex.source.step ? of_step(vertex.source.step) : of_notice(vertex);
    action.priority = priority_of(vertex);
    return action;
  }

 private:
  Action of_step(StepId id) const {
    const Step& step = stages_.transition.steps[id];
    Action action = name_step(cluster_, step, stages_.transition.fate(id));
    if (step.is_milestone()) return action;
    if (!step.resource) {
      action.attributes = node_attributes(cluster_, step).release();
      action.rival_delay = rival_delay(cluster_, step);
      action.fence_cause = fence_cause(step);
      return action;
    }
    if (action.kind == Action::Kind::kPseudo) return action;
    route(step.node, is_downward(step), action);
    const ResourceState& state = cluster_.observed[step.resource];
    if (step.verb == Verb::kStop && state.locked_to == step.node) action.shutdown_lock = state.locked_at;
    action.earliest_stamp = earliest_stamp(step);
    const auto& spent = stages_.placement.restarts.spent;
    if (const auto request = spent.find(step.resource); step.verb == Verb::kStart && request != spent.end())
      action.spends = request->second;
    name_replica(step.resource, action);
    if (options_.attributes) action.attributes = resource_attributes(stages_, step, variables_).release();
    return action;
  }

  // A remote node that is not unclean is fenced if it cannot be connected again.
  FenceCause fence_cause(const Step& step) const {
    if (step.verb == Verb::kUnfence) return {FenceCause::Kind::kUnfencing};
    if (step.verb != Verb::kFence) return {};
    const FenceCause& observed = cluster_.observed[step.node].cause;
    return observed.known() ? observed : FenceCause{FenceCause::Kind::kConnectionLost};
  }

  Action of_notice(const Vertex& vertex) const {
    Action action = name_notice(cluster_, vertex.source.resource, vertex.notice);
    if (action.kind == Action::Kind::kPseudo) return action;
    route(vertex.notice.node, is_downward(vertex.notice.task), action);
    if (options_.attributes)
      action.attributes =
          notice_attributes(stages_, vertex.source.resource, vertex.notice, variables_).release();
    return action;
  }

  void name_replica(ResourceId id, Action& action) const {
    const Configuration& config = cluster_.config;
    if (config[id].replica < 0) return;
    const Replica& replica = config[config[id].top].replicas[static_cast<std::size_t>(config[id].replica)];
    if (!replica.node) return;
    if (id == replica.container) action.replica_node = config[replica.node].name;
    if (const NodeId host =
            id == replica.connection ? container_host(stages_, replica.node, false) : NodeId())
      action.replica_host = config[host].name;
  }

  void route(NodeId node, bool downward, Action& action) const {
    if (const NodeId host = connection_host(stages_, node, downward))
      action.router_node = cluster_.config[host].name;
  }

  // Every result is later than the history that the plan was made from.
  std::int64_t earliest_stamp(const Step& step) const {
    const std::int64_t latest = cluster_.observed[step.resource].latest_stamp;
    return latest == 0 || step.interval > Milliseconds(0) ? 0 : latest + 1;
  }

  // What reports that a collection has finished a task goes on when the transition is aborted.
  int priority_of(const Vertex& vertex) const {
    const ResourceId resource = vertex.source.resource;
    if (!resource) return 0;
    const bool ends = vertex.source.step ? stages_.transition.steps[vertex.source.step].verb == Verb::kEnd
                                         : vertex.notice.post;
    if (ends) return kInfinity;
    return std::max(0, cluster_.config.settings(resource).priority);
  }

  const Stages& stages_;
  const Cluster& cluster_;
  const Options& options_;
  const NotifyVariables& variables_;
};

Graph empty_graph(const Stages& stages) {
  const Cluster& cluster = stages.cluster;
  const Policy& policy = cluster.config.policy;
  Graph graph;
  graph.cluster_delay = policy.cluster_delay;
  graph.stonith_timeout = policy.fencing.timeout;
  graph.batch_limit = policy.batch_limit;
  graph.migration_limit = policy.migration_limit;
  graph.failed_stop_offset = "INFINITY";
  graph.failed_start_offset = policy.start_failure_fatal ? "INFINITY" : "1";
  graph.recheck_by = cluster.config.recheck_by;
  for (const auto& time : {cluster.observed.recheck_by, stages.placement.restarts.recheck_by})
    if (time && (!graph.recheck_by || *time < *graph.recheck_by)) graph.recheck_by = time;
  return graph;
}

Graph graph_of(const Stages& stages, const Options& options, std::vector<Source>* sources) {
  Outline outline = outline_of(stages.transition);
  const NotifyVariables variables = add_notifications(stages, options, outline);
  const std::vector<VertexId> order = listing_order(stages.cluster.config, outline);
  Table<VertexId, int> position(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) position[order[i]] = static_cast<int>(i);

  Graph graph = empty_graph(stages);
  graph.actions.reserve(order.size());
  graph.synapses.reserve(order.size());
  const ActionWriter writer(stages, options, variables);
  for (const VertexId id : order) {
    const Vertex& vertex = outline.vertices[id];
    Action& action = graph.actions.emplace_back(writer.write(vertex));
    action.id = position[id] + 1;
    std::vector<int> inputs;
    inputs.reserve(vertex.inputs.size());
    for (const VertexId input : vertex.inputs) inputs.push_back(position[input]);
    std::ranges::sort(inputs);
    inputs.erase(std::unique(inputs.begin(), inputs.end()), inputs.end());
    graph.synapses.push_back({position[id], action.priority, position[id], std::move(inputs)});
    if (sources) sources->push_back(vertex.source);
  }
  return graph;
}

}  // namespace

Plan make_plan(const Stages& stages, const Options& options, std::vector<Source>* sources) {
  const Cluster& cluster = stages.cluster;
  Plan plan;
  plan.graph = graph_of(stages, options, sources);
  plan.decisions = decisions_of(stages);
  plan.scores = stages.placement.scores;
  plan.written_notes = stages.placement.restarts.written;
  plan.erased_notes = stages.placement.restarts.erased;
  for (const auto* problems :
       {&cluster.config.problems, &cluster.observed.problems, &stages.transition.problems})
    plan.problems.insert(plan.problems.end(), problems->begin(), problems->end());
  plan.quorate = cluster.config.policy.quorate;
  for (const StepId id : stages.transition.steps.ids()) {
    const Step& step = stages.transition.steps[id];
    if (step.verb == Verb::kFence && stages.transition.fate(id) == Fate::kHappens)
      plan.fence.push_back(cluster.config[step.node].name);
  }
  return plan;
}

}  // namespace systole::pengine::engine
