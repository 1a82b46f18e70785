// The first check against a walk through every order of the actions, on graphs that were right and are
// spoilt.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "pengine/random_documents.h"
#include "pengine/testing/draft.h"

namespace systole::pengine::engine::verifier {
namespace {

// All instances of one configured primitive, through all orders of their actions and of the fencings.
class Walk {
 public:
  Walk(const Draft& draft, DefinitionId definition, const std::set<std::size_t>& withheld)
      : config_(draft.cluster.config), observed_(draft.cluster.observed), graph_(draft.graph) {
    for (const ResourceId id : config_.resources.ids())
      if (config_[id].definition == definition) instances_.push_back(id);
    for (std::size_t i = 0; i < graph_.actions.size(); ++i) add_event(i, withheld);
    for (const ResourceId id : instances_)
      for (const Activity& at : observed_[id].active) {
        if (!requires_fencing() && !observed_[at.node].online) continue;
        start_.active.emplace(id, at.node);
        if (at.role == Role::kPromoted) start_.promoted.emplace(id, at.node);
      }
  }

  bool is_small() const { return events_.size() <= 10; }

  bool finds_harm() const {
    std::set<State> seen;
    for (std::vector<State> open{start_}; !open.empty();) {
      const State state = std::move(open.back());
      open.pop_back();
      for (const Event& event : events_) {
        const auto is_ready = [&](const Event& other) {
          return state.done.contains(other.action) || !event.after.contains(other.action);
        };
        if (state.done.contains(event.action) || !std::ranges::all_of(events_, is_ready)) continue;
        State next = state;
        if (!take(event, next)) return true;
        if (seen.insert(next).second) open.push_back(std::move(next));
      }
    }
    return false;
  }

 private:
  using Place = std::pair<ResourceId, NodeId>;
  using Places = std::set<Place>;
  struct State {
    std::set<std::size_t> done;
    Places active, promoted;
    Places left;  // The sources of migrations that have begun.
    std::set<NodeId> fenced;
    bool operator<(const State& other) const {
      return std::tie(done, active, promoted, left) <
             std::tie(other.done, other.active, other.promoted, other.left);
    }
  };
  struct Event {
    std::size_t action;
    std::string task;
    Place place;
    std::set<std::size_t> after;
  };

  void add_event(std::size_t index, const std::set<std::size_t>& withheld) {
    static const std::set<std::string> tasks{"start", "stop", "promote", "demote", "migrate_to", "stonith"};
    const Action& action = graph_.actions[index];
    if (action.kind == Action::Kind::kPseudo || !tasks.contains(action.task)) return;
    Event event{index, action.task, {resource_of(config_, action), config_.find_node(action.node)}, {}};
    if (action.task != "stonith" && std::ranges::count(instances_, event.place.first) == 0) return;
    for (std::vector<std::size_t> open{index}; !open.empty();) {
      const std::size_t at = open.back();
      open.pop_back();
      if (withheld.contains(at)) return;
      for (const int input : graph_.synapses[at].inputs)
        if (event.after.insert(static_cast<std::size_t>(input)).second)
          open.push_back(static_cast<std::size_t>(input));
    }
    events_.push_back(std::move(event));
  }

  // False: it does harm.
  bool take(const Event& event, State& state) const {
    state.done.insert(event.action);
    const auto [id, node] = event.place;
    if (event.task == "stonith") {
      state.fenced.insert(node);
      for (Places* places : {&state.active, &state.promoted})
        std::erase_if(*places, [&](const Place& place) { return place.second == event.place.second; });
    }
    if (event.task == "stop") state.active.erase(event.place);
    if (event.task == "stop" || event.task == "demote") state.promoted.erase(event.place);
    if (event.task == "promote" && (state.promoted.insert(event.place).second || races(event)))
      return may_promote(event.place, state) && is_fenced_enough(id, Role::kPromoted, state);
    if (event.task == "migrate_to") state.left.insert(event.place);
    const Place arrival{id, event.task == "migrate_to" ? target_of(id) : node};
    if (event.task != "start" && event.task != "migrate_to") return true;
    if (!state.active.insert(arrival).second && !races(event)) return true;
    return may_start(arrival, state) && is_fenced_enough(id, Role::kStarted, state);
  }

  // To ask for what is there already does nothing, unless the agent may be taking it away just then.
  bool races(const Event& event) const {
    return std::ranges::any_of(events_, [&](const Event& other) {
      return other.place == event.place &&
             (other.task == "stop" || (other.task == "demote" && event.task == "promote"));
    });
  }

  NodeId target_of(ResourceId id) const {
    for (const Action& action : graph_.actions)
      if (action.task == "migrate_from" && resource_of(config_, action) == id)
        return config_.find_node(action.node);
    return {};
  }

  static int on(const Places& places, NodeId node) {
    return static_cast<int>(std::ranges::count(places, node, &Place::second));
  }

  bool may_start(const Place& place, const State& state) const {
    Places apart = state.active;
    for (const Place& source : state.left) apart.erase(source);
    const auto [id, node] = place;
    if (!config_.anonymous(id) && std::ranges::count(apart, id, &Place::first) > 1) return false;
    if (!config_[id].clone) return true;
    const Arrangement& clone = config_.arrangement(config_[id].clone);
    return std::ssize(apart) <= std::max<std::ptrdiff_t>(clone.max, std::ssize(start_.active)) &&
           on(state.active, node) <= std::max(clone.node_max, on(start_.active, node));
  }

  bool may_promote(const Place& place, const State& state) const {
    const Arrangement& clone = config_.arrangement(config_[place.first].clone);
    return std::ssize(state.promoted) <= clone.promoted_max &&
           on(state.promoted, place.second) <= clone.promoted_node_max;
  }

  bool requires_fencing() const { return config_.settings(instances_.front()).needs >= Requires::kFencing; }

  bool is_fenced_enough(ResourceId id, Role role, const State& state) const {
    for (const NodeId node : config_.nodes.ids()) {
      if (!requires_fencing() || !observed_[node].unclean || state.fenced.contains(node)) continue;
      const bool may_be_there = std::ranges::any_of(instances_, [&](ResourceId other) {
        return observed_[other].on(node) != nullptr || !observed_[other].known.contains(node);
      });
      const bool is_to_be_fenced = std::ranges::any_of(
          events_, [&](const Event& event) { return event.task == "stonith" && event.place.second == node; });
      if (may_be_there && (is_to_be_fenced || observed_[id].role < role)) return false;
    }
    return true;
  }

  const Configuration& config_;
  const Observed& observed_;
  const Graph& graph_;
  std::vector<ResourceId> instances_;
  std::vector<Event> events_;
  State start_;
};

// Spoils what a graph does with one primitive.
class Spoiler {
 public:
  Spoiler(Draft& draft, test::RandomCluster& random, ResourceId id)
      : draft_(draft), random_(random), id_(id) {
    const Configuration& config = draft.cluster.config;
    for (std::size_t i = 0; i < draft.graph.actions.size(); ++i) {
      const Action& action = draft.graph.actions[i];
      if (action.kind != Action::Kind::kResource || action.task == "monitor" || action.task == "notify")
        continue;
      const ResourceId other = resource_of(config, action);
      if (other && config[other].definition == config[id].definition) own_.push_back(i);
    }
  }

  void spoil() {
    const int how = random_.pick(3);
    if (how == 0 || own_.empty()) return add_action();
    std::size_t at = one_of(own_);
    Action& action = draft_.graph.actions[at];
    if (how == 1 && (action.task == "stop" || action.task == "demote")) {
      action.kind = Action::Kind::kPseudo;
      return;
    }
    // An input of the action, or of something that it waits for.
    for (std::vector<int>* inputs = &draft_.graph.synapses[at].inputs; !inputs->empty();) {
      const int input = one_of(*inputs);
      if (random_.chance(30)) return inputs->clear();
      if (random_.chance(60)) return static_cast<void>(std::erase(*inputs, input));
      inputs = &draft_.graph.synapses[static_cast<std::size_t>(input)].inputs;
    }
  }

 private:
  template <class T>
  T one_of(const std::vector<T>& list) {
    return list[static_cast<std::size_t>(random_.pick(static_cast<int>(list.size())))];
  }

  void add_action() {
    const Configuration& config = draft_.cluster.config;
    const NodeId node(static_cast<std::size_t>(random_.pick(random_.nodes())));
    const Task task = config.promotable(id_) && random_.chance(60) ? Task::kPromote : Task::kStart;
    const Timeline timeline(draft_.cluster, draft_.graph);
    if (!draft_.cluster.observed[node].usable() || timeline.find(id_, task, node) || timeline.migrates(id_))
      return;
    draft_.add(task_name(task), config[id_].id, config[node].name);
    for (const std::size_t other : own_)
      if (random_.chance(50)) draft_.graph.synapses.back().inputs.push_back(static_cast<int>(other));
  }

  Draft& draft_;
  test::RandomCluster& random_;
  ResourceId id_;
  std::vector<std::size_t> own_;
};

TEST(Prefixes, TheVerifierFindsHarmExactlyWhereSomeOrderDoesIt) {
  std::map<bool, int> verdicts;
  std::set<Violation::Kind> kinds;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    test::RandomCluster random(seed);
    Draft draft(random.document());
    const Graph right = draft.graph;
    const Configuration& config = draft.cluster.config;
    for (const ResourceId id : config.resources.ids()) {
      if (!config[id].is_primitive() || (config[id].removed && !config[id].clone) || random.chance(50))
        continue;
      SCOPED_TRACE(fmt::format("seed {}, {}", seed, config[id].id));
      draft.graph = right;
      for (int times = 1 + random.pick(3); times > 0; --times) Spoiler(draft, random, id).spoil();
      const Walk walk(draft, config[id].definition, {});
      if (!walk.is_small()) continue;
      std::set<std::size_t> offending;
      std::string texts;
      for (const Offence& offence : check_safety(draft.cluster, draft.graph)) {
        if (config[config.find_resource(offence.violation.resource)].definition != config[id].definition)
          continue;
        offending.insert(offence.action.index());
        kinds.insert(offence.violation.kind);
        texts += offence.violation.text + "\n";
      }
      ASSERT_EQ(!offending.empty(), walk.finds_harm()) << texts;
      ++verdicts[offending.empty()];
      if (offending.empty()) continue;
      ASSERT_FALSE(Walk(draft, config[id].definition, offending).finds_harm()) << "without\n" << texts;
    }
  }
  EXPECT_GT(verdicts[true], 500);
  EXPECT_GT(verdicts[false], 500);
  EXPECT_EQ(kinds.size(), 3U);
}

}  // namespace
}  // namespace systole::pengine::engine::verifier
