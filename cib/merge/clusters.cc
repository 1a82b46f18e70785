#include "cib/merge/clusters.h"

#include <algorithm>
#include <ranges>

#include "base/mutation.h"

namespace systole::cib {
namespace {

// A host that was cloned or removed, and then ran as a cluster of its own, still has the id. It is known by
// its other name, or by a CIB that lacks most nodes of the running cluster. A running cluster without an id
// is kept apart from all that join it, because two clusters can have the same name.
auto cluster_key(const Allegiance& own, const Statements& statements) {
  const ClusterIdentity& identity = own.identity;
  const auto runs_with_nodes = [&](const Statement& statement) {
    const Allegiance& other = statement.allegiance.value();
    return other.identity.counts && other.identity.id == identity.id && other.running && other.lists_nodes;
  };
  const bool is_apart = identity.id.empty()
                            ? !own.running
                            : !own.running && !own.lists_nodes &&
                                  std::ranges::any_of(statements | std::views::values, runs_with_nodes);
  using Key = std::tuple<bool, std::string, std::string, bool>;
  return identity.counts ? Key(true, identity.id, identity.label.name, is_apart) : Key();
}

std::vector<StatedCluster> stated_clusters(const Statements& statements) {
  std::map<decltype(cluster_key({}, {})), StatedCluster> by_key;
  for (const auto& [node, statement] : statements) {
    const Allegiance& allegiance = statement.allegiance.value();
    StatedCluster& cluster = by_key[cluster_key(allegiance, statements)];
    cluster.members.insert(node);
    cluster.counts = allegiance.identity.counts;
    cluster.id = cluster.counts ? allegiance.identity.id : "";
    cluster.running |= allegiance.running;
    cluster.label_matches |= allegiance.label_matches;
    cluster.lists_nodes |= allegiance.lists_nodes;
    cluster.lists_members |= allegiance.lists_members;
  }
  std::vector<StatedCluster> clusters;
  for (auto& [key, cluster] : by_key) {
    cluster.best = best_cib(statements, cluster.members);
    clusters.push_back(std::move(cluster));
  }
  return clusters;
}

// Whether most of the configured nodes have come with this cluster's configuration. That counts those which
// met a blank node first and have set it aside, so that the order in which the nodes start does not decide.
bool is_on_most_nodes(const StatedCluster& cluster, const Statements& statements) {
  const Allegiance& holder = statements.at(*cluster.members.begin()).allegiance.value();
  const auto had_it = std::ranges::count_if(
      statements, [&](const auto& each) { return each.second.allegiance.value().former == holder.identity; });
  return 2 * (cluster.members.size() + static_cast<std::size_t>(had_it)) > holder.configured_nodes;
}

// Blank nodes take any configuration, except one that was stored under another name or cluster_uuid and is
// not running. They take even that if it has most of the configured nodes, and the cluster was evidently
// renamed: most nodes have come with it, or the blank ones are new to it and have not begun to run without
// it.
bool is_taken_by(const StatedCluster& blank, const StatedCluster& other, const Statements& statements) {
  if (mutation("blank-cib-wins")) return other.best.outranks(blank.best);
  const bool was_renamed =
      other.lists_nodes && (is_on_most_nodes(other, statements) || (!other.lists_members && !blank.running));
  return other.label_matches || other.running || was_renamed;
}

// Nodes without an id may be outdated nodes of the cluster that has one, which were off during its upgrade.
// So their number alone does not let them win.
bool may_be_outdated(const StatedCluster& cluster, const StatedCluster& other) {
  return cluster.id.empty() && !other.id.empty() && other.best.outranks(cluster.best) &&
         std::tie(other.running, other.label_matches) >= std::tie(cluster.running, cluster.label_matches);
}

}  // namespace

std::vector<StatedCluster> choose_cluster(const Statements& statements) {
  std::vector<StatedCluster> clusters = stated_clusters(statements);
  const auto blank = std::ranges::find(clusters, false, &StatedCluster::counts);
  const auto is_taken = [&](const StatedCluster& cluster) {
    return cluster.counts && (blank == clusters.end() || is_taken_by(*blank, cluster, statements));
  };
  auto chosen = blank;
  for (auto cluster = clusters.begin(); cluster != clusters.end(); ++cluster) {
    const auto precedes = [&](const StatedCluster& other) {
      return is_taken(other) && may_be_outdated(*cluster, other);
    };
    if (!is_taken(*cluster) || std::ranges::any_of(clusters, precedes)) continue;
    const auto rank = [](const StatedCluster& c) {
      return std::tuple(c.claim(), c.lists_nodes, c.best.rank());
    };
    if (chosen == blank || rank(*cluster) > rank(*chosen)) chosen = cluster;
  }
  chosen->is_assumed_renamed = blank != clusters.end() && chosen != blank && !chosen->label_matches &&
                               !chosen->running && !is_on_most_nodes(*chosen, statements);
  std::iter_swap(clusters.begin(), chosen);
  return clusters;
}

}  // namespace systole::cib
