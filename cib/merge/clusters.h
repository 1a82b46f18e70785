// The choice among the clusters to which the members' CIBs belong: rule 1 of merge.h. Pure.
#pragma once

#include <vector>

#include "cib/merge/ranking.h"

namespace systole::cib {

// The members whose CIBs belong to one cluster. All blank CIBs count as one cluster, whatever their ids are.
struct StatedCluster {
  std::set<NodeId> members;
  RankedCib best;
  bool counts = false;
  std::string id;  // Empty if it is blank, or has none.
  // As in Allegiance, if any member says so.
  bool running = false, label_matches = false, lists_nodes = false, lists_members = false;
  bool is_assumed_renamed = false;  // Blank nodes take it, although it may be a trial on the same hosts.

  // If two clusters are equal in this, their choice is a tie.
  auto claim() const {
    return std::tuple(running, label_matches, best.mark.view != RingId{}, members.size());
  }
};

// Every statement must have an allegiance. The chosen cluster is the first.
std::vector<StatedCluster> choose_cluster(const Statements& statements);

}  // namespace systole::cib
