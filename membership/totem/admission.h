// Decides which nodes this node lets into its ring, and when it tries to merge with another ring. Nodes that
// flap or answer too slowly are kept out while the ring has quorum without them. Pure: time is passed in.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "base/log.h"
#include "membership/totem/flaps.h"
#include "membership/totem/peers.h"

namespace systole::membership {

class Admission {
 public:
  struct Merge {
    std::vector<NodeLife> with;     // The other ring.
    std::vector<NodeLife> without;  // Members of this ring that cannot come along.
  };

  Admission(NodeLife self, const Peers& peers, Logger log)
      : self_(self), peers_(peers), log_(std::move(log)), members_{self}, representative_(self.node) {}

  static Duration longest_round_trip(Duration token) { return token / 8; }

  // `members` is ascending. Those in `left_cleanly` do not count as flapping.
  void installed(NodeId representative, const std::vector<NodeLife>& members,
                 const std::set<NodeId>& left_cleanly, Time now);
  void set_quorate(bool quorate, Time now);
  void gathering(Time now);

  // A member is never excluded.
  bool excludes(NodeLife life, Time now) const;
  void note_round_trip(Peer& peer, Duration round_trip, Duration token) const;
  // Logs why a peer that is heard cannot join, once that has lasted a while.
  void report_partial_partition(Peer& peer, Time now) const;
  // The caller must start to gather if a merge is returned.
  std::optional<Merge> find_merge(Time now, Duration token);

  const Flaps& flaps() const { return flaps_; }

 private:
  bool is_member(NodeLife life) const { return std::ranges::binary_search(members_, life); }
  bool could_join(NodeId node, const std::vector<NodeLife>& group, Time now) const;
  std::optional<Merge> whole_merge(const Peer& peer, Time now) const;
  std::optional<Merge> partial_merge(const Peer& peer, Time now) const;
  std::optional<std::pair<NodeId, NodeId>> unconnected_pair(const Peer& peer, Time now) const;
  void back_off_if_futile(Time now);

  NodeLife self_;
  const Peers& peers_;
  Logger log_;
  std::vector<NodeLife> members_;
  NodeId representative_;
  bool quorate_ = false;
  Flaps flaps_;
  std::vector<NodeId> departed_;  // At the last view change, and not yet counted as flaps.
  Time gathered_at_;
  std::size_t size_before_merge_ = 0;  // 0: the last gathering was no merge.
  unsigned futile_merges_ = 0;         // In a row.
  Time merge_after_;
  std::optional<Time> partial_merge_since_;
};

}  // namespace systole::membership
