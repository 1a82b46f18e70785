// ProviderWatch: notices that a node without quorum has also lost its Corosync.
//
// A partition without quorum has a DC, which applies no-quorum-policy. But a DC acts by ordered messages, and
// without Corosync there are none, so the node has to apply the policy itself. Systole's own ring needs no
// such watch: it orders the messages of a lone node, and the daemon ends if the ring hangs.
#pragma once

#include <functional>

#include "base/timer.h"
#include "membership/config/config.h"
#include "membership/membership.h"

namespace systole::controller {

class ProviderWatch {
 public:
  static constexpr Duration kLookEvery = Milliseconds(500);
  // A daemon that was excluded from Corosync's group joins it again well within this time.
  static constexpr Duration kPatience = Seconds(2);

  struct Sight {
    bool outside_group = false;  // Corosync has ended, or this daemon cannot join its group.
    bool silent = false;         // Membership::Handler::stalled
    bool fencing = true;         // stonith-enabled
    Duration vote_wait{};        // RingStatus::vote_wait
  };
  struct Effects {
    std::function<Sight()> look;
    std::function<void()> lost, back;  // They alternate.
  };
  ProviderWatch(Timers& timers, Effects effects) : effects_(std::move(effects)), timer_(timers) {}

  // For each view, and each change of quorum.
  void on_membership(membership::Provider provider, const membership::Quorum& quorum);
  bool is_lost() const { return lost_; }

 private:
  void look(Duration passed);
  void note_presence();

  Effects effects_;
  Timer timer_;         // Pending while there is no quorum.
  Duration missing_{};  // Counted in looks, so that a pause of the machine adds nothing.
  bool lost_ = false;
};

}  // namespace systole::controller
