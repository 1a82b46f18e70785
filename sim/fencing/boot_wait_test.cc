// Nodes that have not been seen since the cluster started get dc-deadtime to boot.
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

class BootWait : public ServiceCluster {
 protected:
  // The late ones have power, and no daemon yet.
  void cold_start(const Setup& setup, const Names& late) {
    boot(setup);
    for (const std::string& name : late) cluster_->crash_host(machine(name));
  }
};

TEST_F(BootWait, ANodeThatBootsWithinDcDeadtimeKeepsItsPower) {
  cold_start({.properties = {{"dc-deadtime", "60s"}}}, {"n3"});
  pass(Seconds(55));
  EXPECT_EQ(actions_, Names{});
  start("n3");
  pass(Seconds(60));
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(real().where("web"), Names{"n3"});
  for (const char* name : {"n1", "n2", "n3"}) {
    EXPECT_TRUE(node(name).fencer().history().empty()) << "nothing is reported, and no alert raised";
    EXPECT_TRUE(node(name).fencer().open_requests().empty());
  }
}

TEST_F(BootWait, ANodeThatStaysAwayIsFencedAfterDcDeadtime) {
  cold_start({}, {"n3"});
  const Duration took = time_until_fenced();
  EXPECT_GE(took, Seconds(20));
  EXPECT_LT(took, Seconds(21));
  pass(Seconds(2));
  EXPECT_EQ(real().where("web").size(), 1U);
}

TEST_F(BootWait, ANodeThatReadsAsOffIsNotWaitedFor) {
  boot({});
  cluster_->set_power("n3", false, "somebody");
  EXPECT_LT(time_until([this] { return !real().where("web").empty(); }), Seconds(2));
  EXPECT_EQ(fenced_, Names{"n3"});
}

TEST_F(BootWait, EveryMemberKnowsTheReasonAndTheTimeLeft) {
  cold_start({}, {"n3"});
  pass(Seconds(8));
  for (const char* name : {"n1", "n2"}) {
    const auto open = node(name).fencer().open_requests();
    ASSERT_EQ(open.size(), 1U);
    EXPECT_EQ(open[0].wait, stonith::Wait::kBoot);
    EXPECT_NEAR(static_cast<double>(open[0].time_left.count()), 12'000, 500);
  }
}

TEST_F(BootWait, ItIsCountedFromTheFirstQuorum) {
  cold_start({}, {"n2", "n3"});
  pass(Seconds(100));
  start("n2");
  EXPECT_GE(time_until_fenced(), Seconds(20));
}

TEST_F(BootWait, ADcThatJoinsLateDoesNotBeginItAgain) {
  cold_start({.nodes = 5}, {"n1", "n5"});
  pass(Seconds(15));
  start("n1");
  const Duration took = time_until_fenced();
  EXPECT_GE(took, Seconds(5));
  EXPECT_LT(took, Seconds(6));
  EXPECT_EQ(fenced_, Names{"n5"});
}

TEST_F(BootWait, ItGoesOnWhenTheDcIsLost) {
  cold_start({.nodes = 5}, {"n5"});
  pass(Seconds(5));
  cluster_->crash_host(machine("n1"));
  pass(Seconds(14));
  EXPECT_EQ(fenced_, Names{"n1"});
  pass(Seconds(2));
  EXPECT_EQ(fenced_, (Names{"n1", "n5"}));
}

TEST_F(BootWait, NodesThatRunNothingLeaveAtOnceAndTheWaitGoesOn) {
  cold_start({.nodes = 7, .properties = {{"dc-deadtime", "60s"}}}, {"n7"});
  pass(Seconds(10));
  for (const char* name : {"n2", "n1"}) {  // The second is the DC.
    const Time began = world_.now();
    stop(name);
    EXPECT_LT(world_.now() - began, Seconds(3)) << name;
  }
  EXPECT_EQ(actions_, Names{});
  EXPECT_GT(time_until_fenced(), Seconds(40));
  pass(Seconds(5));
  EXPECT_EQ(fenced_, Names{"n7"});
  EXPECT_EQ(real().where("web").size(), 1U);
}

TEST_F(BootWait, AnAdministratorCanShortenIt) {
  cold_start({.properties = {{"dc-deadtime", "10min"}}}, {"n3"});
  pass(Seconds(30));
  set_property("n2", "dc-deadtime", "20s");
  EXPECT_EQ(fenced_, Names{"n3"});
}

TEST_F(BootWait, SwitchingFencingOffMeanwhileSparesTheNode) {
  cold_start({}, {"n3"});
  pass(Seconds(5));
  set_property("n2", "stonith-enabled", "false");
  EXPECT_EQ(real().where("web").size(), 1U);
  EXPECT_TRUE(node("n2").fencer().open_requests().empty());
  pass(Seconds(60));
  EXPECT_EQ(fenced_, Names{});
}

TEST_F(BootWait, ANodeThatIsAddedIsNeitherFencedNorWaitedFor) {
  run({.nodes = 4, .newcomer = true});
  for (const auto& m : cluster_->machines())
    ASSERT_TRUE(m->ring_files->copy_conf({cluster_->config().totem.token, 2, 4}));
  node("n1").reload_ring([](const auto& outcome) { EXPECT_TRUE(outcome); });
  pass(Seconds(1));
  ASSERT_EQ(node("n1").config().nodes.size(), 4U);
  start("n4");
  pass(Seconds(5));
  cluster_->crash_host(machine("n3"));
  EXPECT_LT(time_until([this] { return !real().where("web").empty(); }),
            Seconds(6) + cluster_->consensus_wait());
  pass(Seconds(60));
  EXPECT_EQ(fenced_, Names{"n3"});
}

}  // namespace
}  // namespace systole::sim
