// S10 of locations: what agents are asked on a node where their resource must not run, or not even be looked
// for.
#include <algorithm>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Event = ClusterWorld::Event;

class Places : public Checker {
 public:
  using Checker::Checker;

  void happened(const Event& event) override {
    if (event.kind != Event::Kind::kAgentRuns) return;
    const bool starts =
        event.action == "start" || event.action == "migrate_from" || event.action == "promote";
    for (const Workload::Ban& ban : bench_.workload.rules.bans) {
      // Where resource discovery is forbidden, so is every action, including a monitor.
      if (ban.service != event.resource || !ban.holds_on(event.node) || (!starts && !ban.unseen)) continue;
      bench_.violated("S10 location",
                      fmt::format("{} of {} runs on {}, where {}", event.action, event.resource, event.node,
                                  ban.unseen ? "nobody may look for it" : "it must not run"));
    }
  }
};

}  // namespace

std::unique_ptr<Checker> check_places(Bench& bench) { return std::make_unique<Places>(bench); }

}  // namespace systole::sim
