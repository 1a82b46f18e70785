// LastAlive: when each member that leaves the view was last heard. Pure: time is passed in.
#pragma once

#include <algorithm>
#include <map>

#include "controller/fencing/detection.h"
#include "membership/config/config.h"
#include "membership/membership.h"
#include "membership/totem/silence_watch.h"

namespace systole::controller::availability {

class LastAlive {
 public:
  // The ring reports a member as silent a fixed time after its last heartbeat.
  void on_silence(const membership::Silence& silence, const membership::TotemOptions& totem, Time now) {
    const Duration limit = membership::SilenceWatch::limit_for(std::min(totem.merge, totem.pace() / 4));
    std::map<NodeId, Time> silent;
    for (const NodeLife& member : silence.members) {
      const auto known = silent_.find(member.node);
      silent[member.node] = known != silent_.end() ? known->second : now - limit;
    }
    silent_ = std::move(silent);
  }

  // The view has ended; the next one may wait for a quorum device.
  void on_view_end(Time now) {
    if (!ended_) ended_ = {now, silent_};
  }
  void on_view_begin() { ended_.reset(); }

  // A member that goes without falling silent has closed its port, which is noticed within milliseconds.
  // Corosync does not report silence: there it may have been dead for the token and consensus timeouts.
  Time of(NodeId node, const membership::ClusterConfig& config, Time now) const {
    const std::map<NodeId, Time>& silent = ended_ ? ended_->second : silent_;
    if (const auto known = silent.find(node); known != silent.end()) return known->second;
    const Time end = ended_ ? ended_->first : now;
    if (config.provider != membership::Provider::kCorosync) return end;
    return end - longest_detection(config);
  }

 private:
  std::map<NodeId, Time> silent_;
  std::optional<std::pair<Time, std::map<NodeId, Time>>> ended_;
};

}  // namespace systole::controller::availability
