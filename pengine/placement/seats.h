// Seats: how many more instances of a clone, or replicas of a bundle, each node and the cluster can take.
#pragma once

#include <cassert>

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

class Seats {
 public:
  // The collection's own scores are complete.
  Seats(const Board& board, ResourceId collection)
      : board_(board),
        collection_(collection),
        limits_(board.config().arrangement(collection)),
        taken_(board.config().nodes.size()),
        left_(limits_.max) {
    int hosts = 0;
    for (const NodeId node : taken_.ids()) hosts += hosts_any(node) ? 1 : 0;
    even_share_ = std::max(1, limits_.max / std::max(1, hosts));
  }

  int left() const { return left_; }
  int left_on(NodeId node) const { return limits_.node_max - taken_[node]; }
  bool below_even_share(NodeId node) const { return hosts_any(node) && taken_[node] < even_share_; }

  void take(NodeId node) {
    assert(node);
    ++taken_[node];
    --left_;
  }

  // Bans the nodes that have no seat for the next instance, and those whose seats are `promised` to others.
  void restrict(Sheet& sheet, const NodeSet& promised) const {
    const Term limit{.kind = Term::Kind::kInstances, .other = collection_};
    const auto named = [&](std::string_view id, int number) {
      Term term = limit;
      term.id = id;
      term.limit = number;
      return term;
    };
    for (const NodeId node : board_.nodes_by_name()) {
      if (left_on(node) <= 0 || promised.contains(node))
        sheet.ban(named({}, limits_.node_max), node);
      else if (!welcome(node) && sheet[node] > -kInfinity)
        sheet.ban(named("clone", 0), node);
    }
    if (left_ <= 0) sheet.rule_out(named("clone-max", limits_.max), Obstacle::kNoNode);
  }

 private:
  bool welcome(NodeId node) const { return board_.sheet(collection_)[node] >= 0; }
  bool hosts_any(NodeId node) const { return board_.usable(node) && welcome(node); }

  const Board& board_;
  const ResourceId collection_;
  const Arrangement& limits_;
  Table<NodeId, int> taken_;
  int left_;
  int even_share_ = 1;
};

}  // namespace systole::pengine::engine::placing
