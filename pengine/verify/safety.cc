// The first check: no more instances than allowed, and none before the fencing of a node that may hold one.
#include <fmt/format.h>

#include <set>

#include "pengine/verify/seats.h"

namespace systole::pengine::engine::verifier {
namespace {

struct Limit {
  const char* option;  // Null: an instance runs once.
  int most = 1;
  // More than `most` may be held as long as they are no more than now. So a clone whose surplus instance
  // cannot be stopped still recovers the others. Never so for what must not exist twice.
  bool tolerates_surplus = false;
};

class SafetyCheck {
 public:
  SafetyCheck(const Cluster& cluster, const Graph& graph)
      : timeline_(cluster, graph), config_(cluster.config), observed_(cluster.observed) {
    for (const NodeId node : config_.nodes.ids())
      if (observed_[node].unclean && config_[node].kind != Node::Kind::kGuest) unclean_.push_back(node);
  }

  std::vector<Offence> run() && {
    for (const ResourceId id : config_.resources.ids()) {
      const Resource& resource = config_[id];
      if (resource.kind == Resource::Kind::kClone) check_clone(id);
      if (resource.kind == Resource::Kind::kBundle) check_hosts(id);
      if (resource.is_primitive() && !config_.anonymous(id) && acts(id)) check_single(id);
    }
    return std::move(offences_);
  }

 private:
  bool acts(ResourceId id) const { return !timeline_.deeds(id).empty(); }

  std::vector<Tenure> tenures_of(std::span<const ResourceId> instances, Level level) const {
    std::vector<Tenure> tenures;
    for (const ResourceId id : instances) timeline_.add_tenures(id, level, tenures);
    return tenures;
  }

  // A primitive, or an instance of a unique clone.
  void check_single(ResourceId id) {
    std::vector<Tenure> tenures = tenures_of({&id, 1}, Level::kActive);
    for (const NodeId node : observed_[id].left_behind)
      if (observed_[id].on(node) == nullptr && timeline_.counts(id, node))
        tenures.push_back({id, node, Level::kActive, {}, {}});
    check_limit(tenures, {nullptr});
    if (!config_[id].clone) check_fencing({&id, 1}, tenures);
  }

  // Each member of a cloned group is counted by itself.
  void check_clone(ResourceId clone) {
    std::vector<ResourceId> all = config_.primitives(clone);
    if (std::ranges::none_of(all, [&](ResourceId id) { return acts(id); })) return;
    const auto definition = [&](ResourceId id) { return config_[id].definition; };
    std::ranges::stable_sort(all, {}, definition);
    for (auto from = all.begin(); from != all.end();) {
      const auto to = std::ranges::upper_bound(from, all.end(), definition(*from), {}, definition);
      check_instances(config_.arrangement(clone), {from, to});
      from = to;
    }
  }

  void check_instances(const Arrangement& clone, std::span<const ResourceId> instances) {
    std::vector<Tenure> active = tenures_of(instances, Level::kActive);
    check_each_node(active, {"clone-node-max", clone.node_max, true});
    std::erase_if(active, [&](const Tenure& tenure) { return is_handing_over(tenure); });
    check_limit(active, {"clone-max", clone.max, true});
    check_fencing(instances, active);
    if (!clone.promotable) return;
    const std::vector<Tenure> promoted = tenures_of(instances, Level::kPromoted);
    check_limit(promoted, {"promoted-max", clone.promoted_max});
    check_each_node(promoted, {"promoted-node-max", clone.promoted_node_max});
    check_fencing(instances, promoted);
  }

  // The source of a half-done migration that goes on. With its target it is one instance.
  bool is_handing_over(const Tenure& tenure) const {
    const auto& migration = observed_[tenure.resource].migration;
    return !tenure.begin && migration && migration->source == tenure.node &&
           timeline_.migrates(tenure.resource);
  }

  void check_hosts(ResourceId bundle) {
    std::vector<Tenure> containers;
    for (const Replica& replica : config_[bundle].replicas)
      timeline_.add_tenures(replica.container, Level::kActive, containers);
    check_each_node(std::move(containers), {"replicas-per-host", config_.arrangement(bundle).node_max, true});
  }

  void check_each_node(std::vector<Tenure> tenures, const Limit& limit) {
    std::ranges::sort(tenures, {}, [](const Tenure& t) { return std::tuple(t.node, t.resource, t.begin); });
    for (auto from = tenures.begin(); from != tenures.end();) {
      const auto to =
          std::find_if(from, tenures.end(), [&](const Tenure& t) { return t.node != from->node; });
      check_limit({from, to}, limit);
      from = to;
    }
  }

  void check_limit(std::span<const Tenure> all, const Limit& limit) {
    auto most = static_cast<std::size_t>(std::max(limit.most, 0));
    if (all.size() <= most) return;
    std::vector<Tenure> tenures(all.begin(), all.end());
    std::erase_if(tenures, [&](const Tenure& tenure) { return offending_.contains(tenure.begin); });
    if (limit.tolerates_surplus)
      most =
          std::max(most, static_cast<std::size_t>(std::ranges::count(tenures, ActionId(), &Tenure::begin)));
    for (const Excess& excess : find_excess(timeline_, tenures, most)) report(excess, limit);
  }

  void report(const Excess& excess, const Limit& limit) {
    const Tenure& rival = excess.rival;
    if (rival.resource && !rival.begin && observed_[rival.node].unclean)
      return report_unfenced(excess.tenure, rival);
    const bool promoted = excess.tenure.level == Level::kPromoted;
    std::string harm;
    if (rival.resource)
      harm = fmt::format("{} may be {} on {} at the same time", config_[rival.resource].id,
                         promoted ? "promoted" : "active", config_[rival.node].name);
    if (limit.option != nullptr)
      harm += fmt::format("{}{} is {}", harm.empty() ? "" : ", and ", limit.option, limit.most);
    add(promoted ? Violation::Kind::kTooManyPromoted : Violation::Kind::kTooManyActive, excess.tenure, rival,
        std::move(harm));
  }

  // Nobody knows what an unclean node has made of an instance, or whether it has one if it was never probed.
  // Where the node cannot be fenced, what is held may still be recovered or moved.
  void check_fencing(std::span<const ResourceId> instances, std::span<const Tenure> tenures) {
    if (!config_.policy.fencing.enabled || config_.settings(instances.front()).needs < Requires::kFencing)
      return;
    for (const NodeId node : unclean_) {
      const auto suspect = std::ranges::find_if(instances, [&](ResourceId id) {
        return observed_[id].on(node) != nullptr || !observed_[id].known.contains(node);
      });
      if (suspect == instances.end()) continue;
      for (const Tenure& tenure : tenures) {
        if (!tenure.begin || timeline_.is_fenced_before(node, tenure.begin)) continue;
        const Role held = tenure.level == Level::kPromoted ? Role::kPromoted : Role::kStarted;
        if (timeline_.fencing(node) || observed_[tenure.resource].role < held)
          report_unfenced(tenure, {*suspect, node, Level::kActive, {}, {}});
      }
    }
  }

  void report_unfenced(const Tenure& tenure, const Tenure& lost) {
    add(Violation::Kind::kBeforeFencing, tenure, lost,
        fmt::format("{} may be {} on {}, which need not have been fenced by then",
                    config_.definition(lost.resource).id,
                    lost.level == Level::kPromoted ? "promoted" : "active", config_[lost.node].name));
  }

  void add(Violation::Kind kind, const Tenure& tenure, const Tenure& other, std::string harm) {
    if (offending_.insert(tenure.begin).second)
      offences_.push_back(timeline_.offence(kind, tenure.begin, other, std::move(harm)));
  }

  Timeline timeline_;
  const Configuration& config_;
  const Observed& observed_;
  std::vector<NodeId> unclean_;  // But guests: what is in one is known, and ends with its container.
  std::set<ActionId> offending_;
  std::vector<Offence> offences_;
};

}  // namespace

std::vector<Offence> check_safety(const Cluster& cluster, const Graph& graph) {
  if (graph.actions.empty()) return {};
  return SafetyCheck(cluster, graph).run();
}

}  // namespace systole::pengine::engine::verifier
