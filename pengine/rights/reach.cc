#include "pengine/rights/reach.h"

#include "pengine/placement/tree.h"

namespace systole::pengine::engine {
namespace {

using cib::rules::Rule;

void add_tested_names(const Rule& rule, std::vector<std::string>& names) {
  if (rule.kind == Rule::Kind::kAttribute) names.push_back(rule.attribute);
  if (!rule.score_attribute.empty()) names.push_back(rule.score_attribute);
  for (const Rule& child : rule.children) add_tested_names(child, names);
}

// Returns whether that has taken a node away.
bool keep_only(NodeFlags& nodes, const NodeFlags& allowed) {
  bool changed = false;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    changed = changed || (nodes[i] && !allowed[i]);
    nodes[i] = nodes[i] && allowed[i];
  }
  return changed;
}

class ReachFinder {
 public:
  ReachFinder(const Configuration& config, const cib::Document& document,
              const std::function<bool(const std::string&)>& is_fixed)
      : config_(config), is_fixed_(is_fixed), limits_(config.resources.size()) {
    cib::References references;
    for (const pugi::xml_node location : document.section("constraints").children("rsc_location")) {
      for (const pugi::xml_node xml : location.children("rule")) {
        const Rule rule = cib::rules::parse_rule(xml, &references);
        rules_.emplace(rule.id, rule);
      }
    }
  }

  Reach find() && {
    for (const Location& location : config_.locations)
      if (location.role != Role::kPromoted) add_limits(location);
    for (const ResourceId id : config_.resources.ids()) reach_.nodes.add(located(id));
    follow_colocations();
    for (const ResourceId id : config_.resources.ids())
      if (!config_[id].is_primitive()) reach_.nodes[id] = of_primitives(id);
    for (const Location& location : config_.locations) add_tester(location);
    return std::move(reach_);
  }

 private:
  // What the location constraints of one resource say.
  struct Limits {
    NodeSet banned, named, exclusive;
    bool is_exclusive = false;
  };

  // Whether this part of a rule always has the same outcome on a node.
  bool is_settled(const Rule& rule) const {
    if (rule.kind == Rule::Kind::kDate) return false;
    if (rule.kind == Rule::Kind::kAttribute) return is_fixed_(rule.attribute);
    return (rule.score_attribute.empty() || is_fixed_(rule.score_attribute)) &&
           std::ranges::all_of(rule.children, [&](const Rule& child) { return is_settled(child); });
  }

  // `assumed` is the outcome of each test that is not settled, or that compares with a resource's value.
  bool holds(const Rule& rule, NodeId node, bool assumed) const {
    const auto child_holds = [&](const Rule& child) { return holds(child, node, assumed); };
    if (rule.kind == Rule::Kind::kAll) return std::ranges::all_of(rule.children, child_holds);
    if (rule.kind == Rule::Kind::kAny) return std::ranges::any_of(rule.children, child_holds);
    if (!is_settled(rule) || rule.value_source == "param" || rule.value_source == "meta") return assumed;
    return cib::rules::evaluate(rule, {.now = config_.now, .node_attributes = &config_[node].attributes});
  }

  std::vector<NodeScore> lasting_scores(const Location& location) const {
    const auto rule = rules_.find(location.rule);
    if (rule == rules_.end() || is_settled(rule->second)) return location.scores;
    const bool bans = cib::parse_score(rule->second.score) <= -kInfinity;
    std::vector<NodeScore> scores;
    for (const NodeId node : config_.nodes.ids())
      if (holds(rule->second, node, !bans)) scores.push_back({node, bans ? -kInfinity : 0});
    return scores;
  }

  void add_limits(const Location& location) {
    Limits& limits = limits_[placing::constrained(config_, location.resource)];
    const bool exclusive = location.discovery == Discovery::kExclusive;
    limits.is_exclusive = limits.is_exclusive || exclusive;
    for (const auto& [node, score] : lasting_scores(location)) {
      (score <= -kInfinity ? limits.banned : limits.named).insert(node);
      if (exclusive) limits.exclusive.insert(node);
    }
  }

  NodeFlags located(ResourceId id) const {
    NodeFlags nodes(config_.nodes.size());
    const Resource& resource = config_[id];
    if (!resource.is_primitive()) return nodes;
    if (placing::runs_in_bundle(config_, id)) {
      for (const Replica& replica : config_[resource.top].replicas)
        if (replica.node) nodes[replica.node.index()] = true;
      return nodes;
    }
    Limits all;
    for (ResourceId each = id; each; each = config_[each].parent) {
      all.banned.insert(limits_[each].banned);
      all.named.insert(limits_[each].named);
      all.exclusive.insert(limits_[each].exclusive);
      all.is_exclusive = all.is_exclusive || limits_[each].is_exclusive;
    }
    const bool needs_member = resource.connects || config_.definition(id).fence_device;
    for (const NodeId node : config_.nodes.ids()) {
      nodes[node.index()] = !config_[node].bundle && !all.banned.contains(node) &&
                            (config_.policy.symmetric || all.named.contains(node)) &&
                            (!all.is_exclusive || all.exclusive.contains(node)) &&
                            (!needs_member || config_[node].kind == Node::Kind::kCluster);
    }
    return nodes;
  }

  NodeFlags of_primitives(ResourceId id) const {
    NodeFlags nodes(config_.nodes.size());
    for (const ResourceId primitive : config_.primitives(id))
      for (std::size_t i = 0; i < nodes.size(); ++i) nodes[i] = nodes[i] || reach_.nodes[primitive][i];
    return nodes;
  }

  // Pairs of a resource and the one that it can only run with. Bundles are left out, because they stand for
  // their hosts or their replicas, depending on the other resource.
  std::vector<std::pair<ResourceId, ResourceId>> dependents() const {
    std::vector<std::pair<ResourceId, ResourceId>> pairs;
    const auto is_bundled = [&](ResourceId id) { return config_.definition(config_[id].top).bundle; };
    for (const Colocation& each : config_.colocations) {
      if (each.score >= kInfinity && each.attribute.empty() && each.dependent_role == Role::kUnknown &&
          !is_bundled(each.dependent) && !is_bundled(each.primary))
        pairs.emplace_back(each.dependent, each.primary);
    }
    for (const ResourceId id : config_.resources.ids()) {
      if (config_[id].kind != Resource::Kind::kGroup || !config_.arrangement(id).colocated) continue;
      const std::vector<ResourceId>& members = config_[id].children;
      for (std::size_t i = 1; i < members.size(); ++i) pairs.emplace_back(members[i], members[i - 1]);
    }
    return pairs;
  }

  void follow_colocations() {
    const auto pairs = dependents();
    for (bool changed = true; changed;) {
      changed = false;
      for (const auto& [dependent, primary] : pairs) {
        const NodeFlags allowed = of_primitives(primary);
        for (const ResourceId id : config_.primitives(dependent))
          changed = keep_only(reach_.nodes[id], allowed) || changed;
      }
    }
  }

  void add_tester(const Location& location) {
    const auto rule = rules_.find(location.rule);
    if (rule == rules_.end()) return;
    std::vector<std::string> names;
    add_tested_names(rule->second, names);
    const NodeFlags& nodes = reach_.nodes[config_[location.resource].top];
    for (const std::string& name : names)
      keep_only(reach_.testers.try_emplace(name, nodes).first->second, nodes);
  }

  const Configuration& config_;
  const std::function<bool(const std::string&)>& is_fixed_;
  std::map<std::string, Rule> rules_;  // Of location constraints, by id.
  Table<ResourceId, Limits> limits_;
  Reach reach_;
};

}  // namespace

Reach reach_of(const Configuration& config, const cib::Document& document,
               const std::function<bool(const std::string&)>& is_fixed) {
  return ReachFinder(config, document, is_fixed).find();
}

}  // namespace systole::pengine::engine
