// Sheet: one resource's score on every node, as a sum of terms.
#pragma once

#include <vector>

#include "pengine/placement/placement.h"

namespace systole::pengine::engine::placing {

using Row = Table<NodeId, int>;

class Sheet {
 public:
  Sheet() = default;
  // Scores begin at 0 on the enabled nodes, and are -INFINITY on the others. Only an itemised sheet keeps its
  // terms.
  Sheet(std::size_t nodes, NodeSet enabled, bool itemised)
      : scores_(nodes, -kInfinity), enabled_(std::move(enabled)), itemised_(itemised) {
    for (const NodeId node : scores_.ids())
      if (enabled_.contains(node)) scores_[node] = 0;
  }

  int operator[](NodeId node) const { return scores_[node]; }
  const Row& scores() const { return scores_; }
  const NodeSet& enabled() const { return enabled_; }
  const std::vector<Term>& terms() const { return terms_; }
  Obstacle obstacle() const { return obstacle_; }
  ResourceId blocker() const { return blocker_; }

  void add(const Term& term, NodeId node, int score) {
    if (score == 0) return;
    scores_[node] = add_scores(scores_[node], score);
    if (!itemised_ || !enabled_.contains(node)) return;
    terms_.push_back(term);
    terms_.back().node = node;
    terms_.back().score = score;
  }
  void add(const Term& term, const Row& amounts) {
    for (const NodeId node : scores_.ids()) add(term, node, amounts[node]);
  }
  void ban(const Term& term, NodeId node) { add(term, node, -kInfinity); }
  // Bans all nodes. The first such obstacle is the one that is reported.
  void rule_out(const Term& term, Obstacle obstacle, ResourceId blocker = {}) {
    for (const NodeId node : scores_.ids()) ban(term, node);
    if (obstacle_ != Obstacle::kNone) return;
    obstacle_ = obstacle;
    blocker_ = blocker;
  }
  // Records a colocation that changes no score.
  void mention(const Term& term) {
    if (itemised_) terms_.push_back(term);
  }

 private:
  Row scores_;
  NodeSet enabled_;
  std::vector<Term> terms_;
  ResourceId blocker_;
  Obstacle obstacle_ = Obstacle::kNone;
  bool itemised_ = false;
};

using Sheets = Table<ResourceId, Sheet>;

}  // namespace systole::pengine::engine::placing
