#include "pengine/analysis/standby/takeovers.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "pengine/observed/observed.h"

namespace systole::pengine {
namespace engine {
namespace {

class TakeoverReader {
 public:
  TakeoverReader(const cib::Document& document, LocalTime now)
      : cluster_(read_cluster(document, now)),
        config_(cluster_.config),
        primitives_(config_.definitions.size()),
        admissions_(config_.resources.size()) {}

  std::vector<Takeover> run() {
    gather_primitives();
    follow_locations();
    follow_colocations();
    follow_orders();
    std::vector<Takeover> all;
    for (const Primitive& primitive : primitives_)
      if (is_examined(primitive)) all.push_back(takeover_of(primitive));
    return all;
  }

 private:
  struct Earlier {
    DefinitionId definition;
    bool promoted = false;
  };
  struct Primitive {  // All its instances.
    ResourceId first;
    std::set<NodeId> active, working, primaries;
    std::vector<Earlier> earlier;
    bool left_alone = false;
  };
  // What the constraints say about a top-level resource on one node.
  struct Admission {
    int score = 0, promotion = 0;
    bool named = false, exclusive = false, barred = false;
  };

  void gather_primitives() {
    for (const ResourceId root : config_.roots) {
      admissions_[root].resize(config_.nodes.size());
      ResourceId previous;
      for (const ResourceId id : config_.primitives(root)) {
        Primitive& primitive = primitives_[config_[id].definition];
        for (const Activity& at : cluster_.observed[id].active) {
          primitive.active.insert(at.node);
          if (!at.works() || !cluster_.observed[at.node].online) continue;
          primitive.working.insert(at.node);
          primitive.left_alone |= !cluster_.observed[id].managed;
          if (at.role == Role::kPromoted) primitive.primaries.insert(at.node);
        }
        if (primitive.first || config_[id].removed) continue;
        primitive.first = id;
        if (previous) primitive.earlier.push_back({config_[previous].definition});
        previous = id;
      }
    }
  }

  void follow_locations() {
    std::set<ResourceId> exclusive;
    for (const Location& location : config_.locations) {
      const ResourceId top = config_[location.resource].top;
      if (location.discovery == Discovery::kExclusive) exclusive.insert(top);
      for (const NodeScore& each : location.scores) {
        Admission& admission = admissions_[top][each.node];
        int& sum = location.role == Role::kPromoted ? admission.promotion : admission.score;
        sum = add_scores(sum, each.score);
        admission.named |= location.role != Role::kPromoted;
        admission.exclusive |= location.discovery == Discovery::kExclusive;
        admission.barred |= location.discovery == Discovery::kNever;
      }
    }
    for (const ResourceId top : config_.roots)
      for (const NodeId node : config_.nodes.ids()) {
        Admission& admission = admissions_[top][node];
        admission.barred |= admission.score < 0 || (!config_.policy.symmetric && !admission.named) ||
                            (exclusive.contains(top) && !admission.exclusive) || config_[node].votes_only ||
                            config_[node].bundle;
      }
  }

  void follow_colocations() {
    for (bool changed = true; std::exchange(changed, false);)
      for (const Colocation& colocation : config_.colocations) {
        if (colocation.score < kInfinity || !colocation.attribute.empty() ||
            colocation.dependent_role == Role::kPromoted)
          continue;
        for (const NodeId node : config_.nodes.ids()) {
          const Admission& primary = admissions_[config_[colocation.primary].top][node];
          if (primary.barred ||
              (colocation.primary_role == Role::kPromoted && primary.promotion <= -kInfinity))
            changed |= !std::exchange(admissions_[config_[colocation.dependent].top][node].barred, true);
        }
      }
  }

  void follow_orders() {
    for (const Order& order : config_.orders)
      if (order.kind != OrderKind::kSerialize)
        add_order(order.first, order.first_task, order.then, order.then_task);
    for (const AnyOrder& order : config_.any_orders)
      for (const auto& [first, then] : std::views::cartesian_product(order.first, order.then))
        add_order(first, order.first_task, then, order.then_task);
  }

  // The members of a group follow each other, so its first and its last stand for all.
  void add_order(ResourceId first, Task first_task, ResourceId then, Task then_task) {
    if (first_task == Task::kStop && (then_task == Task::kStop || then_task == Task::kDemote))
      return add_order(then, opposite(then_task), first, Task::kStart);
    const std::vector<ResourceId> before = config_.primitives(first), after = config_.primitives(then);
    if (then_task == Task::kStart && first_task != Task::kStop && !before.empty() && !after.empty())
      primitives_[config_[after.front()].definition].earlier.push_back(
          {config_[before.back()].definition, first_task == Task::kPromote});
  }

  bool is_examined(const Primitive& primitive) const {
    if (!primitive.first) return false;
    const Resource& resource = config_[primitive.first];
    return !config_.definition(primitive.first).fence_device && !resource.connects &&
           config_[resource.top].kind != Resource::Kind::kBundle;
  }

  // One that does not run beside the primitive provides nothing on its node.
  std::string missing_before(const Primitive& primitive, NodeId standby) const {
    std::vector<Earlier> open = primitive.earlier;
    std::set<DefinitionId> seen;
    while (!open.empty()) {
      const Earlier earlier = open.back();
      open.pop_back();
      const Primitive& other = primitives_[earlier.definition];
      const std::set<NodeId>& provides = earlier.promoted ? other.primaries : other.working;
      if (!provides.contains(standby) &&
          std::ranges::find_first_of(other.active, primitive.working) != other.active.end())
        return config_.definitions[earlier.definition].id;
      if (seen.insert(earlier.definition).second) open.append_range(other.earlier);
    }
    return "";
  }

  Takeover takeover_of(const Primitive& primitive) const {
    const Resource& resource = config_[primitive.first];
    Takeover takeover{.id = config_.definition(primitive.first).id,
                      .top = config_[resource.top].id,
                      .cloned = static_cast<bool>(resource.clone),
                      .promotable = config_.promotable(primitive.first),
                      .left_alone = primitive.left_alone};
    for (const Earlier& each : primitive.earlier)
      takeover.earlier.push_back(config_.definitions[each.definition].id);
    for (const NodeId node : config_.nodes.ids()) {
      const std::string& name = config_[node].name;
      if (primitive.working.contains(node)) takeover.working.push_back(name);
      if (primitive.primaries.contains(node)) takeover.primaries.push_back(name);
      if (primitive.working.empty() || primitive.active.contains(node) ||
          admissions_[resource.top][node].barred || config_[node].container == primitive.first)
        continue;
      const NodeState& state = cluster_.observed[node];
      takeover.standbys.push_back({name, state.usable(), state.maintenance, missing_before(primitive, node)});
    }
    return takeover;
  }

  const Cluster cluster_;
  const Configuration& config_;
  Table<DefinitionId, Primitive> primitives_;
  Table<ResourceId, Table<NodeId, Admission>> admissions_;  // Of the top-level resources.
};

}  // namespace
}  // namespace engine

std::vector<Takeover> takeovers(const cib::Document& document, LocalTime now) {
  return engine::TakeoverReader(document, now).run();
}

}  // namespace systole::pengine
