// Electorate: whose votes decide. As configured, all nodes' do. Where options let the quorum follow the nodes
// that are there (last_man_standing, auto_tie_breaker, allow_downscale), quorate views elect others, and only
// nodes that know of a later electorate can have a quorum by it. So it is told to every node that is met, and
// kept on disk.
//
// An electorate is proposed before it is seated. Who knows of proposals needs a quorum of each of them and of
// the seated electorate (joint consensus: Ongaro, Ousterhout, "In Search of an Understandable Consensus
// Algorithm", §6). It is seated once members that are a quorum of each of them, and of the new one, have said
// in the view that they have it on disk. Then no quorum can be had without it: any that goes by what was
// before includes one of those, and what they bring into a later view they give after they said so. A disk
// that refuses does not hold up the others.
#pragma once

#include <algorithm>
#include <tuple>
#include <vector>

#include "base/ids.h"

namespace systole::membership {

struct Electorate {
  RingId view;                   // That elected it; sequence 0: it is the configured one.
  std::uint32_t round = 0;       // Of that view's elections, from 1.
  NodeId tie_breaker{};          // With it half of the votes are enough; 0: they never are.
  std::vector<NodeId> electors;  // Ascending; empty: all configured nodes.
  bool operator==(const Electorate&) const = default;
  bool same_votes(const Electorate& other) const {
    return tie_breaker == other.tie_breaker && electors == other.electors;
  }
  bool later_than(const Electorate& other) const {
    return std::tie(view, round) > std::tie(other.view, other.round);
  }
};

struct Electorates {
  Electorate seated;
  std::vector<Electorate> proposed;  // Later than that; ascending.
  bool operator==(const Electorates&) const = default;

  const Electorate& last() const { return proposed.empty() ? seated : proposed.back(); }

  // What another node knows.
  void add(const Electorates& other) {
    if (other.seated.later_than(seated)) seated = other.seated;
    for (const Electorate& one : other.proposed) {
      if (std::find(proposed.begin(), proposed.end(), one) == proposed.end()) proposed.push_back(one);
    }
    std::erase_if(proposed, [this](const Electorate& one) { return !one.later_than(seated); });
    std::sort(proposed.begin(), proposed.end(),
              [](const Electorate& a, const Electorate& b) { return b.later_than(a); });
  }
};

}  // namespace systole::membership
