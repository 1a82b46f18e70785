// A daemon that has crashed on a host that lives gets the time that its restart takes.
#include "controller/records/attributes.h"
#include "controller/records/properties.h"
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

class RestartWait : public ServiceCluster {
 protected:
  void crash(const std::string& name) { cluster_->crash_daemon(machine(name)); }
  // As systemd does it.
  void crash_and_restart(const std::string& name) {
    crash(name);
    cluster_->boot_after(machine(name), Milliseconds(1200));
  }
  void crash_three_times(const std::string& name) {
    for (int crashes = 0; crashes < 3; ++crashes) {
      pass(Seconds(90));
      crash_and_restart(name);
    }
  }
  void set_attribute(const std::string& on, const std::string& name, const std::string& value) {
    node(on).set_attribute(on, name, value, false, [](const Result<void>& set) { EXPECT_TRUE(set); });
  }
  void expect_nothing_happens() {
    pass(Seconds(60));
    EXPECT_EQ(fenced_, Names{});
    EXPECT_EQ(actions_, Names{});
    for (const auto& m : cluster_->machines()) {
      ASSERT_TRUE(m->alive());
      EXPECT_EQ(m->view.members.size(), cluster_->machines().size());
      EXPECT_TRUE(m->node->fencer().history().empty()) << "nothing is reported, and no alert raised";
    }
  }
};

// The number of nodes, and the one whose daemon crashes.
class RestartWaitOf : public RestartWait,
                      public testing::WithParamInterface<std::pair<unsigned, std::string>> {
 protected:
  void SetUp() override { run({.nodes = GetParam().first, .home = victim()}); }
  static std::string victim() { return GetParam().second; }
  static bool is_first_of_two() { return GetParam().first == 2 && victim() == "n1"; }
  void expect_the_third_crash_to_be_fenced(Duration apart) {
    for (int crashes = 0; crashes < 3; ++crashes) {
      pass(apart);
      EXPECT_EQ(fenced_, Names{});
      crash_and_restart(victim());
    }
    EXPECT_LT(time_until_fenced(), Milliseconds(is_first_of_two() ? 5500 : 500));
    pass(Seconds(60));
    EXPECT_EQ(fenced_, Names{victim()});
    EXPECT_EQ(real().where("web").size(), 1U);
  }
};

TEST_P(RestartWaitOf, TheNewDaemonTakesItsServicesOver) {
  crash_and_restart(victim());
  expect_nothing_happens();
  EXPECT_EQ(real().where("web"), Names{victim()});
}

TEST_P(RestartWaitOf, ADaemonThatDoesNotComeBackIsFenced) {
  crash(victim());
  const Duration took = time_until_fenced();
  // Of two nodes, the second adds the head start, and the first lets the second go ahead.
  const Seconds due(GetParam().first > 2 ? 5 : is_first_of_two() ? 10 : 15);
  EXPECT_GE(took, due);
  EXPECT_LT(took, due + Milliseconds(500));
  EXPECT_EQ(actions_, Names{});
  pass(Seconds(2));
  ASSERT_EQ(real().where("web").size(), 1U);
  EXPECT_NE(real().where("web")[0], victim());
}

TEST_P(RestartWaitOf, ACrashLoopIsFenced) { expect_the_third_crash_to_be_fenced(Seconds(3)); }

TEST_P(RestartWaitOf, ASlowCrashLoopIsFencedToo) { expect_the_third_crash_to_be_fenced(Seconds(120)); }

INSTANTIATE_TEST_SUITE_P(EachNode, RestartWaitOf,
                         testing::Values(std::pair{2U, "n1"}, std::pair{2U, "n2"}, std::pair{3U, "n1"},
                                         std::pair{3U, "n2"}, std::pair{3U, "n3"}));

TEST_F(RestartWait, WithoutFencingACrashLoopIsNotKeptOut) {
  run({.properties = {{"stonith-enabled", "false"}}});
  crash_three_times("n3");
  pass(Seconds(3));
  EXPECT_EQ(machine("n1").view.members.size(), 3U);
}

// It stays away, and so does not act alone while it is fenced.
TEST_F(RestartWait, ACrashLoopIsFencedOnANodeThatHasQuorumAlone) {
  run({.nodes = 2,
       .home = "n2",
       .properties = {{"startup-fencing", "false"}},
       .quorum = {.wait_for_all = false}});
  crash_three_times("n1");
  pass(Seconds(60));
  EXPECT_EQ(fenced_, Names{"n1"});
  EXPECT_EQ(actions_, Names{});
}

TEST_F(RestartWait, ACrashLoopIsFencedOnANodeThatIgnoresQuorum) {
  run({.nodes = 2,
       .home = "n2",
       .properties = {{"startup-fencing", "false"}, {"no-quorum-policy", "ignore"}}});
  crash_three_times("n1");
  pass(Seconds(60));
  EXPECT_EQ(fenced_, Names{"n1"});
  EXPECT_EQ(actions_, Names{});
}

TEST_F(RestartWait, ACrashLoopThatCannotBeFencedIsReportedUntilItIsOver) {
  run({.properties = {{"stonith-enabled", "false"}}});
  const auto loop_ends = [this] {
    pass(Seconds(3));
    return controller::node_state(node("n1").cib().document(), "n3").attribute("crash-loop-until").as_llong();
  };
  EXPECT_EQ(loop_ends(), 0);
  crash_three_times("n3");
  const std::int64_t until = loop_ends();
  EXPECT_NEAR(static_cast<double>(until - epoch_seconds(world_.wall())), 600 - 2 * 90, 5);
  stop("n3");
  start("n3");
  EXPECT_EQ(loop_ends(), 0);
}

TEST_F(RestartWait, ACrashLoopIsFencedAfterALongWaitToo) {
  run({.nodes = 2, .home = "n2", .properties = {{"stonith-head-start", "40s"}}});
  crash_three_times("n1");
  EXPECT_LT(time_until_fenced(), Seconds(41));
  EXPECT_EQ(fenced_, Names{"n1"});
}

TEST_F(RestartWait, ANodeThatWasFencedForACrashLoopMayJoinAtOnce) {
  run({});
  crash_three_times("n3");
  ASSERT_LT(time_until_fenced(), Seconds(1));
  ASSERT_LT(time_until([this] { return machine("n3").alive(); }), Seconds(15));
  EXPECT_LT(time_until([this] { return machine("n1").view.members.size() == 3; }), Seconds(2));
}

TEST_F(RestartWait, CrashesThatAreFarApartAreNoLoop) {
  run({});
  for (int i = 0; i < 4; ++i) {
    crash_and_restart("n3");
    pass(std::chrono::minutes(6));
  }
  expect_nothing_happens();
}

TEST_F(RestartWait, IsNotGrantedWhereNoProbeWouldFindWhatStillRuns) {
  run({.constraints = R"(<rsc_location id="q" rsc="web" node="n3" score="1" resource-discovery="never"/>)"});
  crash("n3");
  EXPECT_LT(time_until_fenced(), Seconds(1));
}

// It would miss its turn.
TEST_F(RestartWait, WithTurnsTheFirstOfTwoNodesGrantsNone) {
  run({.nodes = 2, .home = "n2", .properties = {{"stonith-head-start", "turns"}}});
  crash_and_restart("n2");
  EXPECT_LT(time_until_fenced(), Milliseconds(500));
}

TEST_F(RestartWait, IsNotGrantedWithoutStartupProbes) {
  run({.properties = {{"enable-startup-probes", "false"}}});
  crash("n3");
  EXPECT_LT(time_until_fenced(), Seconds(1));
}

TEST_F(RestartWait, WhatDependsOnItsServicesOrNeedsNoFencingStaysToo) {
  run({.resources = R"(<primitive id="after" class="ocf" provider="pacemaker" type="Dummy"/>)"
                    R"(<primitive id="free" class="ocf" provider="pacemaker" type="Dummy">)"
                    R"(<meta_attributes id="m"><nvpair id="r" name="requires" value="quorum"/>)"
                    R"(</meta_attributes></primitive>)",
       .constraints = R"(<rsc_order id="o" first="web" then="after"/>)"
                      R"(<rsc_location id="a" rsc="after" node="n2" score="10"/>)"
                      R"(<rsc_location id="f" rsc="free" node="n3" score="10"/>)"});
  crash_and_restart("n3");
  expect_nothing_happens();
}

TEST_F(RestartWait, WithoutFencingNothingStartsElsewhereEither) {
  run({.properties = {{"stonith-enabled", "false"}}});
  crash_and_restart("n3");
  expect_nothing_happens();
  crash("n3");
  EXPECT_LT(time_until([this] { return !actions_.empty(); }), Milliseconds(5500));
}

TEST_F(RestartWait, APrimaryKeepsItsScoreAndItsRole) {
  run({.resources =
           R"(<clone id="dbs"><meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/>)"
           R"(</meta_attributes><primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone>)",
       .constraints =
           R"(<rsc_colocation id="c" rsc="web" with-rsc="dbs" with-rsc-role="Promoted" score="INFINITY"/>)"});
  set_attribute("n3", "master-db", "100");
  pass(Seconds(5));
  set_attribute("n2", "master-db", "5");
  pass(Seconds(5));
  ASSERT_EQ(real().where_promoted("db"), Names{"n3"});
  actions_.clear();
  for (const char* name : {"n3", "n1"}) {
    crash_and_restart(name);
    expect_nothing_happens();
  }
}

TEST_F(RestartWait, AHostThatHasRebootedInheritsNoAttribute) {
  run({.properties = {{"stonith-enabled", "false"}}});
  set_attribute("n3", "master-db", "100");
  pass(Seconds(1));
  cluster_->crash_host(machine("n3"));
  pass(Seconds(10));
  start("n3");
  pass(Seconds(5));
  EXPECT_FALSE(controller::attribute_value(node("n1").cib().document(), "n3", "master-db", false));
}

TEST_F(RestartWait, ADcThatHasJustRestartedWaitsForAnotherDaemon) {
  run({.nodes = 5});
  crash_and_restart("n1");
  pass(Milliseconds(600));
  crash_and_restart("n3");
  expect_nothing_happens();
}

TEST_F(RestartWait, EveryMemberKnowsTheReasonAndTheTimeLeft) {
  run({});
  crash("n3");
  pass(Seconds(2));
  for (const char* name : {"n1", "n2"}) {
    const auto open = node(name).fencer().open_requests();
    ASSERT_EQ(open.size(), 1U);
    EXPECT_EQ(open[0].wait, stonith::Wait::kRestart);
    EXPECT_NEAR(static_cast<double>(open[0].time_left.count()), 3000, 300);
  }
}

TEST_F(RestartWait, ACrashDuringAnActionIsFencedAtOnce) {
  run({});
  real().agents.least = real().agents.most = Seconds(5);
  set_attribute("n3", "standby", "on");
  time_until([this] { return std::ranges::count(actions_, "stop web n3") > 0; });
  crash_and_restart("n3");
  EXPECT_LT(time_until_fenced(), Milliseconds(500));
}

TEST_F(RestartWait, APowerLossMeanwhileEndsIt) {
  run({});
  crash("n3");
  pass(Milliseconds(500));
  cluster_->set_power("n3", false, "somebody");
  EXPECT_LT(time_until([this] { return !real().where("web").empty(); }), Seconds(3));
}

// As the rule REJECT does for incoming packets.
TEST_F(RestartWait, APortThatAFirewallClosesIsNoCrash) {
  run({.nodes = 2, .home = "n2"});
  world_.cut("n1", "n2");
  cluster_->disturb();
  const auto rejected_until_lost = [this] {
    world_.inject_refusal({"10.0.0.1", 5405}, {"10.0.0.2", 5405});
    return machine("n1").view.members.size() == 1;
  };
  ASSERT_LT(time_until(rejected_until_lost), Milliseconds(500));
  EXPECT_LT(time_until_fenced(), Seconds(1));
  EXPECT_EQ(fenced_, Names{"n2"});
}

TEST_F(RestartWait, ASilentNodeGetsNone) {
  const auto expect_no_wait = [this] {
    time_until([this] { return machine("n1").view.members.size() == 2; });
    EXPECT_LT(time_until_fenced(), Milliseconds(200));
    world_.heal();
    pass(Seconds(60));
    ASSERT_EQ(machine("n1").view.members.size(), 3U);
    fenced_.clear();
    cluster_->disturb();
  };
  run({});
  // Not even right after a crash.
  crash_and_restart("n3");
  pass(Milliseconds(1400));
  cluster_->crash_host(machine("n3"));
  expect_no_wait();
  machine("n3").host->pause(Seconds(30));
  expect_no_wait();
  for (const char* other : {"n1", "n2"}) {
    world_.cut("n3", other);
    world_.cut(other, "n3");
  }
  expect_no_wait();
}

}  // namespace
}  // namespace systole::sim
