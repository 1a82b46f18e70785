#include "cib/merge/ranking.h"

#include <algorithm>

#include "base/mutation.h"

namespace systole::cib {

RankedCib ranked_cib(const Statements& statements, NodeId member) {
  RankedCib ranked{statements.at(member).stamp, {}, 0};
  for (const auto& [node, statement] : statements) {
    if (statement.stamp != ranked.stamp) continue;
    ranked.mark = std::max(ranked.mark, statement.mark);
    ++ranked.holders;
  }
  return ranked;
}

RankedCib best_cib(const Statements& statements, const std::set<NodeId>& among) {
  RankedCib best = ranked_cib(statements, *among.begin());
  for (const NodeId member : among) {
    if (statements.at(member).stamp == best.stamp) continue;
    RankedCib other = ranked_cib(statements, member);
    if (other.outranks(best) != mutation("older-document-wins")) best = std::move(other);
  }
  return best;
}

}  // namespace systole::cib
