// An upgrade that skips a release: daemons that share no protocol level run side by side.
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

constexpr membership::Levels kSkipped{3, 4};

class TooOldMember : public ServiceCluster {
 protected:
  void start_upgraded(const std::string& name) {
    machine(name).levels = membership::kLevels;
    start(name);
    machine(name).awaited = true;  // Nobody starts it again if it stops.
  }
};

TEST_F(TooOldMember, AnUpgradedDaemonStopsAndLeavesTheClusterAlone) {
  // With these properties a daemon that stayed would start the service a second time.
  run({.home = "n1",
       .properties = {{"stonith-enabled", "false"}, {"no-quorum-policy", "ignore"}},
       .older = 0b111,
       .before = kSkipped});
  stop("n3");
  start_upgraded("n3");
  pass(Seconds(60));
  EXPECT_FALSE(machine("n3").alive());
  EXPECT_EQ(actions_, Names{});
}

TEST_F(TooOldMember, OfTwoNodesThatDoNotWaitForEachOtherTheUpgradedOneFencesNobody) {
  run({.nodes = 2, .home = "n1", .quorum = {.wait_for_all = false}, .older = 0b11, .before = kSkipped});
  stop("n2");
  start_upgraded("n2");
  pass(Seconds(60));
  EXPECT_FALSE(machine("n2").alive());
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(actions_, Names{});
}

TEST_F(TooOldMember, OneForgottenNodeDoesNotKeepAnUpgradedClusterFromStarting) {
  run({.home = "n1", .older = 0b111, .before = kSkipped});
  for (const char* name : {"n3", "n2", "n1"}) stop(name);
  start("n3");
  for (const char* name : {"n1", "n2"}) {
    pass(Seconds(5));
    start_upgraded(name);
  }
  pass(Seconds(60));
  EXPECT_EQ(real().where("web"), Names{"n1"});
}

TEST_F(TooOldMember, ADaemonThatGivesWayDoesNotTakeOverTheServiceOfOneThatHasEndedFirst) {
  std::string resources, constraints;
  for (const char* id : {"a", "b", "c"}) {
    resources += fmt::format(R"(<primitive id="{}" class="ocf" provider="pacemaker" type="Dummy"/>)", id);
    constraints += fmt::format(R"(<rsc_location id="{0}-home" rsc="{0}" node="n1" score="10"/>)", id);
  }
  run({.home = "n2",
       .properties = {{"stonith-enabled", "false"}, {"no-quorum-policy", "ignore"}},
       .resources = resources,
       .constraints = constraints,
       .older = 0b111,
       .before = kSkipped});
  for (const char* name : {"n3", "n2", "n1"}) stop(name);
  for (const char* name : {"n1", "n2"}) start_upgraded(name);
  pass(Seconds(60));
  ASSERT_EQ(real().where("web"), Names{"n2"});
  real().agents.least = real().agents.most = Seconds(4);
  start("n3");
  pass(Seconds(120));
  EXPECT_EQ(real().where("web"), Names{"n3"});
}

TEST_F(TooOldMember, AnUpgradedClusterKeepsItOutAndGoesOn) {
  run({.home = "n1", .older = 0b111, .before = kSkipped});
  for (const char* name : {"n3", "n2", "n1"}) stop(name);
  for (const char* name : {"n1", "n2"}) start_upgraded(name);
  pass(Seconds(60));
  actions_.clear();
  start("n3");
  pass(Seconds(60));
  stop("n2");
  start_upgraded("n2");
  pass(Seconds(60));
  for (const char* name : {"n1", "n2"}) {
    ASSERT_TRUE(machine(name).alive()) << name;
    EXPECT_EQ(node(name).view().members.size(), 2U);
  }
  ASSERT_TRUE(machine("n3").alive());
  EXPECT_EQ(node("n3").view().members.size(), 1U);
  EXPECT_EQ(std::ranges::count(actions_, "start web n3"), 0);
}

}  // namespace
}  // namespace systole::sim
