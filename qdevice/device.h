// The port of a quorum device: whatever is outside of the ring and votes in it.
#pragma once

#include <functional>

#include "membership/membership.h"

namespace systole::qdevice {

class QuorumDevice {
 public:
  // What the device says of a view; as Membership::set_device_vote() takes it.
  using Say = std::function<void(const RingId& view, const membership::QuorumDeviceVote& vote)>;

  virtual ~QuorumDevice() = default;  // Says nothing after it.
  virtual void start(Say say) = 0;
  // Before start(): whether this node reaches the device and is accepted by it. The ring runs with `running`.
  virtual void try_out(const membership::ClusterConfig& /*running*/, std::function<void(Result<void>)> done) {
    done(fail(Errc::kUnsupported, "this quorum device cannot be added while the cluster runs"));
  }
  // A new view: what was said of others is void. The device says something of this one as soon as it can; no
  // later than it knows that it cannot.
  virtual void view(const membership::View& view, const membership::Quorum& without) = 0;
  // The nodes have changed, or the ring's timers, while it runs. Its own options have not.
  virtual void configure(const membership::ClusterConfig& /*config*/) {}
  // The ring's judgement of the view now.
  virtual void counted(const membership::Quorum& /*quorum*/) {}
  // Why this node gets no vote of it, for a person; empty: it would get one. Others of its view may have it.
  virtual std::string problem() const { return {}; }
};

}  // namespace systole::qdevice
