// S24: faults that the cluster is configured to ride out cost no node and interrupt no service.
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

class Harm : public Checker {
 public:
  using Checker::Checker;

  void happened(const ClusterWorld::Event& event) override {
    using EventKind = ClusterWorld::Event::Kind;
    const std::optional<Duration>& from = bench_.workload.harmless_from;
    if (!from || bench_.world().now() < Time(*from)) return;
    if (event.kind == EventKind::kFenceRuns && event.action != "status")
      bench_.violated("S24 needless harm", fmt::format("{} fences {}", event.by, event.node));
    if (event.kind == EventKind::kAgentRuns && (event.action == "stop" || event.action == "demote"))
      bench_.violated("S24 needless harm",
                      fmt::format("{} of {} runs on {}", event.action, event.resource, event.node));
  }
};

}  // namespace

std::unique_ptr<Checker> check_harm(Bench& bench) { return std::make_unique<Harm>(bench); }

}  // namespace systole::sim
