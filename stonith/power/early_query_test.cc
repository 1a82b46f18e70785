// The early power query alone. sim/fencing/early_query_test.cc has whole clusters.
#include "stonith/power/early_query.h"

#include "stonith/testing/test_cluster.h"

namespace systole::stonith {
namespace {

TEST(EarlyQueryChecks, BeginSoonAfterAnAgentsSlowMetadata) {
  FakeTime time;
  Ports ports;
  ports.clock = &time;
  ports.timers = &time;
  std::vector<PowerSwitch> known;
  int questions = 0;
  EarlyQuery query(ports, Logger(), "n1",
                   {.enabled = [] { return true; },
                    .switches = [&](const std::string&) { return known; },
                    .ask = [&](const auto&...) { ++questions; }});
  query.on_silence({.number = 1});
  query.on_view({.members = {{NodeId{1}, Incarnation{1}}, {NodeId{2}, Incarnation{1}}}}, {"n1", "n2"});
  time.run(Milliseconds(1500));
  known.push_back({.device = "bmc"});
  time.run(Seconds(1));
  EXPECT_EQ(questions, 1);
}

}  // namespace
}  // namespace systole::stonith
