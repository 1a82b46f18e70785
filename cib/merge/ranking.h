// The ranking of the CIBs of one cluster: rule 2 of merge.h. Pure.
#pragma once

#include <set>
#include <tuple>

#include "cib/merge/statement.h"

namespace systole::cib {

// One CIB, with what all members that have it say.
struct RankedCib {
  Stamp stamp;
  MajorityMark mark;
  std::size_t holders = 0;

  auto rank() const {
    return std::tie(stamp.version.admin_epoch, mark, stamp.version, holders, stamp.digest);
  }
  bool outranks(const RankedCib& other) const { return rank() > other.rank(); }
};

RankedCib ranked_cib(const Statements& statements, NodeId member);
RankedCib best_cib(const Statements& statements, const std::set<NodeId>& among);  // `among` is not empty.

}  // namespace systole::cib
