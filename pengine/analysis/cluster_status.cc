#include "pengine/analysis/cluster_status.h"

#include <algorithm>
#include <map>

#include "base/text.h"
#include "cib/document/values.h"
#include "pengine/observed/observed.h"

namespace systole::pengine {
namespace {

using engine::NodeId;
using engine::ResourceId;

std::string activity_word(const engine::Activity& activity) {
  if (!activity.pending) return activity.checking || activity.in_doubt ? "Monitoring" : "";
  constexpr const char* kWords[] = {"Starting",   "Stopping",  "Promoting", "Demoting",
                                    "Monitoring", "Migrating", "Migrating"};
  return kWords[static_cast<std::size_t>(*activity.pending)];
}

std::string health_word(const engine::Node& node) {
  std::string word;
  for (const auto& [name, value] : node.attributes) {
    if (!name.starts_with("#health")) continue;
    if (cib::parse_score(value) <= -kInfinity) return "RED";  // The word "red" is such a score.
    if (equal_ignoring_case(value, "yellow")) word = "YELLOW";
  }
  // Smaller scores may add up to a ban too.
  return word.empty() && node.health <= -kInfinity ? "RED" : word;
}

// Whether the predicate holds of any primitive in it.
template <class Predicate>
bool any_primitive(const ResourceStatus& r, Predicate predicate) {
  return r.kind == ResourceStatus::Kind::kPrimitive ? predicate(r)
                                                    : std::ranges::any_of(r.children, predicate);
}

class StatusReader {
 public:
  StatusReader(const engine::Cluster& cluster, Pending pending)
      : cluster_(cluster), config_(cluster.config), observed_(cluster.observed), pending_(pending) {
    for (const engine::Failure& failure : observed_.failures)
      if (failure.not_installed && failure.exit_code != kUnimplemented)
        missing_.emplace(subject(failure.resource), &failure);
  }

  ClusterStatus read() const {
    ClusterStatus status{.now = config_.now};
    const engine::Policy& policy = config_.policy;
    status.properties = {policy.fencing.enabled,
                         policy.symmetric,
                         policy.maintenance,
                         policy.stop_all,
                         policy.fencing.has_device,
                         std::string(policy.properties.get(
                             "no-quorum-policy", policy.properties.get("no_quorum_policy", "stop")))};
    for (const NodeId id : config_.nodes.ids()) status.nodes.push_back(node(id));
    std::ranges::sort(status.nodes, [](const auto& a, const auto& b) {
      return engine::compare_numeric(a.name, b.name) < 0;
    });
    for (const ResourceId id : config_.roots) {
      const bool connection = config_.definition(id).implicit;
      (connection ? status.connections : status.resources).push_back(resource(id));
      if (!connection) count(id, status);
    }
    for (const engine::Failure& failure : observed_.failures)
      if (!failure.not_installed && !failure.entry.empty())
        status.failures.push_back({config_[failure.node].name, failure.history_id, failure.entry});
    return status;
  }

 private:
  static constexpr int kBadArguments = 2, kUnimplemented = 3;

  // What a failed probe speaks of: any instance of an anonymous clone.
  std::pair<engine::DefinitionId, int> subject(ResourceId id) const {
    return {config_[id].definition, config_.anonymous(id) ? -1 : config_[id].instance};
  }

  // Why it cannot run on the node (none: on some node), if a probe has said so.
  std::string probe_failure(ResourceId id, NodeId where) const {
    const auto [first, last] = missing_.equal_range(subject(id));
    for (auto at = first; at != last; ++at)
      if (!where || at->second->node == where)
        return at->second->exit_code == kBadArguments ? "invalid parameter" : "Not installed";
    return "";
  }

  // A display shows what has happened, not what a policy is about to do; and guests are restarted, not
  // fenced.
  bool shows_unclean(NodeId id) const {
    const engine::NodeState& state = observed_[id];
    return state.out_of_touch ||
           (state.unclean && state.cause.kind != FenceCause::Kind::kTicketLost && !config_[id].container);
  }

  NodeStatus node(NodeId id) const {
    const engine::Node& configured = config_[id];
    const engine::NodeState& state = observed_[id];
    NodeStatus s;
    s.id = configured.id;
    s.name = configured.name;
    s.kind = static_cast<NodeStatus::Kind>(configured.kind);
    if (configured.container) {
      s.container = config_[configured.container].id;
      if (const auto& active = observed_[configured.container].active; !active.empty())
        s.host = config_[active.front().node].name;
    }
    s.online = state.online;
    s.standby = state.standby || state.pending;
    s.standby_on_fail = state.standby_on_fail;
    s.maintenance = state.maintenance;
    s.pending = state.pending;
    if (configured.connection && state.online &&
        std::ranges::all_of(observed_[configured.connection].active,
                            [](const engine::Activity& at) { return at.pending == engine::Task::kStart; })) {
      s.online = false;  // It has not answered yet.
      s.pending = true;
    }
    s.unclean = shows_unclean(id);
    s.shutdown = state.shutting_down;
    s.expected_up = state.expected_up;
    s.is_dc = state.is_dc;
    s.feature_set = configured.attributes.get("#feature-set");
    s.resources_running = static_cast<int>(state.active.size());
    s.attributes = configured.attributes;
    const bool member = s.kind == NodeStatus::Kind::kMember;
    s.reachable = member ? state.reachable : s.online;
    s.lost =
        !s.reachable && (member ? state.expected_member : s.unclean || (s.pending && !state.active.empty()));
    if (member && s.reachable)
      s.sickness = cib::Sickness::from(configured.attributes.get(cib::kSickAttribute));
    s.health = configured.health;
    if (config_.policy.health_strategy != "none") s.health_text = health_word(configured);
    return s;
  }

  bool disabled(ResourceId id) const { return config_.settings(id).target_role == engine::Role::kStopped; }
  bool blocked(ResourceId id) const {
    return observed_[id].block != engine::Block::kNone && observed_[id].block != engine::Block::kTicket;
  }

  void count(ResourceId top, ClusterStatus& status) const {
    for (const ResourceId id : config_.primitives(top)) {
      if (config_[id].removed) continue;
      ++status.instances;
      status.disabled += static_cast<int>(disabled(id));
      status.blocked += static_cast<int>(blocked(id));
    }
  }

  ResourceStatus resource(ResourceId id) const {
    const engine::Resource& r = config_[id];
    const engine::ResourceState& state = observed_[id];
    ResourceStatus s;
    s.kind = static_cast<ResourceStatus::Kind>(r.kind);
    s.id = r.id;
    s.left_alone = state.maintenance || !config_.settings(id).managed;
    s.blocked = blocked(id);
    s.managed = !s.left_alone && !s.blocked;
    s.maintenance = state.maintenance;
    s.disabled = disabled(id);
    s.orphaned = r.removed;
    s.unique =
        r.kind >= engine::Resource::Kind::kClone ? config_.arrangement(id).unique : !config_.anonymous(id);
    s.promotable = config_.arrangement(id).promotable;
    s.target_role = config_.definition(id).meta.get("target-role");
    if (r.is_primitive())
      primitive(id, s);
    else if (r.kind == engine::Resource::Kind::kBundle)
      bundle(id, s);
    else
      for (const ResourceId child : r.children) s.children.push_back(resource(child));
    if (r.kind == engine::Resource::Kind::kClone) clone(id, s);
    return s;
  }

  void primitive(ResourceId id, ResourceStatus& s) const {
    const engine::ResourceState& state = observed_[id];
    const engine::Definition& definition = config_.definition(id);
    const engine::Agent& agent = definition.agent;
    s.shown_id = s.unique ? s.id : definition.id;
    s.agent = agent.agent_class + (agent.provider.empty() ? "" : ":" + agent.provider) + ":" + agent.type;
    s.role = state.role;
    s.migration_threshold = config_.settings(id).migration_threshold;
    s.failed = state.failed;
    s.failure_ignored = state.failure_ignored;
    s.promotable = config_.promotable(id);
    for (const engine::Activity& activity : state.active) {
      s.nodes.push_back(config_[activity.node].name);
      s.verdicts.push_back(engine::verdict_on(cluster_, id, activity));
      s.alive |= observed_[activity.node].online || shows_unclean(activity.node) || !s.managed;
      if (pending_ == Pending::kShown && s.pending.empty()) s.pending = activity_word(activity);
    }
    const NodeId locked_to = state.active.empty() ? state.locked_to : NodeId();
    if (locked_to) s.locked_to = config_[locked_to].name;
    const NodeId where = state.active.size() == 1 ? state.active.front().node : locked_to;
    s.on_unclean = where && !observed_[where].online && shows_unclean(where);
    if (state.active.empty()) s.probe_failure = probe_failure(id, {});
  }

  // The one node on which all of an instance runs with nothing else to tell; or null.
  static const std::string* quiet_home(const ResourceStatus& instance) {
    const ResourceStatus& head = instance.children.empty() ? instance : instance.children.front();
    const auto remarkable = [&](const ResourceStatus& p) {
      return !p.alive || p.nodes.size() != 1 || p.nodes != head.nodes || p.failed || !p.managed ||
             p.on_unclean || p.orphaned || !p.pending.empty();
    };
    return head.nodes.empty() || any_primitive(instance, remarkable) ? nullptr : &head.nodes.front();
  }

  // A unique clone shows each instance. An anonymous one lists nodes by role, and shows only the instances of
  // which there is more to tell.
  void clone(ResourceId id, ResourceStatus& s) const {
    const ResourceId first = config_[id].children.front();
    s.child_id = config_.definition(first).id;
    s.kept_unpromoted = config_.settings(id).target_role == engine::Role::kUnpromoted ||
                        config_.settings(first).target_role == engine::Role::kUnpromoted;
    for (ResourceStatus& instance : s.children) {
      const std::string* home = s.unique ? nullptr : quiet_home(instance);
      const bool troubled =
          any_primitive(instance, [](const ResourceStatus& p) { return p.failed || p.blocked; });
      const bool alive = any_primitive(instance, [](const ResourceStatus& p) { return p.alive; });
      instance.in_list =
          home || (!alive && (instance.orphaned || (!s.unique && (!troubled || instance.active()))));
      if (!home) continue;
      const bool promoted =
          any_primitive(instance, [](const ResourceStatus& p) { return p.role == Role::kPromoted; });
      (promoted ? s.promoted_on : s.started_on).push_back(*home);
    }
    if (!s.unique && std::ssize(s.promoted_on) + std::ssize(s.started_on) < config_.arrangement(id).max)
      list_stopped(id, s);
  }

  void list_stopped(ResourceId id, ResourceStatus& s) const {
    const std::vector<ResourceId> primitives = config_.primitives(id);
    engine::NodeSet busy, known;
    for (const ResourceId each : primitives) {
      for (const engine::Activity& activity : observed_[each].active) busy.insert(activity.node);
      known.insert(observed_[each].known);
    }
    for (const NodeId node : config_.nodes.ids()) {
      // As clients know it: without the nodes that bundles add, and those that only the history has.
      const engine::Node& n = config_[node];
      if ((n.bundle && !n.listed) || (n.connection && config_[n.connection].removed)) continue;
      if (busy.contains(node) || primitives.empty() || (!config_.policy.symmetric && !known.contains(node)))
        continue;
      const std::string why = probe_failure(primitives.front(), node);
      const bool off = disabled(id) || disabled(config_[id].children.front());
      s.stopped_on.emplace_back(config_[node].name, !why.empty() ? "Stopped (" + why + ")"
                                                    : off        ? "Stopped (disabled)"
                                                                 : "Stopped");
    }
  }

  void bundle(ResourceId id, ResourceStatus& s) const {
    s.image = config_.definition(id).image;
    for (const engine::Replica& replica : config_[id].replicas) {
      const ResourceStatus container = resource(replica.container);
      ResourceStatus line = replica.inner ? resource(replica.inner) : container;
      s.bundle_type = config_.definition(replica.container).agent.type;
      line.shown_id = config_[replica.connection ? replica.connection : replica.container].id;
      line.address = replica.address;
      s.kept_unpromoted |=
          replica.inner && (config_.settings(id).target_role == Role::kUnpromoted ||
                            config_.settings(replica.inner).target_role == Role::kUnpromoted);
      line.nodes.assign(container.nodes.begin(), container.nodes.begin() + (container.nodes.empty() ? 0 : 1));
      line.verdicts = std::vector(line.nodes.size(), line.verdict());
      line.on_unclean = container.on_unclean;
      for (const ResourceId part : {replica.ip, replica.inner, replica.container, replica.connection})
        if (part) line.children.push_back(resource(part));
      s.children.push_back(std::move(line));
    }
  }

  const engine::Cluster& cluster_;
  const engine::Configuration& config_;
  const engine::Observed& observed_;
  Pending pending_;
  std::multimap<std::pair<engine::DefinitionId, int>, const engine::Failure*> missing_;  // By subject().
};

}  // namespace

std::string NodeStatus::state_text() const {
  const struct {
    bool applies;
    const char *if_online, *if_offline;
  } rows[] = {
      {unclean, "UNCLEAN (online)", pending ? "UNCLEAN (pending)" : "UNCLEAN (offline)"},
      {pending, "pending", "pending"},
      {standby_on_fail, "standby (on-fail)", "OFFLINE (standby)"},
      {standby, resources_running > 0 ? "standby (with active resources)" : "standby", "OFFLINE (standby)"},
      {maintenance, "maintenance", "OFFLINE (maintenance)"},
      {true, "online", "OFFLINE"}};
  const auto* row = std::ranges::find_if(rows, [](const auto& each) { return each.applies; });
  const std::string state = online ? row->if_online : row->if_offline;
  return health_text.empty() ? state : state + " (health is " + health_text + ")";
}

bool NodeStatus::plain() const {
  return !unclean && !pending && !standby && !standby_on_fail && !maintenance && health_text.empty();
}

bool ResourceStatus::active() const {
  if (kind == Kind::kPrimitive) return !nodes.empty();
  return std::ranges::any_of(children, &ResourceStatus::active);
}

std::string ResourceStatus::role_text() const {
  return pending.empty() || pending == "Monitoring" ? role_name(role) : pending;
}

std::vector<const ResourceStatus*> ResourceStatus::primitives() const {
  if (kind == Kind::kPrimitive && children.empty()) return {this};
  std::vector<const ResourceStatus*> all;
  for (const ResourceStatus& child : children) std::ranges::copy(child.primitives(), std::back_inserter(all));
  return all;
}

ClusterStatus cluster_status(const engine::Cluster& cluster, Pending pending) {
  return StatusReader(cluster, pending).read();
}

ClusterStatus cluster_status(const cib::Document& document, LocalTime now, Pending pending) {
  return cluster_status(engine::read_cluster(document, now), pending);
}

}  // namespace systole::pengine
