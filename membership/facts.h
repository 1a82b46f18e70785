// Facts about quorum that members bring into a coming view, and what the view makes of them: the same at each
// member, because each sees the same facts of all.
#pragma once

#include <algorithm>
#include <compare>
#include <map>
#include <tuple>
#include <vector>

#include "base/ids.h"
#include "membership/quorum/electorate.h"
#include "membership/quorum/voters.h"

namespace systole::membership {

// A reload that changed the votes: the view that made it, and which of that view's it was, from 1.
struct VotesChange {
  RingId view;
  std::uint32_t number = 0;
  auto operator<=>(const VotesChange&) const = default;
};

struct QuorumFacts {
  bool seen_all = false;             // wait_for_all is satisfied.
  bool quorate = false;              // Its last view was.
  std::uint32_t expected_votes = 0;  // Of all configured nodes, as it counts them.
  RingId last_quorate;               // Its last view that was quorate; sequence 0: none in this life.
  std::uint64_t overtaken = 0;       // As Quorum::overtaken.
  Electorates electorates;
  VotesChange votes_changed;       // The last one that it knows of; expected_votes are counted since.
  std::uint32_t listed_votes = 0;  // Those of the nodelist then; 0: not told.
  VoterFacts voters{};
  bool operator==(const QuorumFacts&) const = default;
};

struct ViewFacts {
  QuorumFacts all;                // As below: who knows best counts.
  std::vector<NodeId> left_well;  // Said goodbye since the members' last views, ascending.
  bool votes_hold = false;        // all.expected_votes do, whatever a member has expected.
  ViewVoters voters{};

  // seen_all: one that has seen all is enough (its word is as good as having been there).
  void add(const QuorumFacts& one) {
    all.seen_all |= one.seen_all;
    add_votes(one);
    all.quorate |= one.quorate;
    all.overtaken = std::max(all.overtaken, one.overtaken);
    all.last_quorate = std::max(all.last_quorate, one.last_quorate);
    all.electorates.add(one.electorates);
    voters.add(one.voters, one.quorate);
  }

 private:
  // Who knows of the latest change of the votes, then who is quorate, then who expects more.
  using Count = std::tuple<VotesChange, bool, std::uint32_t>;
  struct Listed {
    Count best;
    std::uint32_t fresh = 0;  // By those that know of no change: they have read the file since.
    // What an administrator has set for nodes that were here does not bind those that start later.
    std::uint32_t expected() const {
      return std::get<1>(best) ? std::get<2>(best) : std::max(std::get<2>(best), fresh);
    }
  };

  // That is so among those that count by the same nodelist. Of several nodelists the longest counts, and most
  // votes are expected: a node may have been started with one that the others have not read yet, and the
  // nodes that it adds may run, and follow it when the ring breaks up.
  void add_votes(const QuorumFacts& one) {
    Listed& same = counts_[one.listed_votes];
    same.best = std::max(same.best, Count(one.votes_changed, one.quorate, one.expected_votes));
    if (one.votes_changed == VotesChange{}) same.fresh = std::max(same.fresh, one.expected_votes);
    all.votes_changed = std::max(all.votes_changed, one.votes_changed);
    all.listed_votes = counts_.rbegin()->first;
    all.expected_votes = 0;
    for (const auto& [listed, count] : counts_)
      all.expected_votes = std::max(all.expected_votes, count.expected());
    votes_hold = counts_.size() > 1 || std::get<1>(same.best);
  }

  std::map<std::uint32_t, Listed> counts_;  // By the votes of the nodelist.
};

}  // namespace systole::membership
