// DrillCauses: tells which failures and lost nodes in a record were caused by a drill. Pure.
//
// The entries keep the causes that the cluster has seen, which every release can read. Only the failure that
// a drill has announced is its own: another node that is lost meanwhile is not, and neither is a second
// failure of the killed resource.
#pragma once

#include <cstdint>
#include <vector>

#include "controller/availability/cluster_events.h"

namespace systole::controller::availability {

class DrillCauses {
 public:
  explicit DrillCauses(const Record& record);

  // The DRILL_BEGAN event of the drill that has caused this outage, failed operation or loss. Null if none.
  const ClusterEvent* of(const Entry& entry) const;

 private:
  struct Effect {
    ClusterEvent began;
    std::int64_t from, to;
  };
  void add_kill(const Record& record, Effect effect);
  void add_loss(const Record& record, Effect effect, std::int64_t earliest);

  std::vector<Effect> effects_;
};

}  // namespace systole::controller::availability
