// A daemon crashes during an action that its service carries on, unseen by a probe.
#include "controller/records/properties.h"
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

constexpr const char* kPromotable =
    R"(<clone id="dbs"><meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/>)"
    R"(</meta_attributes><primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone>)";
constexpr const char* kMachine =
    R"(<primitive id="vm" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m">)"
    R"(<nvpair id="a" name="allow-migrate" value="true"/></meta_attributes></primitive>)";

class InterruptedAction : public ServiceCluster {
 protected:
  void run_watched(const Setup& setup) {
    run(setup);
    real().agents.least = real().agents.most = Seconds(2);
    real().listen([this](const ClusterWorld::Event&) {
      EXPECT_LE(real().where("web").size(), 1U);
      EXPECT_LE(real().where("vm").size(), 1U);
      EXPECT_LE(real().where_promoted("db").size(), 1U);
    });
  }
  void set(const std::string& of, const std::string& name, const std::string& value, bool permanent = true) {
    node(of).set_attribute(of, name, value, permanent, [](const Result<void>& done) { EXPECT_TRUE(done); });
  }
  bool has_run(const std::string& action) const { return std::ranges::count(actions_, action) > 0; }
  // `action` is like "stop web n3". The daemon is started again as systemd does it.
  void crash_during(const std::string& action) {
    ASSERT_LT(time_until([&] { return has_run(action); }), Seconds(60)) << action;
    actions_.clear();
    Cluster::Machine& victim = machine(action.substr(action.rfind(' ') + 1));
    cluster_->crash_daemon(victim);
    cluster_->boot_after(victim, Milliseconds(1200));
  }
  void break_the_device() { real().devices["fence_sim"].fails = 1; }
  // The service starts on `to`, and is wanted on `from` again by the time of the crash.
  void crash_during_a_start(const std::string& from, const std::string& to) {
    set(from, "standby", "on");
    time_until([&] { return has_run("start web " + to); });
    set(from, "standby", "off");
    pass(Milliseconds(100));
    crash_during("start web " + to);
  }
  std::string failures() {
    std::string names;
    for (const auto& found :
         node("n2").cib().document().root().select_nodes("//nvpair[starts-with(@name,'fail-count-')]"))
      names += found.node().attribute("name").value();
    return names;
  }
};

// The number of nodes, and the one whose daemon crashes.
class InterruptedActionOf : public InterruptedAction,
                            public testing::WithParamInterface<std::pair<unsigned, std::string>> {};

TEST_P(InterruptedActionOf, TheDaemonsReturnDoesNotCancelASlowFencing) {
  const auto& [nodes, victim] = GetParam();
  run_watched({.nodes = nodes, .home = victim});
  real().devices["fence_sim"].acts_after = Seconds(4);
  set(victim, "standby", "on");
  crash_during("stop web " + victim);
  EXPECT_LT(time_until([&] { return !real().powered(victim); }), Seconds(11));
  pass(Seconds(90));
  EXPECT_EQ(fenced_, Names{victim});
  EXPECT_EQ(real().where("web").size(), 1U);
}

TEST_P(InterruptedActionOf, IfFencingFailsTheStopIsRepeatedBeforeAnythingStarts) {
  const auto& [nodes, victim] = GetParam();
  run_watched({.nodes = nodes, .home = victim});
  break_the_device();
  set(victim, "standby", "on");
  crash_during("stop web " + victim);
  EXPECT_LT(time_until([&] { return actions_.size() == 2; }), Seconds(50));
  ASSERT_EQ(actions_.size(), 2U);
  EXPECT_EQ(actions_[0], "stop web " + victim);
  EXPECT_TRUE(actions_[1].starts_with("start web"));
}

INSTANTIATE_TEST_SUITE_P(EachNode, InterruptedActionOf,
                         testing::Values(std::pair{2U, "n1"}, std::pair{2U, "n2"}, std::pair{3U, "n1"},
                                         std::pair{3U, "n3"}));

// The other tests rely on this.
TEST_F(InterruptedAction, TheServiceCarriesOnWhereNoProbeSeesIt) {
  run_watched({.properties = {{"stonith-enabled", "false"}}});
  crash_during_a_start("n3", "n2");
  pass(Milliseconds(100));
  EXPECT_EQ(real().where("web"), Names{"n2"});
  EXPECT_EQ(real().unseen("n2", "web"), ClusterWorld::Unseen::kAll);
}

TEST_F(InterruptedAction, WithoutFencingTheDaemonReturnsAtOnceAndStopsWhatItWasStarting) {
  run_watched({.properties = {{"stonith-enabled", "false"}}});
  crash_during_a_start("n3", "n2");
  pass(Seconds(12));
  EXPECT_EQ(actions_, (Names{"stop web n2", "start web n3"}));
}

TEST_F(InterruptedAction, ItIsNotHeldAgainstTheOnlyNodeThatCanRunTheService) {
  run_watched({.nodes = 2, .home = "n2", .properties = {{"stonith-enabled", "false"}}});
  set("n2", "standby", "on");
  crash_during("start web n1");
  pass(Seconds(12));
  EXPECT_EQ(actions_, (Names{"stop web n1", "start web n1"}));
  EXPECT_EQ(failures(), "");
}

TEST_F(InterruptedAction, WithoutFencingACrashLoopMovesTheService) {
  run_watched({.properties = {{"stonith-enabled", "false"}}});
  set("n3", "standby", "on");
  pass(Seconds(10));
  set("n3", "standby", "off");
  for (int crashes = 0; crashes < 3; ++crashes) crash_during("start web n3");
  pass(Seconds(60));
  EXPECT_EQ(actions_, (Names{"stop web n3", "start web n2"}));
  EXPECT_EQ(failures(), "fail-count-web#start_0");
}

TEST_F(InterruptedAction, InMaintenanceModeADaemonDoesNotWaitForAFencing) {
  run({.properties = {{"maintenance-mode", "true"}}});
  for (int crashes = 0; crashes < 3; ++crashes) {
    cluster_->crash_daemon(machine("n3"));
    cluster_->boot_after(machine("n3"), Seconds(1));
    pass(Seconds(5));
    EXPECT_EQ(machine("n1").view.members.size(), 3U) << crashes;
  }
}

// With and without startup probes.
class InterruptedActionWithProbes : public InterruptedAction,
                                    public testing::WithParamInterface<const char*> {};
INSTANTIATE_TEST_SUITE_P(OnAndOff, InterruptedActionWithProbes, testing::Values("true", "false"));

TEST_P(InterruptedActionWithProbes, NeitherTimeNorACleanupNorASecondCrashTakesThePlaceOfTheStop) {
  run_watched({.properties = {{"stonith-enabled", "false"}, {"enable-startup-probes", GetParam()}}});
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.allow_create = true;
  op.section = "resources";
  op.xml = R"(<primitive id="web"><meta_attributes id="t"><nvpair id="f" name="failure-timeout" value="1s"/>)"
           R"(</meta_attributes></primitive>)";
  node("n1").cib().submit(op, [](const Result<cib::Applied>& applied) { EXPECT_TRUE(applied); });
  crash_during_a_start("n3", "n2");
  set_property("n1", "maintenance-mode", "true");
  pass(Seconds(5));
  cluster_->crash_daemon(machine("n2"));
  cluster_->boot_after(machine("n2"), Seconds(1));
  pass(Seconds(5));
  node("n2").cleanup({}, [](const Result<void>& done) { EXPECT_TRUE(done); });
  pass(Seconds(8));
  EXPECT_EQ(actions_, Names{});
  set_property("n1", "maintenance-mode", "false");
  pass(Seconds(8));
  EXPECT_EQ(actions_, (Names{"stop web n2", "start web n3"}));
}

TEST_F(InterruptedAction, ItIsReportedWithoutStartupProbesToo) {
  run_watched({.properties = {{"stonith-enabled", "false"}, {"enable-startup-probes", "false"}}});
  crash_during_a_start("n3", "n2");
  pass(Seconds(12));
  EXPECT_EQ(actions_, (Names{"stop web n2", "start web n3"}));
}

TEST_F(InterruptedAction, WithoutStartupProbesAnIdleDaemonsSuccessorSaysWhatRuns) {
  run_watched(
      {.home = "n2", .properties = {{"stonith-enabled", "false"}, {"enable-startup-probes", "false"}}});
  cluster_->crash_daemon(machine("n2"));
  cluster_->boot_after(machine("n2"), Seconds(1));
  pass(Seconds(10));
  set("n2", "standby", "on");
  pass(Seconds(10));
  EXPECT_EQ(actions_, (Names{"stop web n2", "start web n3"}));
}

TEST_F(InterruptedAction, OnFailDoesNotApply) {
  for (const char* policy : {"ignore", "block", "stop"}) {
    if (!cluster_) run_watched({.properties = {{"stonith-enabled", "false"}}});
    cib::Op op;
    op.kind = cib::Op::Kind::kModify;
    op.allow_create = true;
    op.section = "resources";
    op.xml = fmt::format(R"(<primitive id="web"><operations><op id="probe" name="monitor" interval="0" )"
                         R"(on-fail="{}"/></operations></primitive>)",
                         policy);
    node("n2").cib().submit(op, [](const Result<cib::Applied>& applied) { EXPECT_TRUE(applied); });
    pass(std::chrono::minutes(10));
    actions_.clear();
    crash_during_a_start("n3", "n2");
    pass(Seconds(12));
    EXPECT_EQ(actions_, (Names{"stop web n2", "start web n3"})) << policy;
  }
}

TEST_F(InterruptedAction, AFailedStopIsNotForgottenByARestart) {
  run_watched({});
  break_the_device();
  real().local_faults[{"n3", "web"}] = LocalFault::kCannotStop;
  set("n3", "standby", "on");
  pass(Seconds(10));
  real().local_faults.clear();
  real().outlive("n3", "web", "", "stop");
  actions_.clear();
  cluster_->crash_daemon(machine("n3"));
  cluster_->boot_after(machine("n3"), Seconds(1));
  pass(Seconds(60));
  EXPECT_EQ(actions_, (Names{"stop web n3", "start web n2"}));
}

TEST_F(InterruptedAction, APromotionIsUndoneBeforeAnotherInstanceIsPromoted) {
  run_watched({.properties = {{"stonith-enabled", "false"}}, .resources = kPromotable});
  set("n3", "master-db", "10", false);
  time_until([&] { return has_run("promote db n3"); });
  set("n2", "master-db", "1000", false);
  pass(Milliseconds(100));
  crash_during("promote db n3");
  pass(Seconds(20));
  ASSERT_FALSE(actions_.empty());
  EXPECT_EQ(actions_[0], "demote db n3");
  EXPECT_TRUE(has_run("stop db n3"));
  EXPECT_EQ(real().where_promoted("db"), Names{"n2"});
}

TEST_F(InterruptedAction, AMigrationIsStoppedOnBothNodes) {
  for (const char* half : {"migrate_to vm n2", "migrate_from vm n1"}) {
    if (!cluster_)
      run_watched({.properties = {{"stonith-enabled", "false"}},
                   .resources = kMachine,
                   .constraints = R"(<rsc_location id="v2" rsc="vm" node="n2" score="20"/>)"
                                  R"(<rsc_location id="v1" rsc="vm" node="n1" score="10"/>)"});
    set("n2", "standby", "on");
    crash_during(half);
    pass(Seconds(20));
    EXPECT_TRUE(has_run("stop vm n1") && has_run("stop vm n2")) << half << testing::PrintToString(actions_);
    EXPECT_EQ(real().where("vm"), Names{"n1"});
    set("n2", "standby", "off");
    pass(Seconds(30));
    ASSERT_EQ(real().where("vm"), Names{"n2"});
    actions_.clear();
  }
}

TEST_F(InterruptedAction, ADaemonWhoseVoteIsNeededDoesNotStayAway) {
  run_watched({});
  stop("n2");
  set("n3", "standby", "on");
  crash_during("stop web n3");
  EXPECT_LT(time_until([&] { return machine("n1").view.members.size() == 2 && machine("n3").alive(); }),
            Seconds(3));
  pass(Seconds(10));
  EXPECT_EQ(real().where("web"), Names{"n1"});
}

TEST_F(InterruptedAction, OnlyTheTieBreakerReturnsAtOnce) {
  run_watched({.nodes = 4, .home = "n1", .quorum = {.auto_tie_breaker = true}});
  stop("n4");
  break_the_device();
  set("n1", "standby", "on");
  crash_during("stop web n1");
  EXPECT_LT(time_until([&] { return machine("n1").alive(); }), Seconds(2));
  time_until([&] { return has_run("start web n2") || has_run("start web n3"); });
  const std::string other = has_run("start web n2") ? "n2" : "n3";
  crash_during("start web " + other);
  EXPECT_GT(time_until([&] { return machine(other).alive(); }), Seconds(20));
}

TEST_F(InterruptedAction, AnActionThatHasSucceededCostsNothingAtALaterCrash) {
  run_watched({});
  set("n3", "standby", "on");
  pass(Seconds(10));
  actions_.clear();
  for (const char* name : {"n1", "n3"}) {
    cluster_->crash_daemon(machine(name));
    cluster_->boot_after(machine(name), Milliseconds(1200));
    pass(Seconds(30));
  }
  EXPECT_EQ(actions_, Names{});
  EXPECT_EQ(fenced_, Names{});
}

}  // namespace
}  // namespace systole::sim
