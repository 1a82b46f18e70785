#include "pengine/analysis/deadlines.h"

#include "cib/reading/written.h"

namespace systole::pengine::engine {
namespace {

constexpr std::int64_t kDcReaction = 5;
constexpr std::int64_t kJoinLimit = 20;  // The DC waits that long for a member to report its resources.

void merge_due(Deadlines::Due& due, const Deadlines::Due& input) {
  if (input.first != nullptr && (due.first == nullptr || input.by > due.by)) due.first = input.first;
  due.by = std::max(due.by, input.by);
  if (due.fencing == nullptr) due.fencing = input.fencing;
  if (due.failed != nullptr) return;
  due.failed = input.failed;
  due.failure = input.failure;
}

}  // namespace

Deadlines::Deadlines(const cib::Document& document, const Cluster& cluster, const VerifiedPlan& made,
                     const Runs& runs, const std::vector<FencingRecord>& fencings, const Memory& memory)
    : cluster_(cluster),
      config_(cluster.config),
      made_(made),
      runs_(runs),
      fencings_(fencings),
      memory_(memory),
      slack_(kDcReaction + parse_interval_ms(config_.policy.properties.get("transition-delay"), 0) / 1000),
      last_events_(config_.resources.size()),
      preliminaries_(config_.resources.size()),
      due_(made.plan.graph.actions.size()),
      actions_(config_.definitions.size()) {
  find_families();
  find_last_events(document);
  follow_graph();
}

void Deadlines::find_families() {
  for (const ResourceId id : config_.resources.ids()) families_.add(config_[id].top);
  const auto find = [this](ResourceId id) {
    while (families_[id] != id) id = families_[id] = families_[families_[id]];
    return id;
  };
  const auto join = [&](ResourceId one, ResourceId other) {
    if (!one || !other) return;
    const ResourceId head = find(other);
    families_[find(one)] = head;
  };
  for (const Colocation& colocation : config_.colocations) join(colocation.dependent, colocation.primary);
  for (const Order& order : config_.orders) join(order.first, order.then);
  for (const AnyOrder& order : config_.any_orders)
    for (const ResourceId first : order.first)
      for (const ResourceId then : order.then) join(first, then);
  for (const ResourceId id : config_.resources.ids()) {
    join(id, config_[id].container);
    if (const NodeId node = made_.placement[id].node) join(id, config_[node].connection);
  }
  for (const ResourceId id : config_.resources.ids()) families_[id] = find(id);
}

void Deadlines::find_last_events(const cib::Document& document) {
  const auto take = [this](std::int64_t& latest, std::int64_t stamp) {
    if (is_plausible(config_, stamp)) latest = std::max(latest, stamp);
  };
  std::int64_t of_all = 0;
  take(last_commit_, cib::last_written(document).value_or(0));
  for (const FencingRecord& fencing : fencings_)
    if (fencing.state == FencingRecord::State::kSucceeded) take(of_all, fencing.time);
  for (const pugi::xml_node ticket : document.section("status").child("tickets").children())
    take(of_all, ticket.attribute("last-granted").as_llong());
  std::ranges::fill(last_events_, of_all);
  Table<DefinitionId, bool> seen(config_.definitions.size());
  for (const ResourceId id : config_.resources.ids()) {
    const DefinitionId definition = config_[id].definition;
    if (seen[definition]) continue;
    seen[definition] = true;
    for (const Run& run : runs_[definition])
      if (!run.recurring() || run.failed) take(last_events_[families_[id]], run.end);
  }
}

// Any commit may have asked for the resource, unless it is known to have been missed before.
std::int64_t Deadlines::due_since(ResourceId primitive) const {
  const Memory::Downtime* known = memory_.find(config_.definition(primitive).id);
  return std::max(last_events_[families_[primitive]], known != nullptr ? known->since : last_commit_);
}

ResourceId Deadlines::resource_of(std::size_t index) const {
  const Action& action = made_.plan.graph.actions[index];
  if (action.kind != Action::Kind::kResource) return {};
  const ResourceId source = made_.sources[index].resource;
  return source && config_[source].is_primitive() ? source : config_.find_resource(action.resource);
}

void Deadlines::follow_graph() {
  std::vector<std::vector<std::size_t>> followers(due_.size());
  std::vector<std::size_t> open_inputs(due_.size()), ready;
  for (const Synapse& synapse : made_.plan.graph.synapses) {
    const auto index = static_cast<std::size_t>(synapse.action);
    open_inputs[index] = synapse.inputs.size();
    for (const int input : synapse.inputs) followers[static_cast<std::size_t>(input)].push_back(index);
  }
  for (std::size_t index = 0; index < due_.size(); ++index)
    if (open_inputs[index] == 0) ready.push_back(index);
  while (!ready.empty()) {
    const std::size_t index = ready.back();
    ready.pop_back();
    const Action& action = made_.plan.graph.actions[index];
    if (action.kind == Action::Kind::kCluster && action.task == "stonith")
      add_fencing_time(action, due_[index]);
    if (const ResourceId id = resource_of(index)) {
      add_own_time(index, due_[index]);
      actions_[config_[id].definition].push_back(index);
      const bool probes = action.key.ends_with("_monitor_0");
      if (probes || (action.task == "start" && (config_[id].connects || config_[id].hosts)))
        preliminaries_[families_[id]] = std::max(preliminaries_[families_[id]], due_[index].by);
    }
    for (const std::size_t next : followers[index]) {
      merge_due(due_[next], due_[index]);
      if (--open_inputs[next] == 0) ready.push_back(next);
    }
  }
}

void Deadlines::add_own_time(std::size_t index, Due& due) const {
  const Action& action = made_.plan.graph.actions[index];
  const ResourceId id = resource_of(index);
  const NodeId node = config_.find_node(action.node);
  const Task task = task_from(action.task);
  const std::vector<Run>& runs = runs_[config_[id].definition];
  const auto running = std::ranges::find_if(runs, [&](const Run& run) {
    return run.pending && !run.recurring() && run.node == node && run.operation == action.task;
  });
  std::int64_t begin = running != runs.end() ? running->begin : due_since(id);
  // The cluster does not record when the score was set that has led to a promotion.
  if (running == runs.end() && task == Task::kPromote) begin += score_patience(config_.definition(id));
  due.by = std::max(due.by, begin) + time_allowed(config_, {id, node, action.task});
  if (due.first == nullptr) due.first = &action;
  if (due.failed != nullptr || (task != Task::kStart && task != Task::kPromote)) return;
  due.failure = recent_failure(id, task);
  if (due.failure != nullptr) due.failed = &action;
}

// A fencing of which there is no record gets no time.
void Deadlines::add_fencing_time(const Action& action, Due& due) const {
  const bool unfences = std::ranges::count(made_.plan.fence, action.node) == 0;
  const FencingRecord* last = nullptr;
  for (const FencingRecord& fencing : fencings_) {
    if (fencing.node != action.node || fencing.unfences != unfences) continue;
    if (fencing.state == FencingRecord::State::kPending)
      due.by = std::max(due.by, fencing.time + made_.plan.graph.stonith_timeout.count() / 1000);
    else if (last == nullptr || last->time < fencing.time)
      last = &fencing;
  }
  due.fencing = &action;
  if (due.first == nullptr) due.first = &action;
  if (last == nullptr || last->state != FencingRecord::State::kFailed) return;
  due.failed = &action;
  due.failure = nullptr;
}

const Deadlines::Due* Deadlines::of(DefinitionId definition, Task task) const {
  const Due* best = nullptr;
  const auto rank = [](const Due& due) { return std::pair(due.failed != nullptr, -due.by); };
  for (const std::size_t index : actions_[definition])
    if (task_from(made_.plan.graph.actions[index].task) == task &&
        (best == nullptr || rank(due_[index]) < rank(*best)))
      best = &due_[index];
  return best;
}

std::int64_t Deadlines::of_preliminaries(ResourceId primitive) const {
  const ResourceId family = families_[primitive];
  const bool joining = std::ranges::any_of(cluster_.observed.nodes, &NodeState::pending);
  return std::max(preliminaries_[family], joining ? due_since(primitive) + kJoinLimit : 0);
}

const Run* Deadlines::recent_failure(ResourceId primitive, Task task) const {
  const Run* newest = nullptr;
  for (const Run& run : runs_[config_[primitive].definition])
    if (run.task == task && run.failed && !run.made_good && is_plausible(config_, run.end) &&
        (newest == nullptr || newest->end < run.end))
      newest = &run;
  if (newest == nullptr) return nullptr;
  // The next attempt may have to take the whole group down and bring it up again.
  const ResourceId parent = config_[primitive].parent;
  const bool grouped = parent && config_[parent].kind == Resource::Kind::kGroup;
  std::int64_t until = newest->end + slack_;
  for (const ResourceId id : config_.primitives(grouped ? parent : primitive))
    for (const Task step : {Task::kStop, Task::kStart, Task::kDemote, Task::kPromote})
      if (task == Task::kPromote || step == Task::kStop || step == Task::kStart)
        until += time_allowed(config_, {id, newest->node, task_name(step)});
  if (task == Task::kPromote) until += score_patience(config_.definition(primitive));
  return epoch_seconds(config_.now) <= until ? newest : nullptr;
}

}  // namespace systole::pengine::engine
