// Arbiter: one cluster as an arbitrator sees it, and the promise that it keeps: its vote is never with two
// disjoint partitions. A pure state machine: what nodes say in, votes out.
//
// A vote is bound to a ring, and it is a lease: a node that was told so counts it while the arbitrator has
// answered a beat that it sent less than `lease` ago. Another ring gets the vote once every node that was
// told has said that it counts it no more (it confirmed, or reports another ring), or its lease is over by
// the arbitrator's clock; or when a node of the old ring has moved on into the new one, for then the old ring
// is breaking up, as it does for the votes of nodes.
//
// A confirmation names the ring and no more. So whoever was told no for it is told yes only after that: it
// could else be taken for one of a later no, while the yes in between still counts.
//
// Who comes anew says whether it counts the vote, so an arbitrator that has forgotten learns it.
//
// Where nodelists differ, somebody's corosync.conf is out of date, and by it half of the nodes may be fewer
// than half. So there is a newest list: that of the greatest config_version; of equal versions the one that a
// running ring changed to last, for that takes quorum; or else the one that more nodes have, or the longer.
// Those nodes count that are here or are in both lists: others may be removed. A node with another list is
// not voted for. With which list a node merely starts changes nothing for a cluster that runs by another one,
// or that may run unheard.
//
// Nodes detect a split at different times. While a node that is well heard reports a ring that another has
// left, the arbitrator waits for its word, at most one lease.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "qdevice/votes/ballot.h"

namespace systole::qdevice {

inline constexpr std::size_t kMaxClusterName = 255;  // Characters.
inline constexpr std::size_t kMostGrants = 256;

struct Settings {
  Rules rules;
  Duration lease{};
  Duration breakup = kBreakup;  // How long members may still believe in a ring that has broken up.
  std::uint64_t config_version = 0;
  // When the running ring changed its nodelist to this one: a later change has a greater number, the same at
  // all members. Zero: the node has started with it.
  std::uint64_t changed = 0;
  bool operator==(const Settings&) const = default;
};

class Arbiter {
 public:
  // `quiet_until`: an arbitrator that has just started does not know whom it voted for before; until then it
  // votes only after it has heard of all configured nodes at once.
  Arbiter(Settings settings, Time quiet_until);

  // The newest nodelist that was known before; also of nodes that are never here again.
  void remember(std::uint64_t config_version, const std::vector<NodeId>& nodes, std::uint64_t changed = 0);

  // Errors: kInvalidConfig when others of the cluster that are here have other settings; kDenied for a node
  // that is not configured, for an older life than one known, and for more nodes than a nodelist can have.
  Result<void> join(Time now, NodeLife life, const Settings& settings);
  void report(Time now, Report report);
  // Whether it can still remember who counts a vote for one more ring. No honest cluster has so many at once.
  bool has_room_for(const RingId& ring) const {
    return grants_.size() < kMostGrants || grants_.contains(ring);
  }
  void heard(Time now, NodeId node);  // A beat.
  void released(Time now, NodeId node, const RingId& ring);
  void leave(Time now, NodeId node);  // It is not reached any more. Its lease goes on.

  struct Vote {
    NodeId to{};
    RingId ring;
    bool casts = false;
  };
  std::vector<Vote> take();  // What is to be told, in this order.
  // When time alone changes something; Time::max(): never.
  Time deadline() const;
  void advance(Time now);

  struct NodeStatus {
    NodeLife life;
    std::optional<Report> report;
    enum class Told { kNothing, kYes, kNo } told = Told::kNothing;
    Time heard;
    std::vector<NodeId> configured;  // Its nodelist.
    bool outdated = false;           // That is not the newest.
    bool presumed = false;           // kYes: so it said itself, and was not told so on this connection.
    Time unconfirmed;                // Until then its word on the last no may come.
  };
  std::vector<NodeStatus> nodes() const;
  bool outdated(NodeId node) const {
    const auto found = nodes_.find(node);
    return found != nodes_.end() && found->second.outdated;
  }
  const Settings& settings() const { return settings_; }
  struct Nodelist {
    std::uint64_t config_version = 0;
    std::vector<NodeId> nodes;
    auto operator<=>(const Nodelist&) const = default;
  };
  const Nodelist& in_force() const { return in_force_; }                 // To be remembered.
  std::uint64_t changed() const { return changed_to(in_force_.nodes); }  // As Settings::changed.
  std::optional<RingId> winner() const { return winner_; }
  bool empty() const { return nodes_.empty() && grants_.empty(); }  // Nothing to remember.

 private:
  struct Grant {
    std::vector<NodeId> members;
    std::map<NodeId, Time> told;  // Until when it may count the vote.
    std::set<NodeId> gone;        // Who said that it counts the vote no more.
    Time until;                   // Those who heard it from members only, until their ring has broken up.
  };
  struct Known {
    Incarnation life{};
    std::uint64_t config_version = 0;
    std::vector<NodeId> configured;
    Duration breakup{};
    std::uint64_t changed = 0;
  };
  using Backed = std::pair<const Nodelist, std::vector<NodeId>>;  // A nodelist, and who has it.
  bool prefers(const Backed& a, const Backed& b) const;
  bool comes_from_the_cluster(const Backed& list, const std::set<NodeId>& running) const;
  std::set<NodeId> running() const;
  bool goes_on_alone(const Backed& list) const;
  bool others_go_on_alone(const Backed& list) const;
  std::uint64_t changed_to(const std::vector<NodeId>& nodes) const;
  void compare_nodelists();
  bool has_room();
  bool fresh(Time now, const NodeStatus& node) const;
  bool settling(Time now);
  bool free_for(const RingId& ring) const;
  void forget(Time now);
  void decide(Time now);
  void tell(NodeStatus& node, bool casts);
  void release(Time now, NodeId node, const RingId& ring);
  void outlive(Time now, Grant& grant, bool just_now);
  Time lease_end(const NodeStatus& node) const;

  Settings settings_;
  Time quiet_until_;
  std::vector<NodeId> all_heard_of_;    // The last nodelist of which every node has said what it counts.
  std::map<NodeId, NodeStatus> nodes_;  // Connected.
  std::map<NodeId, Known> known_;       // As they greeted last, also if they are not here.
  std::map<RingId, Grant> grants_;
  std::optional<RingId> winner_;
  std::vector<NodeId> active_;  // Members of the ring voted for last.
  Nodelist in_force_;           // The cluster's, as last known: it stays where nothing tells.
  std::optional<Time> settling_since_;
  std::vector<Vote> out_;
  Time now_;
};

}  // namespace systole::qdevice
