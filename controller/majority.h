// Majority: how much the CIB of this node's partition counts when partitions merge (cib/replica/replica.h).
// Pure.
//
// Each half of two_node has quorum, so being alone there counts for nothing. But with wait_for_all a daemon
// that starts has no quorum until it has met the other. So a node whose peer's incarnation is over speaks
// for the cluster.
#pragma once

#include <algorithm>
#include <vector>

#include "cib/merge/majority_mark.h"
#include "controller/dc/dc.h"
#include "membership/config/config.h"
#include "membership/membership.h"

namespace systole::controller {

class Majority {
 public:
  // `said_goodbye`: RingStatus::said_goodbye.
  void on_view(const membership::View& view, const std::vector<NodeLife>& said_goodbye) {
    const std::vector<NodeLife> before = std::exchange(members_, view.members);
    if (!alone()) {
      met_ = true;
      shared_ = false;
    }
    other_fenced_ = false;
    other_left_ = alone() && shared_ && std::ranges::find_first_of(before, said_goodbye) != before.end();
  }
  void on_synced() {
    shared_ |= !alone();
    knows_cluster_ |= shared_;
  }
  void on_wait_cancelled() { met_ &= knows_cluster_; }
  void on_other_fenced() { other_fenced_ = alone() && shared_; }

  // The quorum by which this node acts. The ring ends wait_for_all when the nodes meet. If they part again
  // before they have one CIB, this node's may be outdated or another cluster's, so it goes on waiting.
  membership::Quorum confirm(membership::Quorum quorum, const membership::ClusterConfig& config) {
    if (!alone() || !quorum.quorate) return quorum;
    knows_cluster_ |= !met_ || !quorum.wait_for_all || config.provider == membership::Provider::kCorosync;
    quorum.quorate = knows_cluster_;
    quorum.waiting_for_all = !knows_cluster_;
    return quorum;
  }

  // No other partition can have quorum, and this one's CIB has every change that was made with quorum.
  bool held(const membership::Quorum& quorum) const {
    return excludes_others(quorum) || (other_fenced_ && other_must_wait(quorum));
  }
  // The other node has shut down, or an administrator has said that it is down. Only a change of the
  // configuration counts then: after an ordinary stop of both, either may be the one that carries on.
  bool held_for_changes(const membership::Quorum& quorum) const {
    return alone() && (other_left_ || !met_) && other_must_wait(quorum);
  }
  // They are few if they have their quorum by the votes of nodes without a daemon, and the absent nodes could
  // have acknowledged a change without any of them.
  cib::Daemons daemons(const membership::Quorum& quorum, const membership::ClusterConfig& config) const {
    if (config.provider != membership::Provider::kCorosync) return cib::Daemons::kUncounted;
    unsigned votes = 0;
    for (const NodeLife& member : members_) {
      const auto* node = config.find(member.node);
      votes += node != nullptr ? node->votes : 1;
    }
    if (2 * votes + quorum.device_votes >= quorum.expected_votes) return cib::Daemons::kEnough;
    const bool borrowed = votes + (quorum.device_casts ? quorum.device_votes : 0) < quorum.votes;
    return borrowed ? cib::Daemons::kFew : cib::Daemons::kUncounted;
  }

 private:
  bool alone() const { return members_.size() == 1; }
  static bool other_must_wait(const membership::Quorum& quorum) {
    return quorum.two_node && quorum.wait_for_all && quorum.quorate;
  }

  std::vector<NodeLife> members_;
  bool met_ = false;                                // This incarnation has been in a view with another node.
  bool shared_ = false;                             // They had one CIB in the last such view.
  bool other_fenced_ = false, other_left_ = false;  // In this view.
  // This incarnation has had one CIB with another node, or has rightly had quorum alone.
  bool knows_cluster_ = false;
};

}  // namespace systole::controller
