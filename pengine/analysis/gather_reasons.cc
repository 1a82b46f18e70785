#include "pengine/analysis/gather_reasons.h"

#include <fmt/format.h>

#include <set>

namespace systole::pengine {
namespace {

using engine::Cluster, engine::FailureId, engine::NodeId, engine::ResourceId, engine::Term;

FailedOperation failed_operation(const Cluster& cluster, FailureId id) {
  constexpr int kTimedOut = 2, kInvalidParameter = 2, kNoPrivileges = 4, kNotInstalled = 5,
                kNotConfigured = 6;
  const engine::Failure& failure = cluster.observed.failures[id];
  FailedOperation out{cluster.config.definition(failure.resource).id,
                      cluster.config[failure.node].name,
                      failure.operation,
                      failure.exit_code,
                      failure.status == kTimedOut,
                      failure.exit_reason};
  out.clears_itself = failure.clears_itself;
  out.by_check = failure.by_check;
  if (const engine::Streak* streak = cluster.observed[failure.resource].streak(failure.node);
      streak != nullptr && streak->failure == id)
    out.in_a_row = streak->count;
  if (out.operation == "monitor" && failure.interval.count() == 0) out.operation = "probe";
  if (!failure.interrupted.empty()) out.operation = failure.interrupted;
  for (const engine::Ban& ban : cluster.observed[failure.resource].bans)
    if (ban.failure == id)
      out.bars =
          std::max(out.bars, ban.node ? FailedOperation::Bars::kItsNode : FailedOperation::Bars::kAllNodes);
  if (out.exit_code == kInvalidParameter || out.exit_code == kNotConfigured)
    out.fix = FailedOperation::Fix::kParameters;
  if (out.exit_code == kNotInstalled) out.fix = FailedOperation::Fix::kInstallation;
  if (out.exit_code == kNoPrivileges) out.fix = FailedOperation::Fix::kPrivileges;
  return out;
}

// The history may hold one failure twice, as the last failure and as the last operation.
std::vector<FailedOperation> failed_operations(const Cluster& cluster) {
  std::vector<FailedOperation> all;
  std::map<std::tuple<std::string, std::string, std::string, int>, std::size_t> seen;
  for (const FailureId id : cluster.observed.failures.ids()) {
    FailedOperation failure = failed_operation(cluster, id);
    const auto [at, fresh] =
        seen.try_emplace({failure.resource, failure.node, failure.operation, failure.exit_code}, all.size());
    if (fresh)
      all.push_back(std::move(failure));
    else if (failure.bars > all[at->second].bars)
      all[at->second] = std::move(failure);
  }
  return all;
}

NodeVerdict::State node_state_of(const engine::NodeState& node) {
  if (node.unclean) return NodeVerdict::State::kUnclean;
  if (!node.online) return NodeVerdict::State::kOffline;
  if (node.pending) return NodeVerdict::State::kPending;
  if (node.shutting_down) return NodeVerdict::State::kShutdown;
  if (node.standby_on_fail) return NodeVerdict::State::kStandbyOnFail;
  if (node.standby) return NodeVerdict::State::kStandby;
  if (node.maintenance) return NodeVerdict::State::kMaintenance;
  return NodeVerdict::State::kUsable;
}

InstancePlacement::Choice choice_of(engine::Choice choice) {
  switch (choice) {
    case engine::Choice::kOnly:
      return InstancePlacement::Choice::kOnly;
    case engine::Choice::kScore:
      return InstancePlacement::Choice::kScore;
    case engine::Choice::kCurrent:
      return InstancePlacement::Choice::kCurrent;
    case engine::Choice::kLoad:
      return InstancePlacement::Choice::kBalance;
    case engine::Choice::kCapacity:
      return InstancePlacement::Choice::kCapacity;
    case engine::Choice::kName:
      return InstancePlacement::Choice::kName;
    case engine::Choice::kRequested:
      return InstancePlacement::Choice::kPreferred;
    case engine::Choice::kNone:
      break;
  }
  return InstancePlacement::Choice::kNone;
}

class PlacementReader {
 public:
  explicit PlacementReader(const engine::Stages& stages)
      : cluster_(stages.cluster), config_(stages.cluster.config), placement_(stages.placement) {
    for (const NodeId node : config_.nodes.ids()) by_name_.push_back(node);
    std::ranges::stable_sort(by_name_, [&](NodeId a, NodeId b) {
      return engine::compare_numeric(config_[a].name, config_[b].name) < 0;
    });
    for (const engine::Colocation& colocation : config_.colocations) colocation_ids_.insert(colocation.id);
    for (const FailureId id : cluster_.observed.failures.ids()) {
      const engine::Failure& failure = cluster_.observed.failures[id];
      latest_failure_[{config_[failure.resource].definition, failure.node}] = id;
    }
  }

  void read(ResourceId resource, Reasons& reasons) const {
    reasons.placements.push_back(describe(resource));
    const engine::Account& account = placement_.accounts[resource];
    for (const Term& term : account.terms)
      if (term.kind != Term::Kind::kNotEnabled) reasons.records.push_back(reason_for(resource, term));
    if (!account.promotion_terms.empty()) read_promotion(resource, reasons.records);
  }

  Quorum quorum() const {
    Quorum out{config_.policy.quorate, "stop", {}, {}};
    if (const auto set = config_.policy.properties.find("no-quorum-policy");
        set != config_.policy.properties.end())
      out.policy = set->second;
    for (const NodeId node : by_name_)
      if (config_[node].kind == engine::Node::Kind::kCluster)
        (cluster_.observed[node].online ? out.present : out.absent).push_back(config_[node].name);
    return out;
  }

 private:
  InstancePlacement describe(ResourceId resource) const {
    const engine::ResourceState& state = cluster_.observed[resource];
    const engine::Assignment& assignment = placement_[resource];
    InstancePlacement p;
    p.resource = config_[resource].id;
    p.configured = config_.definition(resource).id;
    for (ResourceId up = config_[resource].parent; up; up = config_[up].parent)
      p.ancestors.push_back(config_[up].id);
    for (const engine::Activity& activity : state.active) {
      p.from.push_back(config_[activity.node].name);
      p.verdicts.push_back(engine::verdict_on(cluster_, resource, activity));
    }
    if (assignment.node) p.to = config_[assignment.node].name;
    p.role = role_name(state.role);
    p.next_role = role_name(assignment.role);
    p.promotable = config_.promotable(resource);
    if (p.promotable) {
      p.promotion_score = assignment.promotion_score;
      p.promoted_max = config_.arrangement(config_[resource].clone).promoted_max;
    }
    p.managed = state.managed;
    p.blocked = state.block != engine::Block::kNone;
    p.maintenance = state.maintenance;
    p.failed = state.failed;
    p.removed = config_[resource].removed;
    p.choice = choice_of(assignment.choice);
    const auto& entries = placement_.accounts[resource].nodes;
    for (const NodeId node : by_name_) {
      const engine::Account::Entry entry =
          node.index() < entries.size() ? entries[node] : engine::Account::Entry{};
      p.nodes.push_back({config_[node].name, entry.enabled ? entry.score : -kInfinity, entry.enabled,
                         node_state_of(cluster_.observed[node]), entry.load});
    }
    return p;
  }

  void read_promotion(ResourceId resource, std::vector<Reason>& records) const {
    const engine::Assignment& assignment = placement_[resource];
    int sum = 0;
    for (const Term& term : placement_.accounts[resource].promotion_terms) {
      Reason& r = records.emplace_back(reason_for(resource, term));
      r.promotion = true;
      if (r.cause == Cause::kPromotion && r.score == -1 &&
          !promotion_attribute(cluster_, resource, term.node))
        r.id = "none";
      sum = add_scores(sum, term.score);
    }
    // The rest comes from the clone's other instances on the node.
    if (!assignment.node || sum < 0 || sum >= assignment.promotion_score) return;
    records.push_back({.resource = config_[resource].id,
                       .node = config_[assignment.node].name,
                       .cause = Cause::kPromotion,
                       .score = assignment.promotion_score - sum,
                       .other = config_[config_[resource].clone].id,
                       .promotion = true});
  }

  // "memory: 1024 needed, 512 left"; empty if it is short of room only together with its partners.
  std::string shortage(ResourceId resource, NodeId node) const {
    std::vector<std::int64_t> left(config_.utilization_names.size());
    for (const engine::Amount& amount : config_[node].capacity) left[amount.name] = amount.value;
    for (const ResourceId earlier : placement_.sequence) {
      if (earlier == resource) break;
      if (placement_[earlier].node != node) continue;
      for (const engine::Amount& amount : config_.definition(earlier).utilization)
        left[amount.name] -= amount.value;
    }
    std::vector<std::string> parts;
    for (const engine::Amount& need : config_.definition(resource).utilization)
      if (need.value > left[need.name])
        parts.push_back(fmt::format("{}: {} needed, {} left", config_.utilization_names[need.name],
                                    need.value, left[need.name]));
    return fmt::format("{}", fmt::join(parts, "; "));
  }

  Reason reason_for(ResourceId resource, const Term& term) const {
    Reason r{config_[resource].id, term.node ? config_[term.node].name : "", term.kind,  term.score,
             std::string(term.id), term.other ? config_[term.other].id : "", term.count, term.limit};
    if (term.failure) r.failure = failed_operation(cluster_, term.failure);
    if (is_colocation(r.cause) && !colocation_ids_.contains(term.id)) r.id.insert(0, "#");
    // No constraint of the user's binds a bundle's primitive to its container.
    if (const engine::Resource& top = config_[config_[resource].top];
        r.cause == Cause::kLocation && top.kind == engine::Resource::Kind::kBundle && r.id == top.id) {
      r.cause = Cause::kNodeKind;
      r.id = "bundle";
    }
    if (r.cause == Cause::kUnmanaged && cluster_.observed[resource].block != engine::Block::kNone)
      r.id = "blocked";
    if (r.cause == Cause::kStickiness && term.other == resource) r.other.clear();
    if (r.cause == Cause::kTicket) r.other = config_.tickets[static_cast<std::size_t>(term.count)].ticket;
    if (r.cause == Cause::kUtilization) r.other = shortage(resource, term.node);
    if (r.cause == Cause::kFailure && term.failure) {
      const engine::Failure& failure = cluster_.observed.failures[term.failure];
      r.id = engine::op_key(r.failure->resource, failure.operation, failure.interval);
      r.other = r.failure->node;
    }
    if (r.cause == Cause::kThreshold) {
      const auto latest =
          latest_failure_.find({config_[term.other ? term.other : resource].definition, term.node});
      if (latest != latest_failure_.end()) r.failure = failed_operation(cluster_, latest->second);
    }
    return r;
  }

  const Cluster& cluster_;
  const engine::Configuration& config_;
  const engine::Placement& placement_;
  std::vector<NodeId> by_name_;
  std::set<std::string_view> colocation_ids_;
  std::map<std::pair<engine::DefinitionId, NodeId>, FailureId> latest_failure_;
};

}  // namespace

Reasons gather_reasons(const engine::Stages& stages, const std::vector<engine::Source>& sources) {
  const engine::Configuration& config = stages.cluster.config;
  const PlacementReader reader(stages);
  Reasons reasons;
  for (const ResourceId root : config.roots)
    for (const ResourceId resource : config.primitives(root)) reader.read(resource, reasons);
  reasons.failures = failed_operations(stages.cluster);
  reasons.needs = gather_needs(stages);
  reasons.quorum = reader.quorum();
  reasons.symmetric = config.policy.symmetric;
  reasons.maintenance_mode = config.policy.maintenance;
  reasons.stop_all = config.policy.stop_all;
  reasons.fencing_without_device = config.policy.fencing.enabled && !config.policy.fencing.has_device;
  gather_step_reasons(stages, sources, reasons);
  return reasons;
}

}  // namespace systole::pengine
