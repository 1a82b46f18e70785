#include "pengine/placement/standing.h"

#include "pengine/placement/links.h"
#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {
namespace {

class Standing {
 public:
  Standing(const Cluster& cluster, bool itemised)
      : cluster_(cluster),
        config_(cluster.config),
        locations_(config_.resources.size()),
        contents_(config_.resources.size()) {
    for (const ResourceId id : config_.resources.ids())
      if (config_[id].container && !is_bundle(config_[config_[id].top]))
        contents_[config_[id].container].push_back(id);

    for (const Location& location : config_.locations)
      if (location.role != Role::kPromoted)
        locations_[constrained(config_, location.resource)].push_back(&location);
    for (const NodeId node : config_.nodes.ids()) {
      if (!config_[node].bundle) ordinary_nodes_.insert(node);
      if (config_[node].health != 0) rated_nodes_.push_back(node);
      if (config_[node].kind != Node::Kind::kCluster) remote_nodes_.push_back(node);
    }
    sheets_.reserve(config_.resources.size());
    for (const ResourceId id : config_.resources.ids())
      sheets_.add(Sheet(config_.nodes.size(), enabled_nodes(id), itemised));
  }

  Sheets take() && {
    for (const ResourceId id : config_.resources.ids()) {
      add_locations(id);
      add_health(id);
      if (!config_[id].is_primitive()) continue;
      add_stickiness(id);
      add_failures(id);
      add_node_kinds(id);
      add_lock(id);
      add_newcomers(id);
    }
    add_tickets();
    return std::move(sheets_);
  }

 private:
  // The collection whose locations count for the resource too. A bundle's are about the hosts of its
  // containers and addresses.
  ResourceId located_with(ResourceId id) const {
    const Resource& resource = config_[id];
    const bool exempt = resource.parent && is_bundle(config_[resource.parent]) &&
                        (resource.connects || has_instances(resource));
    return exempt ? ResourceId() : resource.parent;
  }

  template <class Visit>
  void each_location(ResourceId id, const Visit& visit) const {
    for (ResourceId named = id; named; named = located_with(named))
      for (const Location* location : locations_[named]) visit(*location, named != id);
  }

  NodeSet enabled_nodes(ResourceId id) const {
    const Resource& resource = config_[id];
    NodeSet nodes;
    if (runs_in_bundle(config_, id)) {
      const auto& replicas = config_[resource.top].replicas;
      if (resource.replica >= 0) add_if_any(nodes, replicas[static_cast<std::size_t>(resource.replica)].node);
      if (!resource.is_primitive())
        for (const Replica& replica : replicas) add_if_any(nodes, replica.node);
      return nodes;
    }
    // Nobody can name a connection that the cluster made: it goes where its container is.
    if (config_.policy.symmetric || (resource.connects && resource.container)) return ordinary_nodes_;
    for (const NodeId node : rated_nodes_) nodes.insert(node);
    each_location(id, [&](const Location& location, bool) {
      for (const NodeScore& entry : location.scores)
        if (ordinary_nodes_.contains(entry.node)) nodes.insert(entry.node);
    });
    return nodes;
  }

  static void add_if_any(NodeSet& nodes, NodeId node) {
    if (node) nodes.insert(node);
  }

  // A group's score counts once, for its first member.
  void add_inherited(ResourceId id, const Term& term, NodeId node, int score) {
    if (!follows_in_group(config_, id)) sheets_[id].add(term, node, score);
  }

  void add_locations(ResourceId id) {
    NodeSet exclusive;
    std::string_view exclusive_by;
    each_location(id, [&](const Location& location, bool inherited) {
      const Term term = location_term(location);
      for (const auto& [node, score] : location.scores) {
        inherited ? add_inherited(id, term, node, score) : sheets_[id].add(term, node, score);
        if (location.discovery == Discovery::kExclusive) exclusive.insert(node);
      }
      if (location.discovery == Discovery::kExclusive) exclusive_by = location.id;
    });
    if (exclusive_by.empty()) return;
    for (const NodeId node : config_.nodes.ids())
      if (!exclusive.contains(node))
        sheets_[id].ban({.kind = Term::Kind::kExclusive, .id = exclusive_by}, node);
  }

  void add_health(ResourceId id) {
    const Resource& resource = config_[id];
    if (resource.connects && resource.parent && is_bundle(config_[resource.parent])) return;
    const Term term{.kind = Term::Kind::kHealth, .id = config_.policy.health_strategy};
    for (const NodeId node : rated_nodes_)
      if (config_[node].health > 0 || !config_.settings(resource.top).allow_unhealthy)
        add_inherited(id, term, node, config_[node].health);
  }

  void add_stickiness(ResourceId id) {
    const ResourceState& state = cluster_.observed[id];
    if (runs_in_bundle(config_, id))
      for (const NodeId node : config_.nodes.ids())
        sheets_[id].add({.kind = Term::Kind::kLocation, .id = config_[config_[id].top].id}, node, kInfinity);
    for (const Activity& activity : state.active) {
      if (!state.managed && state.block == Block::kNone)
        sheets_[id].add({.kind = Term::Kind::kUnmanaged}, activity.node, kInfinity);
      else if (state.active.size() == 1)
        sheets_[id].add({.kind = Term::Kind::kStickiness, .other = id}, activity.node,
                        std::max(0, config_.settings(id).stickiness));
    }
  }

  // A container answers for the failures of what is in it.
  std::vector<FailCount> fail_counts(ResourceId id) const {
    std::vector<FailCount> counts = cluster_.observed[id].fail_counts;
    for (const ResourceId content : contents_[id]) {
      for (const FailCount& more : cluster_.observed[content].fail_counts) {
        const auto known = std::ranges::find(counts, more.node, &FailCount::node);
        if (known == counts.end())
          counts.push_back(more);
        else
          known->count = add_scores(known->count, more.count);
      }
    }
    return counts;
  }

  void add_failures(ResourceId id) {
    const ResourceState& state = cluster_.observed[id];
    const int threshold = config_.settings(id).migration_threshold;
    for (const auto& [node, count, checks] : fail_counts(id)) {
      if (threshold <= 0 || count < threshold || state.failure_ignored) continue;
      const Term term{.kind = Term::Kind::kThreshold, .other = id, .count = count, .limit = threshold};
      sheets_[id].ban(term, node);
      if (config_.anonymous(id)) sheets_[config_[id].clone].ban(term, node);
    }
    for (const Ban& ban : state.bans) {
      const Term term{.kind = Term::Kind::kFailure, .other = id, .failure = ban.failure};
      apply_ban(id, term, ban.node);
      if (config_.anonymous(id)) apply_ban(config_[id].clone, term, ban.node);
    }
  }

  void apply_ban(ResourceId id, const Term& term, NodeId node) {
    node ? sheets_[id].ban(term, node) : sheets_[id].rule_out(term, Obstacle::kFailure);
  }

  // Connections, guests and fence devices need the cluster's daemons.
  void add_node_kinds(ResourceId id) {
    const Resource& resource = config_[id];
    const bool makes_guest = resource.hosts && !config_[resource.hosts].bundle;
    if (resource.connects || makes_guest || config_.definition(id).fence_device)
      for (const NodeId node : remote_nodes_)
        sheets_[id].ban({.kind = Term::Kind::kNodeKind, .id = "cluster-node"}, node);

    // A guest cannot hold the connection of a bundle, so the container goes there only if it is told to.
    if (resource.hosts && config_[resource.hosts].bundle)
      for (const NodeId node : remote_nodes_)
        if (config_[node].kind == Node::Kind::kGuest)
          sheets_[id].add({.kind = Term::Kind::kNodeKind, .id = "cluster-node"}, node,
                          -kConnectionWithContainer);

    if (const NodeId inside = node_around(config_, id))
      for (const NodeId node : config_.nodes.ids())
        if (node != inside)
          sheets_[id].ban({.kind = Term::Kind::kColocation,
                           .id = config_[resource.container].id,
                           .other = resource.container},
                          node);
  }

  void add_lock(ResourceId id) {
    const NodeId locked_to = cluster_.observed[id].locked_to;
    if (!locked_to) return;
    for (const NodeId node : config_.nodes.ids())
      if (node != locked_to) sheets_[id].ban({.kind = Term::Kind::kShutdownLock}, node);
  }

  // The partition with quorum may have fenced such a node, and rely on its running nothing. So it is given
  // nothing, and what it has is neither restarted nor moved.
  void add_newcomers(ResourceId id) {
    if (config_.policy.quorate || config_.policy.no_quorum != NoQuorum::kFreeze) return;
    if (config_.settings(id).needs == Requires::kNothing) return;
    const ResourceState& state = cluster_.observed[id];
    if (state.active.empty()) return;
    const auto newcomer = [&](NodeId node) { return !cluster_.observed[node].had_quorum; };
    const bool only_there = std::ranges::all_of(state.active, newcomer, &Activity::node);
    for (const NodeId node : config_.nodes.ids())
      if ((newcomer(node) || only_there) && (!state.on(node) || state.failed))
        sheets_[id].ban({.kind = Term::Kind::kNewcomer}, node);
  }

  void add_tickets() {
    for (std::size_t index = 0; index < config_.tickets.size(); ++index) {
      const TicketDependency& dependency = config_.tickets[index];
      if (only_demotes(dependency)) continue;
      const Term term{.kind = Term::Kind::kTicket, .id = dependency.id, .count = static_cast<int>(index)};
      const ResourceId named = constrained(config_, dependency.resource);

      each_primitive(config_, named, [&](ResourceId id) {
        if (ticket_withheld(cluster_, dependency, id)) sheets_[id].rule_out(term, Obstacle::kTicket);
      });
    }
  }

  const Cluster& cluster_;
  const Configuration& config_;
  Table<ResourceId, std::vector<const Location*>> locations_;  // By the resource that they name.
  Table<ResourceId, std::vector<ResourceId>> contents_;        // By their container.
  NodeSet ordinary_nodes_;                                     // All but those of bundles.
  std::vector<NodeId> rated_nodes_, remote_nodes_;
  Sheets sheets_;
};

}  // namespace

Sheets standing_scores(const Cluster& cluster, bool itemised) { return Standing(cluster, itemised).take(); }

bool ticket_withheld(const Cluster& cluster, const TicketDependency& dependency, ResourceId instance) {
  if (dependency.granted && !dependency.standby) return false;
  // With loss-policy=freeze, an instance keeps the role that it has, but none gets it anew.
  const ResourceState& state = cluster.observed[instance];
  const bool has_role =
      dependency.role == Role::kPromoted ? state.role == Role::kPromoted : !state.active.empty();
  return dependency.granted || dependency.loss_policy != LossPolicy::kFreeze || !has_role;
}

}  // namespace systole::pengine::engine::placing
