// Tracks which members of the view have missed several heartbeats. Pure: time is passed in.
#pragma once

#include <algorithm>

#include "membership/membership.h"
#include "membership/totem/peers.h"

namespace systole::membership {

class SilenceWatch {
 public:
  // Two lost heartbeats, and half an interval for a late third one.
  static Duration limit_for(Duration heartbeat) { return heartbeat * 5 / 2; }

  // Returns whether silence() has changed; true at the first call.
  bool update(const Peers& peers, const View& view, Duration limit, Time now) {
    // Heartbeats wake the ring often enough to move the deadline on, so an idle ring gets no extra timer.
    const bool due = deadline_ - now <= limit / 2 || !silence_.members.empty() || view.id != view_;
    if (!due && silence_.number != 0) return false;
    view_ = view.id;
    deadline_ = Time::max();
    std::vector<NodeLife> silent;
    for (const NodeLife& member : view.members) {
      const Peer* peer = peers.find(member.node);
      if (peer == nullptr) continue;  // This node.
      if (peer->heard_at && now - *peer->heard_at < limit) {
        deadline_ = std::min(deadline_, *peer->heard_at + limit);
      } else {
        silent.push_back(member);
      }
    }
    if (silence_.number != 0 && silent == silence_.members) return false;
    silence_ = {silence_.number + 1, std::move(silent)};
    return true;
  }

  const Silence& silence() const { return silence_; }
  Time deadline() const { return deadline_; }  // Call update() by then.

 private:
  Silence silence_;
  RingId view_;
  Time deadline_ = Time::max();
};

}  // namespace systole::membership
