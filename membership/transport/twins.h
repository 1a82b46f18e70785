// Twins: tells a node's restart from a second host that uses the node's id and address, such as a clone of
// its virtual machine. Both appear as another incarnation. After a restart the old incarnation is silent,
// and beside a twin it goes on sending. Pure bookkeeping; time is passed in.
//
// The incarnation whose frames are accepted is the node's incumbent, and any other is a contender. An
// incumbent is defended only if it has been in a view with this node. Otherwise it may be the twin itself.
#pragma once

#include <map>
#include <optional>

#include "base/log.h"
#include "membership/config/config.h"
#include "membership/crypto/seal.h"
#include "membership/membership.h"
#include "membership/transport/link_wire.h"

namespace systole::membership {

class Twins {
 public:
  static constexpr Duration kTellAgain = Milliseconds(50);
  static constexpr Duration kReported = Seconds(600);  // A twin falls silent, but its host keeps the address.
  static constexpr std::size_t kMaxContenders = 8;     // Of one node.

  explicit Twins(Logger log) : log_(std::move(log)) {}

  void set_nodes(const std::vector<ConfiguredNode>& nodes);
  void set_members(const std::vector<NodeLife>& members);
  // A daemon that runs is never silent for this long.
  void set_silence(Duration limit) { silence_ = limit; }

  // A frame that the opener has accepted.
  void accepted(const Opener::Opened& frame, Time now);
  // Whether `later` may replace the incumbent. `has_ended`: the incumbent is known to be over.
  bool admits(NodeLife later, bool has_ended, Time now) const;
  // An authentic frame of a contender. Returns what its sender has to be told now.
  std::optional<Verdict> refused(const Opener::Opened& frame, Time now);
  // Another node has found a twin of this one.
  void note_own_twin(NodeId self, Time now) { report(nodes_[self], now); }

  void add_to(RingStatus& status, Time now) const;

 private:
  // Only the ring's frames that are newer than all before them show that a daemon runs. Copies, and frames
  // that a slow link brings late, do not.
  struct Signs {
    Opener::Position newest;
    Time last;
    bool take(const Opener::Opened& frame, Time now);
  };
  struct Contender {
    Signs signs;
    Time beside_since;               // Since then, both it and the incumbent have sent without a pause.
    Duration alone_for{};            // How long it has sent since the incumbent last did.
    bool has_overlapped = false;     // The incumbent has sent since this one first did.
    std::optional<Time> twin_since;  // A twin is never admitted, even after the incumbent has ended.
    std::optional<Time> told_at;
  };
  struct Node {
    std::string name;
    Incarnation incumbent{};
    Signs signs;
    // After a gap in the incumbent's frames, the following ones may be late by its length.
    Duration gap{};
    Time gap_counts_until;
    bool is_member = false, was_member = false;  // The incumbent.
    std::map<Incarnation, Contender> contenders;
    std::optional<Time> twin_heard_at;
    std::uint64_t twin_frames = 0;
  };

  Duration proof() const { return std::max<Duration>(Seconds(2), 4 * silence_); }
  void note_gap(Node& node, Duration gap, Time now) const;
  static Contender& contender(Node& node, Incarnation incarnation, Time now);
  void observe(Node& node, Contender& contender, const Opener::Opened& frame, Time now) const;
  std::optional<Verdict::Kind> judge(const Node& node, const Contender& contender, Incarnation incarnation,
                                     Time now) const;
  void report(Node& node, Time now);

  Logger log_;
  Duration silence_ = Milliseconds(500);
  std::map<NodeId, Node> nodes_;
};

}  // namespace systole::membership
