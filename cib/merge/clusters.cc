#include "cib/merge/clusters.h"

#include <algorithm>
#include <ranges>

#include "base/mutation.h"

namespace systole::cib {
namespace {

// CIBs without an id are told apart by their names. A running cluster without one is also kept apart from
// those that join it, because two clusters can have the same name.
auto cluster_key(const Allegiance& allegiance) {
  const ClusterIdentity& identity = allegiance.identity;
  const bool by_name = identity.counts && identity.id.empty();
  return std::tuple(identity.counts, identity.counts ? identity.id : "", by_name ? identity.label.name : "",
                    by_name && allegiance.running);
}

std::vector<StatedCluster> stated_clusters(const Statements& statements) {
  std::map<decltype(cluster_key({})), StatedCluster> by_key;
  for (const auto& [node, statement] : statements) {
    const Allegiance& allegiance = statement.allegiance.value();
    StatedCluster& cluster = by_key[cluster_key(allegiance)];
    cluster.members.insert(node);
    cluster.counts = allegiance.identity.counts;
    cluster.has_id |= !allegiance.identity.id.empty();
    cluster.running |= allegiance.running;
    cluster.label_matches |= allegiance.label_matches;
    cluster.lists_nodes |= allegiance.lists_nodes;
  }
  std::vector<StatedCluster> clusters;
  for (auto& [key, cluster] : by_key) {
    cluster.best = best_cib(statements, cluster.members);
    clusters.push_back(std::move(cluster));
  }
  return clusters;
}

// Blank nodes take any configuration, except one that was stored under another name or cluster_uuid. They
// take even that if it is running or has their id. If it has most of their nodes, the cluster was probably
// renamed while it rested, and they take it unless they have already begun to run without it.
bool is_taken_by(const StatedCluster& blank, const StatedCluster& other, const Statements& statements) {
  if (mutation("blank-cib-wins")) return other.best.outranks(blank.best);
  const auto id_of = [&](NodeId member) { return statements.at(member).allegiance.value().identity.id; };
  const bool shares_id =
      other.has_id && std::ranges::count(blank.members, id_of(*other.members.begin()), id_of) > 0;
  return other.label_matches || other.running || shares_id || (other.lists_nodes && !blank.running);
}

// Nodes without an id may be outdated nodes of the cluster that has one, which were off during its upgrade.
// So their number alone does not let them win.
bool may_be_outdated(const StatedCluster& cluster, const StatedCluster& other) {
  return !cluster.has_id && other.counts && other.has_id && other.best.outranks(cluster.best) &&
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
  std::iter_swap(clusters.begin(), chosen);
  return clusters;
}

}  // namespace systole::cib
