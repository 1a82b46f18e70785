// The quorum device's vote. One member receives it and tells the others. A view that needs the vote is held
// back until the vote is known, and until then the node goes by the previous view.
#pragma once

#include <map>
#include <optional>
#include <tuple>

#include "base/timer.h"
#include "membership/node/ring_host.h"

namespace systole::membership {

class DeviceVote {
 public:
  explicit DeviceVote(const RingContext& context)
      : context_(context),
        hold_timer_(*context.ports.timers),
        doubt_timer_(*context.ports.timers),
        lease_timer_(*context.ports.timers),
        refusal_timer_(*context.ports.timers) {}

  bool holds_views() const { return held_; }
  // Two steps, because the device may answer while it is being asked in between.
  void view_installed(bool has_device);
  void device_asked();
  // Releases a held view if the judge now knows enough.
  void quorum_judged();

  Result<void> set(const RingId& view, const QuorumDeviceVote& vote);
  bool take_message(NodeId sender, ByteView message);  // False: it is of another kind.
  void woke_up();  // This node was paused for longer than a token timeout.
  void stop();

 private:
  void doubt(bool doubted);
  Milliseconds longest_hold() const;
  void hold_for(Milliseconds most);
  void release();
  void note_own_vote(const QuorumDeviceVote& vote);
  void end_refusal(bool count_late_votes);

  const RingContext& context_;
  bool held_ = false;
  Time hold_until_{};
  std::uint64_t doubts_ = 0;  // How often this node has asked whether the ring still stands.
  std::optional<std::tuple<RingId, bool, bool, std::uint64_t>>
      told_;              // This node's last report to the others.
  bool counted_ = false;  // The vote has counted here since this node last received a yes.
  // Votes that members reported after this node gave the vote back, while refusal_timer_ runs.
  std::map<NodeId, QuorumDeviceVote> late_votes_;
  Timer hold_timer_, doubt_timer_, lease_timer_, refusal_timer_;
};

}  // namespace systole::membership
