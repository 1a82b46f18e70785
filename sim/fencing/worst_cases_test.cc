// The worst cases that docs/reference/departures.md names, where no other test has them.
#include <cerrno>

#include "base/ocf.h"
#include "pengine/analysis/stop_failures.h"
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

class WorstCase : public ServiceCluster {
 protected:
  void run_watched(const Setup& setup) {
    run(setup);
    real().listen([this](const ClusterWorld::Event& event) {
      most_copies_ = std::max(most_copies_, real().where("web").size());
      if (event.kind == ClusterWorld::Event::Kind::kPowerOff) cut_.push_back(event.node);
    });
  }
  void set(const std::string& of, const std::string& name, const std::string& value) {
    node(of).set_attribute(of, name, value, false, [](const Result<void>& done) { EXPECT_TRUE(done); });
  }
  bool has_run(const std::string& action) const { return std::ranges::count(actions_, action) > 0; }
  void crash(const std::string& name, Duration back_after = Milliseconds(1200)) {
    cluster_->crash_daemon(machine(name));
    cluster_->boot_after(machine(name), back_after);
  }
  void pause(const std::string& name, Duration time) {
    cluster_->disturb();
    machine(name).host->pause(time);
  }
  FenceFaults& device() { return real().devices["fence_sim"]; }
  static std::string dummy(const std::string& id) {
    return fmt::format(R"(<primitive id="{}" class="ocf" provider="pacemaker" type="Dummy"/>)", id);
  }
  static std::string database(const std::string& meta) {
    return fmt::format(
        R"(<clone id="dbs"><meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/>{})"
        R"(</meta_attributes><primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone>)",
        meta);
  }

  std::size_t most_copies_ = 0;  // Of "web".
  Names cut_;                    // The nodes that have really lost their power.
};

TEST_F(WorstCase, AServiceThatStopsAnsweringDuringACrashIsStoppedBeforeItStartsAgain) {
  run_watched({});
  real().outlive("n3", "web", "", "start");
  crash("n3", Milliseconds(500));
  pass(Seconds(70));
  EXPECT_EQ(actions_, (Names{"stop web n3", "start web n3"}));
  EXPECT_EQ(cut_, Names{});
}

// The scheduler would take these exit codes of a probe for "stopped".
TEST_F(WorstCase, AServiceWhoseFilesGoDuringACrashIsNotTakenForStopped) {
  run_watched({});
  real().broken_agents["web"] = ocf::kNotInstalled;
  crash("n3", Milliseconds(500));
  time_until([this] { return !actions_.empty(); });
  EXPECT_EQ(actions_, Names{"stop web n3"});
}

class WorstCaseWithoutFencing : public WorstCase {
 protected:
  void SetUp() override {
    run({.properties = {{"stonith-enabled", "false"}}, .resources = database("")});
    set("n3", "master-db", "100");
    pass(Seconds(5));
    set("n2", "master-db", "5");
    pass(Seconds(5));
    ASSERT_EQ(real().where_promoted("db"), Names{"n3"});
    actions_.clear();
  }
};

TEST_F(WorstCaseWithoutFencing, ADaemonThatIsBackInTimeKeepsItsPrimary) {
  crash("n3");
  pass(Seconds(30));
  EXPECT_EQ(actions_, Names{});
}

TEST_F(WorstCaseWithoutFencing, APrimaryThatStopsAnsweringDuringACrashIsDemotedFirst) {
  real().broken_agents["db"] = ocf::kNotRunning;
  crash("n3", Milliseconds(500));
  time_until([this] { return !actions_.empty(); });
  EXPECT_EQ(actions_.at(0), "demote db n3");
}

TEST_F(WorstCaseWithoutFencing, APrimaryWhoseProbeFailsIsDemotedFirst) {
  real().broken_agents["db"] = ocf::kGenericError;
  crash("n3", Milliseconds(500));
  time_until([this] { return !actions_.empty(); });
  EXPECT_EQ(actions_.at(0), "demote db n3");
}

TEST_F(WorstCaseWithoutFencing, AnOldScoreDoesNotDeposeTheNewPrimary) {
  crash("n3", Seconds(20));
  pass(Seconds(60));
  EXPECT_EQ(real().where_promoted("db"), Names{"n2"});
  EXPECT_FALSE(has_run("demote db n2"));
}

TEST_F(WorstCase, TwoDaemonsThatStayAwayCostTheThirdNodeItsQuorum) {
  run_watched({.resources = dummy("a") + dummy("b"),
               .constraints = R"(<rsc_location id="a1" rsc="a" node="n1" score="10"/>)"
                              R"(<rsc_location id="b2" rsc="b" node="n2" score="10"/>)"});
  real().agents.least = real().agents.most = Seconds(1);
  set_property("n3", "transition-delay", "1s");  // So that one transition has both stops.
  pass(Seconds(5));
  for (const char* name : {"n1", "n2"}) set(name, "standby", "on");
  time_until([this] { return has_run("stop a n1") && has_run("stop b n2"); });
  for (const char* name : {"n1", "n2"}) crash(name);
  ASSERT_LT(time_until([this] { return real().where("web").empty(); }), Seconds(10));
  const Duration down = time_until([this] { return !real().where("web").empty(); });
  EXPECT_GT(down, Seconds(15));
  EXPECT_LT(down, Seconds(40));
  EXPECT_EQ(most_copies_, 1U);
}

TEST_F(WorstCase, AnInterruptedStartCostsTheCopyElsewhereARestart) {
  run_watched({.properties = {{"stonith-enabled", "false"}}});
  real().agents.least = real().agents.most = Seconds(2);
  set("n3", "standby", "on");
  time_until([this] { return has_run("start web n2"); });
  crash("n2", Seconds(20));
  pass(Seconds(15));
  actions_.clear();
  pass(Seconds(30));
  EXPECT_TRUE(has_run("stop web n2")) << testing::PrintToString(actions_);
  EXPECT_TRUE(has_run("stop web n1")) << testing::PrintToString(actions_);
  EXPECT_EQ(real().where("web").size(), 1U);
}

TEST_F(WorstCase, ACancelledOrderStillCutsTheNodeThatHasRejoined) {
  run_watched({});
  device().late = 1;
  crash("n3", Seconds(8));
  pass(Seconds(20));
  ASSERT_EQ(machine("n1").view.members.size(), 3U);
  ASSERT_EQ(cut_, Names{});
  device().late = 0;
  pass(Seconds(90));
  EXPECT_EQ(cut_, Names{"n3"});
  EXPECT_EQ(real().where("web").size(), 1U);
  EXPECT_EQ(most_copies_, 1U);
}

TEST_F(WorstCase, ADeviceThatBeginsToMisreadGetsAPausedNodeFenced) {
  run_watched({});
  device().misreads = 1;
  pause("n3", Seconds(2));
  pass(Seconds(10));
  EXPECT_EQ(cut_, Names{"n3"});
  EXPECT_EQ(most_copies_, 1U);
}

TEST_F(WorstCase, APausedNodeThatItsFencingMissesStopsItsServiceWhenItWakes) {
  run_watched({});
  // As if the outlet were another machine's, which has just been switched off.
  real().listen([this](const ClusterWorld::Event& event) {
    if (event.kind == ClusterWorld::Event::Kind::kFenceRuns) device().lies = event.action == "status" ? 0 : 1;
  });
  device().misreads = 1;
  pause("n3", Seconds(2));
  pass(Milliseconds(1900));
  ASSERT_EQ(real().where("web").size(), 2U);
  EXPECT_LT(time_until([this] { return real().where("web").size() < 2; }), Seconds(3));
  EXPECT_EQ(cut_, Names{});
}

TEST_F(WorstCase, ADeviceThatIsSlowerThanTheHeadStartSwitchesBothNodesOff) {
  run_watched({.nodes = 2, .home = "n2"});
  device().late = 1;
  world_.cut("n1", "n2");
  world_.cut("n2", "n1");
  cluster_->disturb();
  time_until([this] { return !real().powered("n1") && !real().powered("n2"); });
  EXPECT_FALSE(real().powered("n1") || real().powered("n2"));
  EXPECT_EQ(most_copies_, 1U);
}

TEST_F(WorstCase, ARebootSucceedsAlthoughTheNodeStaysOff) {
  run_watched({});
  device().off_only = true;
  pause("n3", Seconds(30));
  pass(Seconds(60));
  EXPECT_FALSE(real().powered("n3"));
  EXPECT_EQ(real().where("web").size(), 1U);
  ASSERT_EQ(node("n1").fencer().history().size(), 1U);
  EXPECT_TRUE(node("n1").fencer().history().front().succeeded);
}

TEST_F(WorstCase, ADeviceThatCannotBeReadBackLeavesTheServiceDown) {
  run_watched({});
  // It obeys each order, and fails each question for the power state.
  real().listen([this](const ClusterWorld::Event& event) {
    if (event.kind == ClusterWorld::Event::Kind::kFenceRuns)
      device().fails = event.action == "status" ? 1 : 0;
  });
  pause("n3", Seconds(30));
  pass(Seconds(120));
  EXPECT_FALSE(cut_.empty());
  EXPECT_FALSE(has_run("start web n1") || has_run("start web n2"));
}

TEST_F(WorstCase, AFailedStopOnASecondNodeLeavesTheServiceDownBesideAHealthyThird) {
  run_watched({.constraints = R"(<rsc_location id="second" rsc="web" node="n2" score="5"/>)"});
  for (const char* name : {"n2", "n3"}) real().local_faults[{name, "web"}] = LocalFault::kBroken;
  set("n3", "standby", "on");
  pass(std::chrono::minutes(20));
  EXPECT_EQ(cut_, Names{"n3"});
  EXPECT_EQ(real().where("web"), Names{});
}

TEST_F(WorstCase, ACopyFromTheBootWhoseProbeAndStopFailKeepsRunning) {
  run_watched({});
  real().local_faults[{"n3", "web"}] = LocalFault::kBroken;
  set("n3", "standby", "on");
  time_until([this] { return !cut_.empty() && real().powered("n3"); });
  real().activate("n3", "web", "");
  actions_.clear();
  pass(Seconds(60));
  EXPECT_TRUE(has_run("stop web n3"));
  EXPECT_EQ(real().where("web"), (Names{"n2", "n3"}));
  EXPECT_EQ(pengine::blocked_stops(node("n1").cib().document(), LocalTime(world_.wall())).size(), 1U)
      << "the status and the health check name the node";
}

TEST_F(WorstCase, ACopyWhoseAgentCannotBeExecutedIsNotSeen) {
  boot({.home = "n1"});
  real().activate("n3", "web", "");
  real().exec_errors["web"] = EACCES;
  real().executable_on = {"n1", "n2"};
  pass(Seconds(60));
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(real().where("web"), (Names{"n1", "n3"}));
}

TEST_F(WorstCase, APauseDelaysTheTimeoutOfAHangingAgentOnce) {
  run_watched({});
  real().agents.hangs = 1;
  set("n3", "standby", "on");
  time_until([this] { return has_run("stop web n3"); });
  real().agents.hangs = 0;
  pass(Milliseconds(19'500));
  pause("n3", Milliseconds(2500));
  const Duration took = time_until_fenced();
  EXPECT_GT(took, Seconds(4));
  EXPECT_LT(took, Seconds(5));
}

TEST_F(WorstCase, WithoutFencingAFlappingNodeDoesNotProlongASplit) {
  run({.nodes = 2, .home = "n2", .properties = {{"stonith-enabled", "false"}}});
  Duration longest{};
  for (int splits = 0; splits < 8; ++splits) {
    world_.cut("n1", "n2");
    world_.cut("n2", "n1");
    cluster_->disturb();
    ASSERT_LT(time_until([this] { return real().where("web").size() == 2; }), Seconds(10));
    world_.heal();
    longest = std::max(longest, time_until([this] { return real().where("web").size() < 2; }));
    pass(Seconds(1));
  }
  EXPECT_LT(longest, Seconds(2));
}

TEST_F(WorstCase, AFencingThatFailsIsRepeatedEveryMinute) {
  run({});
  device().fails = 1;
  cluster_->crash_host(machine("n3"));
  pass(std::chrono::minutes(20));
  ASSERT_GT(node("n1").fencer().history().size(), 10U);
  device().fails = 0;
  EXPECT_LT(time_until([this] { return !real().where("web").empty(); }), Seconds(62));
}

TEST_F(WorstCase, ANotificationThatIsCutOffIsRepeated) {
  run({.resources = database(R"(<nvpair id="n" name="notify" value="true"/>)")});
  real().agents.least = real().agents.most = Seconds(8);
  int told = 0;
  real().listen([&](const ClusterWorld::Event& event) {
    if (event.kind == ClusterWorld::Event::Kind::kAgentRuns && event.node == "n2")
      told += event.notice == "post-promote" ? 1 : 0;
  });
  set("n2", "master-db", "100");
  time_until([&] { return told > 0; });
  cluster_->crash_host(machine("n1"));
  pass(Seconds(120));
  real().forget_listeners();
  EXPECT_EQ(std::ranges::count(actions_, "promote db n2"), 1);
  EXPECT_EQ(told, 3) << "the loss of n1 cuts the round off, and so does its return";
}

}  // namespace
}  // namespace systole::sim
