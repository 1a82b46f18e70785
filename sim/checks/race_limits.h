// The cases in which two nodes may both end up off, as docs/reference/fencer.md states them. They are judged
// by what the devices did, and not by what a daemon believed.
#pragma once

#include <map>
#include <optional>

#include "sim/checks/checkers.h"

namespace systole::sim {

class RaceLimits {
 public:
  explicit RaceLimits(Bench& bench) : bench_(bench) {}

  void happened(const ClusterWorld::Event& event) {
    using EventKind = ClusterWorld::Event::Kind;
    const Time now = bench_.world().now();
    const bool reading = event.action == "status";
    if (event.kind == EventKind::kFenceEnds && reading && event.code == kReadsOff &&
        bench_.cluster.machine(event.node).alive())
      misread_[{event.by, event.node}] = now;
    if (event.kind != EventKind::kFenceRuns || reading || event.action == "on") return;
    const auto misread = misread_.find({event.by, event.node});
    if (misread != misread_.end() && now - misread->second < kActsOnReading) exceeded_at_ = now;
    for (const auto& [name, faults] : bench_.real().devices) {
      const bool slow = !bench_.workload.takes_turns && faults.acts_after + faults.most / 2 > kPromptDevice;
      if (slow || faults.late + faults.hangs + faults.fails + faults.lies + faults.mute > 0)
        exceeded_at_ = now;
    }
  }
  bool exceeded() const { return exceeded_at_ && bench_.world().now() - *exceeded_at_ < kOrderLasts; }

 private:
  static constexpr int kReadsOff = 2;
  static constexpr Seconds kPromptDevice{4};
  static constexpr Seconds kActsOnReading{1};
  static constexpr Seconds kOrderLasts{200};  // The longest that a faulty device takes to carry one out.

  Bench& bench_;
  std::map<std::pair<std::string, std::string>, Time> misread_;  // By reader and node: off, while it ran.
  std::optional<Time> exceeded_at_;  // When an order was last given outside the limits.
};

}  // namespace systole::sim
