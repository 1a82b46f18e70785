#include "controller/dc/transition.h"

#include "cib/reading/resources.h"
#include "controller/actions.h"

namespace systole::controller {
namespace {

bool is_probe(const pengine::Action& a) {
  return a.kind == pengine::Action::Kind::kResource && a.key.ends_with("_monitor_0");
}

// A node does not leave before it was asked about what may run there: it would run on, and nobody would know.
void let_probes_end_before_shutdown(pengine::Graph& graph) {
  for (pengine::Synapse& synapse : graph.synapses) {
    const auto at = static_cast<std::size_t>(synapse.action);
    if (synapse.action < 0 || at >= graph.actions.size() || graph.actions[at].task != "do_shutdown") continue;
    std::set<int> inputs(synapse.inputs.begin(), synapse.inputs.end());
    for (std::size_t i = 0; i < graph.actions.size(); ++i) {
      const auto probe = static_cast<int>(i);
      if (is_probe(graph.actions[i]) && graph.actions[i].node == graph.actions[at].node &&
          inputs.insert(probe).second)
        synapse.inputs.push_back(probe);
    }
  }
}

// A probe may find an instance that the plan does not know of, as after a restart of its node's daemon. It
// would miss the notifications of a stop or demotion. Only probes that wait for nothing count, so there is no
// circle.
void let_probes_end_before_notifications(pengine::Graph& graph) {
  const auto action_of = [&graph](const pengine::Synapse& synapse) -> const pengine::Action* {
    const auto at = static_cast<std::size_t>(synapse.action);
    return synapse.action >= 0 && at < graph.actions.size() ? &graph.actions[at] : nullptr;
  };
  const auto primitive = [](const pengine::Action& a) { return cib::configured_id(a.resource); };
  std::map<std::string, std::vector<int>> probes;
  for (const pengine::Synapse& synapse : graph.synapses)
    if (const auto* a = action_of(synapse); a != nullptr && is_probe(*a) && synapse.inputs.empty())
      probes[primitive(*a)].push_back(synapse.action);
  for (pengine::Synapse& synapse : graph.synapses) {
    const auto* a = action_of(synapse);
    if (a == nullptr || a->task != "notify" || action_attribute(*a, "CRM_meta_notify_type") != "pre")
      continue;
    for (const int probe : probes[primitive(*a)])
      if (std::ranges::count(synapse.inputs, probe) == 0) synapse.inputs.push_back(probe);
  }
}

// An abort of all stops every resource's actions, also of one with priority=INFINITY: it may have lost its
// quorum. What ends a clone's notifications goes on.
int priority_in(const pengine::Graph& graph, const pengine::Synapse& synapse) {
  const pengine::Action& a = graph.actions[static_cast<std::size_t>(synapse.action)];
  const bool capped = a.kind == pengine::Action::Kind::kResource && a.task != "notify";
  return capped ? std::min(synapse.priority, Transition::kAbortAll - 1) : synapse.priority;
}

bool is_migration(const pengine::Action& a) { return a.task == "migrate_to" || a.task == "migrate_from"; }

}  // namespace

bool Transition::ByPriority::operator()(int a, int b) const {
  const int pa = (*priority)[static_cast<std::size_t>(a)], pb = (*priority)[static_cast<std::size_t>(b)];
  return pa != pb ? pa > pb : a < b;
}

Transition::Transition(int id, pengine::Graph graph, TransitionLimits limits, const std::vector<bool>& held)
    : id_(id),
      graph_(std::move(graph)),
      limits_(limits),
      state_(graph_.actions.size(), Progress::kWaiting),
      priority_(graph_.actions.size(), 0),
      missing_(graph_.actions.size(), -1),
      dependents_(graph_.actions.size()) {
  let_probes_end_before_shutdown(graph_);
  let_probes_end_before_notifications(graph_);
  const auto known = [this](int i) { return i >= 0 && static_cast<std::size_t>(i) < state_.size(); };
  for (std::size_t i = 0; i < graph_.actions.size(); ++i)
    by_id_.emplace(graph_.actions[i].id, static_cast<int>(i));
  for (const pengine::Synapse& synapse : graph_.synapses) {
    if (!known(synapse.action)) continue;
    const auto a = static_cast<std::size_t>(synapse.action);
    priority_[a] = priority_in(graph_, synapse);
    missing_[a] = a < held.size() && held[a] ? 1 : 0;
    for (const int input : synapse.inputs) {
      if (!known(input)) continue;
      ++missing_[a];
      dependents_[static_cast<std::size_t>(input)].push_back(synapse.action);
    }
  }
  for (std::size_t i = 0; i < missing_.size(); ++i)
    if (missing_[i] == 0) make_ready(static_cast<int>(i));
}

Transition::Limited Transition::limited(const pengine::Action& a) {
  if (a.kind == pengine::Action::Kind::kPseudo && a.task != "stonith") return Limited::kNot;
  if (a.kind != pengine::Action::Kind::kResource) return Limited::kAsEvent;
  if (is_probe(a)) return Limited::kAsProbe;
  return is_migration(a) ? Limited::kAsMigration : Limited::kAsOperation;
}

void Transition::make_ready(int i) {
  progress(i) = Progress::kReady;
  ready_.try_emplace({limited(action(i)), action(i).node}, ByPriority{&priority_}).first->second.insert(i);
}

bool Transition::has_room(const pengine::Action& a) const {
  if (limits_.batch > 0 && slots_ >= limits_.batch && a.task != "stonith") return false;
  if (a.kind != pengine::Action::Kind::kResource) return true;
  if (resources_held_ && !is_probe(a)) return false;
  const auto count_on = [&a](const std::map<std::string, int>& counts) {
    const auto found = counts.find(a.node);
    return found == counts.end() ? 0 : found->second;
  };
  const int own = count_on(limits_.of_nodes), most = own > 0 ? own : limits_.per_node;
  if (most > 0 && count_on(running_on_) >= most) return false;
  return limits_.migrations <= 0 || !is_migration(a) || count_on(migrating_on_) < limits_.migrations;
}

void Transition::count(const pengine::Action& a, int change) {
  slots_ += change;
  if (a.kind != pengine::Action::Kind::kResource) return;
  running_on_[a.node] += change;
  if (is_migration(a)) migrating_on_[a.node] += change;
}

std::vector<int> Transition::next() {
  std::vector<int> start;
  for (;;) {
    auto best = ready_.end();
    for (auto queue = ready_.begin(); queue != ready_.end(); ++queue) {
      const int first = *queue->second.begin();
      if (priority_of(first) < abort_priority_) continue;
      if (best != ready_.end() && !ByPriority{&priority_}(first, *best->second.begin())) continue;
      if (queue->first.first == Limited::kNot || has_room(action(first))) best = queue;
    }
    if (best == ready_.end()) return start;
    const int i = best->second.extract(best->second.begin()).value();
    if (best->second.empty()) ready_.erase(best);
    if (limited(action(i)) == Limited::kNot) {
      progress(i) = Progress::kSucceeded;
      release(i);
    } else {
      progress(i) = Progress::kInFlight;
      ++in_flight_;
      count(action(i), 1);
      start.push_back(i);
    }
  }
}

void Transition::release(int ended) {
  for (const int dependent : dependents_[static_cast<std::size_t>(ended)]) {
    if (--missing_[static_cast<std::size_t>(dependent)] > 0 || progress(dependent) != Progress::kWaiting)
      continue;
    make_ready(dependent);
  }
}

bool Transition::confirm(int i, bool succeeded) {
  if (i < 0 || static_cast<std::size_t>(i) >= state_.size() || progress(i) != Progress::kInFlight)
    return false;
  land(i, succeeded ? Progress::kSucceeded : Progress::kFailed);
  if (succeeded || action(i).can_fail) release(i);
  if (!succeeded && !action(i).can_fail) {
    failed_ = true;
    // What needs that node fenced has this as an input, and never starts. All else goes on. But where
    // something is found down that ran, no order of what follows it holds any more, whatever its priority.
    const pengine::Action& a = action(i);
    const bool found_down = a.task == "monitor" && !a.key.ends_with("_monitor_0");
    if (a.task != "stonith")
      abort(found_down ? kAbortAll : priority_of(i) + 1, a.key + " on " + a.node + " failed");
  }
  return true;
}

void Transition::abort(int priority, std::string why) {
  if (priority <= abort_priority_) return;
  abort_priority_ = priority;
  abort_reason_ = std::move(why);
}

void Transition::take_back(int i) {
  if (in_flight(i)) land(i, Progress::kWaiting);
}

void Transition::free_slot(int i) {
  if (!takes_slot(i)) return;
  without_slot_.insert(i);
  count(action(i), -1);
}

void Transition::land(int i, Progress next) {
  free_slot(i);
  without_slot_.erase(i);
  progress(i) = next;
  --in_flight_;
}

int Transition::index_of(int action_id) const {
  const auto found = by_id_.find(action_id);
  return found == by_id_.end() ? -1 : found->second;
}

bool Transition::finished() const {
  if (in_flight_ > 0) return false;
  return std::ranges::all_of(
      ready_, [this](const auto& queue) { return priority_of(*queue.second.begin()) < abort_priority_; });
}

std::vector<std::string> Transition::failed_targets(Fencing kind) const {
  std::vector<std::string> nodes;
  for (std::size_t i = 0; i < state_.size(); ++i)
    if (state_[i] == Progress::kFailed && graph_.actions[i].task == "stonith" &&
        (action_attribute(graph_.actions[i], "CRM_meta_stonith_action") == "on") ==
            (kind == Fencing::kUnfence))
      nodes.push_back(graph_.actions[i].node);
  return nodes;
}

std::size_t Transition::incomplete() const {
  return static_cast<std::size_t>(std::count_if(state_.begin(), state_.end(), [](Progress p) {
    return p == Progress::kWaiting || p == Progress::kReady;
  }));
}

}  // namespace systole::controller
