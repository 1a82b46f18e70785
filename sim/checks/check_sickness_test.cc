// The checkers of sickness notice a cluster that copes worse than it should.
#include <gtest/gtest.h>

#include "sim/draft.h"
#include "sim/run.h"

namespace systole::sim {
namespace {

// The second of two nodes is sick from 60 s to 180 s. `meanwhile` happens at 90 s.
std::string violation_when_sick(
    const char* fault, const char* remedy, const std::function<void(Cluster&)>& meanwhile = [](Cluster&) {}) {
  Workload w = draw_cluster(1, 2, {}, {.shape = Shape::kPostgres, .alone = true});
  w.cib.insert(w.cib.find("</cluster_property_set>"), nvpair("test", "sick-node-remedy", remedy));
  w.sick = true;
  w.faults = {{.kind = fault, .when = Seconds(60), .node = 2, .lasts = Seconds(120)}};
  w.faults_end = Seconds(185);
  Run run(1, {}, std::move(w));
  run.cluster().world().after(Seconds(90), [&] { meanwhile(run.cluster()); });
  run.go();
  return run.result().checker();
}

TEST(SicknessCheckers, AChangeThatWaitsForASickDiskIsNoticed) {
  for (const char* fault : {"disk-hangs", "disk-read-only", "disk-dies"}) {
    EXPECT_EQ(violation_when_sick(fault, "true"), "") << fault;
    EXPECT_EQ(violation_when_sick(fault, "false"), "L17 changes go on") << fault;
  }
}

TEST(SicknessCheckers, AStuckExecutorThatIsNotNamedIsNoticed) {
  const auto hide = [](Cluster& cluster) {
    Cluster::Machine& m = cluster.machine("n1");
    m.node->executor().watch_helper([] { return false; });
    m.helper->set_stuck(true);
    m.condition_since = cluster.world().now();
  };
  EXPECT_EQ(violation_when_sick("disk-hangs", "true", hide), "L16 sickness known");
}

TEST(SicknessCheckers, AHealthyNodeThatIsKeptOutIsNoticed) {
  const auto restart_far_ahead = [](Cluster& cluster) {
    Cluster::Machine& m = cluster.machine("n1");
    m.ring->set_lead(membership::Lead::kLong);
    cluster.world().after(Seconds(1), [&m] { m.node->shutdown(); });
  };
  EXPECT_EQ(violation_when_sick("disk-hangs", "true", restart_far_ahead), "L18 healthy node admitted");
}

}  // namespace
}  // namespace systole::sim
