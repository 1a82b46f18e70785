// Restart requests and rollouts, on a cluster whose transitions are simulated and whose clock is set.
#include "admin/operations/restart.h"

#include <gmock/gmock.h>

#include "admin/changes/forecast.h"
#include "admin/findings/holdups.h"
#include "cib/reading/nodes.h"
#include "cli/crm/testing/cluster_test_support.h"
#include "pengine/analysis/simulate.h"

namespace systole::crm {
namespace {

using testing::AllOf, testing::Contains, testing::ElementsAre, testing::HasSubstr, testing::IsEmpty,
    testing::Not, testing::UnorderedElementsAre;

class Restarts : public ClusterShellTest {
 protected:
  void SetUp() override {
    ClusterShellTest::SetUp();
    cluster_.name_releases();
    configure(
        "property stonith-enabled=false\nprimitive shop Dummy params fake=1 op monitor interval=10s\n"
        "clone shops shop meta rollout=true");
    wait(100);
  }

  void configure(const std::string& text) { crm(fmt::format("configure\n{}\ncommit force\n", text)); }
  void deploy(const std::string& version, const std::string& id = "shop") {
    crm(fmt::format("resource param {} set fake {}", id, version));
  }
  void ask(const Restart& restart) {
    const auto asked = put_requests(cluster_.document, restart, now());
    EXPECT_TRUE(asked) << asked.error().message;
  }
  LocalTime now() const { return LocalTime(WallTime(Seconds(clock_))); }
  pengine::Plan plan() const { return pengine::schedule(cluster_.document, {.now = now()}); }

  // Lets so many seconds pass, and then carries out all plans. Returns the changes of role.
  Words wait(int seconds = 0) {
    clock_ += seconds;
    Words done;
    for (int round = 0; round < 6; ++round) {
      auto run = pengine::simulate(cluster_.document, plan(), now(), {.operations = failing_, .go_on = true});
      for (const pengine::SimulatedStep& step : run.steps)
        if (step.kind == pengine::SimulatedStep::Kind::kResource &&
            is_one_of(step.name, "start stop promote demote"))
          done.push_back(fmt::format("{} {} {}", step.name, cib::without_instance(step.resource), step.node));
      cluster_.document = std::move(run.after);
    }
    return done;
  }
  static Words restart_of(const std::string& id, const std::string& node) {
    return {fmt::format("stop {} {}", id, node), fmt::format("start {} {}", id, node)};
  }
  void start_fails_on(const Words& nodes, int code = 1) {
    failing_.clear();
    for (const std::string& node : nodes) failing_.push_back({"shop", "start", node, 0, code});
  }
  void crash(const std::string& node) {
    const auto running = cluster_.document.root().select_node(
        fmt::format("//node_state[@uname='{}']//lrm_rsc_op[@id='shop_monitor_10000']", node).c_str());
    ASSERT_TRUE(pengine::inject_op(
        cluster_.document, {"shop", "monitor", node, 10000, 7, running.node().attribute("op-digest").value()},
        now()));
  }
  void forget(const std::string& node) {
    pengine::inject_node(cluster_.document, node, false, true);
    pengine::inject_node(cluster_.document, node, true, true);
  }
  std::string health() const {
    std::string text;
    for (const cli::Finding& each : cli::holdup_findings(cluster_.document))
      text += (each.grade == cli::Finding::Grade::kWrong ? "wrong: " : "note: ") + each.text;
    return text;
  }
  bool has_notes() const { return !cib::restarts::read(cluster_.document).empty(); }

  std::int64_t clock_ = 1'700'000'000;
  std::vector<pengine::InjectedOp> failing_;
};

TEST_F(Restarts, ARequestRestartsOnceAndInOrder) {
  configure(
      "primitive a Dummy\nprimitive b Dummy\nprimitive c Dummy\ngroup g a b c\nlocation l g inf: node1");
  wait();
  const std::string before = crm("configure show");
  ask({{"b"}});
  EXPECT_EQ(health(), "note: b is being restarted on node1");
  EXPECT_THAT(crm("status"), HasSubstr("b is being restarted on node1"));
  EXPECT_THAT(wait(), ElementsAre("stop c node1", "stop b node1", "start b node1", "start c node1"));
  EXPECT_FALSE(has_notes());
  EXPECT_EQ(crm("configure show"), before);
}

TEST_F(Restarts, ARequestLapsesAtAStopOrAMaintenance) {
  for (const auto& [off, on] : {std::pair("resource stop shops", "resource start shops"),
                                {"maintenance on", "maintenance off"},
                                {"resource unmanage shops", "resource manage shops"}})
    for (const bool rolling : {false, true}) {
      ask({{"shops"}, "", rolling});
      crm(off);
      EXPECT_THAT(wait(), Not(Contains(HasSubstr("start")))) << off;
      EXPECT_THAT(cib::restarts::read(cluster_.document).requests, IsEmpty()) << off;
      crm(on);
      EXPECT_THAT(wait(100), Not(Contains(HasSubstr("stop")))) << off;
      wait(100);
    }
}

TEST_F(Restarts, NothingIsStoppedThatCouldNotStartAgain) {
  configure("property no-quorum-policy=freeze\nprimitive a Dummy\nprimitive b Dummy\ngroup g a b");
  wait();
  crm("resource unmanage b");
  ask({{"a"}});
  EXPECT_THAT(wait(), IsEmpty());
  EXPECT_FALSE(has_notes());
}

TEST_F(Restarts, APrimaryThatIsRestartedAloneGivesUpItsRoleFirst) {
  configure(
      "primitive db Dummy\nclone dbs db meta promotable=true\nlocation l1 dbs role=Promoted 10: node1\n"
      "location l2 dbs role=Promoted 5: node2");
  wait();
  ask({{"dbs"}, "node1"});
  Words done = wait();
  done.resize(4);
  EXPECT_THAT(done, ElementsAre("demote db node1", "promote db node2", "stop db node1", "start db node1"));
  crm("configure delete l2");
  wait();
  ask({{"dbs"}, "node1"});
  EXPECT_THAT(wait(), ElementsAre("demote db node1", "stop db node1", "start db node1", "promote db node1"));
}

TEST_F(Restarts, AMemberOfTheLastReleaseGetsNeitherARequestNorARollout) {
  cib::node_state(cluster_.document, "node3").attribute(cib::kLevelAttribute) = cib::kLevelOfRelease05 - 1;
  EXPECT_THAT(crm("resource restart shops", 1),
              HasSubstr("crm -w resource stop shops; crm -w resource start shops"));
  EXPECT_THAT(crm("resource param shop set fake 2"), HasSubstr("all instances of shops will stop together"));
  EXPECT_EQ(wait().size(), 6U);
}

TEST_F(Restarts, AChangedCloneRestartsOneInstanceAtATime) {
  EXPECT_THAT(crm("resource param shop set fake 2"), Not(HasSubstr("together")));
  EXPECT_EQ(wait(), restart_of("shop", "node1"));
  EXPECT_EQ(health(),
            "note: the rollout of shops is under way: the instance on node1 must work for 30 s. The new "
            "version runs on node1. The old version still runs on node2, node3");
  EXPECT_EQ(plan().graph.recheck_by, WallTime(Seconds(clock_ + 31)));
  EXPECT_THAT(plan().graph.actions, IsEmpty()) << "the others keep their monitors";
  EXPECT_THAT(wait(30), IsEmpty());
  EXPECT_EQ(wait(1), restart_of("shop", "node2"));
  EXPECT_EQ(wait(31), restart_of("shop", "node3"));
  EXPECT_FALSE(has_notes());
}

TEST_F(Restarts, TheMetaAttributesDecideWhetherAndHowFast) {
  crm("resource meta shops set rollout-wait 0");
  deploy("2");
  EXPECT_THAT(wait(), ElementsAre("stop shop node1", "start shop node1", "stop shop node2",
                                  "start shop node2", "stop shop node3", "start shop node3"));
  crm("resource meta shops delete rollout");
  EXPECT_THAT(crm("resource param shop set fake 3"),
              AllOf(HasSubstr("all instances of shops will stop together"), HasSubstr("rollout=true")));
  EXPECT_THAT(wait().at(2), HasSubstr("stop"));
  EXPECT_THAT(crm("configure primitive one Dummy meta rollout=true"),
              HasSubstr("only in a clone without primaries"));
}

TEST_F(Restarts, ABadVersionReachesOneInstanceAndAnUndoRepairsOnlyThat) {
  start_fails_on({"node1", "node2", "node3"});
  deploy("2");
  EXPECT_THAT(wait(), ElementsAre("stop shop node1", "start shop node1", "stop shop node1"));
  EXPECT_THAT(health(),
              HasSubstr("wrong: the rollout of shops has halted: the new version has failed on node1"));
  EXPECT_THAT(wait(1000), IsEmpty());
  ask({{"shops"}, "", true});
  EXPECT_THAT(wait(1), IsEmpty());
  deploy("3");
  EXPECT_THAT(wait(1), Not(Contains(Not(HasSubstr("node1")))));
  EXPECT_THAT(wait(1000), IsEmpty());
  EXPECT_THAT(health(), HasSubstr("has halted"));
  failing_.clear();
  deploy("1");
  EXPECT_THAT(wait(1), ElementsAre("start shop node1"));
  EXPECT_THAT(wait(1000), IsEmpty());
  EXPECT_FALSE(has_notes());
}

TEST_F(Restarts, OnlyAWorkingNewInstanceLetsItGoOn) {
  start_fails_on({"node1"});
  deploy("2");
  wait();
  forget("node1");
  EXPECT_THAT(wait(100), ElementsAre("start shop node1", "stop shop node1"));
  pengine::inject_node(cluster_.document, "node1", false, true);
  EXPECT_THAT(wait(100), IsEmpty());
  EXPECT_THAT(health(), HasSubstr("has halted: the new version was started on node1, and runs nowhere now"));
  crm("maintenance on");
  wait();
  crm("maintenance off");
  EXPECT_THAT(wait(100), IsEmpty());
  failing_.clear();
  forget("node1");
  EXPECT_THAT(wait(), ElementsAre("start shop node1"));
  EXPECT_EQ(wait(31), restart_of("shop", "node2"));
}

TEST_F(Restarts, AVersionThatIsNotConfiguredStopsNoOtherInstance) {
  start_fails_on({"node1"}, 6);
  deploy("2");
  EXPECT_THAT(wait(), ElementsAre("stop shop node1", "start shop node1", "stop shop node1"));
  EXPECT_THAT(health(), HasSubstr("has halted"));
}

TEST_F(Restarts, ACloneThatIsFollowedByAHaltedOneWaitsForIt) {
  configure(
      "primitive base Dummy params fake=1\nclone bases base meta rollout=true\n"
      "order o Mandatory: bases shops");
  crm("resource meta shops set interleave true");
  wait();
  wait(100);
  start_fails_on({"node1", "node2", "node3"});
  deploy("2");
  deploy("2", "base");
  EXPECT_THAT(wait(), Not(Contains(Not(HasSubstr("node1")))));
  EXPECT_THAT(wait(100), IsEmpty());
  EXPECT_THAT(health(), HasSubstr("bases has halted: it waits for the rollout of shops"));
}

TEST_F(Restarts, AChangeOfAnUnmanagedCloneLeavesItsMonitorsAlone) {
  crm("resource unmanage shops");
  deploy("2");
  EXPECT_THAT(plan().graph.actions, IsEmpty());
  wait();
  EXPECT_THAT(health(), HasSubstr("note: the rollout of shops has paused"));
  crm("resource manage shops");
  EXPECT_EQ(wait(), restart_of("shop", "node1"));
}

TEST_F(Restarts, AnInstanceWhoseLastCheckHasFailedIsNotProven) {
  deploy("2");
  wait();
  pugi::xml_node monitor = cluster_.document.root()
                               .select_node("//node_state[@uname='node1']//*[@id='shop_monitor_10000']")
                               .node();
  monitor.append_attribute("failed-checks") = 1;
  EXPECT_THAT(wait(100), IsEmpty());
  monitor = cluster_.document.root().select_node("//*[@failed-checks]").node();
  monitor.remove_attribute("failed-checks");
  EXPECT_EQ(wait(), restart_of("shop", "node2"));
}

TEST_F(Restarts, TheWaitEndsWithARunOfTheMonitor) {
  crm("configure\ndelete shops\ncommit force\n");
  wait();
  configure(
      "primitive app Dummy params fake=1 op monitor interval=1h start-delay=40s\nclone apps app meta "
      "rollout=true");
  wait();
  clock_ += 100;
  deploy("2", "app");
  EXPECT_EQ(wait(), restart_of("app", "node1"));
  EXPECT_THAT(wait(40), IsEmpty());
  ++clock_;
  const pengine::Plan check = plan();
  ASSERT_EQ(check.graph.actions.size(), 1U);
  EXPECT_EQ(check.graph.actions[0].task + " " + check.graph.actions[0].node, "monitor node1");
  EXPECT_THAT(check.graph.to_xml(1), Not(HasSubstr("start_delay")));
  failing_.push_back({"app", "monitor", "node1", 3'600'000, 1});
  EXPECT_THAT(wait(), AllOf(Not(IsEmpty()), testing::Each(HasSubstr("node1"))));
  EXPECT_THAT(health(), HasSubstr("has halted"));
}

TEST_F(Restarts, PreviewsAndExplanationsShowARollout) {
  const auto preview = [&](const std::string& version) {
    cib::Document after = cluster_.document.clone();
    after.root().select_node("//nvpair[@name='fake']").node().attribute("value") = version.c_str();
    return preview_text(cluster_.document, after, WallTime(Seconds(clock_)));
  };
  EXPECT_THAT(preview("2"), HasSubstr("shops  ( node3 )  in its turn of the rollout"));
  start_fails_on({"node1"});
  deploy("2");
  wait();
  EXPECT_THAT(crm("explain shop"), HasSubstr("the rollout of shops has halted"));
  EXPECT_THAT(preview("1"), AllOf(testing::ContainsRegex("Start +shop.*node1"), Not(HasSubstr("node2"))));
}

TEST_F(Restarts, ThePreviewOfAnUnclonedResourceNamesEachNodeOnWhichItStops) {
  cib::Document after = cluster_.document.clone();
  const pugi::xml_node clone = after.root().select_node("//clone[@id='shops']").node();
  clone.parent().append_copy(clone.child("primitive"));
  clone.parent().remove_child(clone);
  const std::string preview = preview_text(cluster_.document, after, WallTime(Seconds(clock_)));
  for (const std::string node : {"node1", "node2", "node3"})
    EXPECT_THAT(preview, testing::ContainsRegex("(Stop|Restart|Move) +shop +\\( *" + node));
}

TEST_F(Restarts, ARestartThatWouldSpreadAHaltedVersionIsNamed) {
  configure("primitive base Dummy params fake=1\norder o Mandatory: base shops");
  wait();
  start_fails_on({"node1"});
  deploy("2");
  wait();
  EXPECT_THAT(crm("resource param base set fake 2"),
              HasSubstr("shops will restart on node2, node3 with the version that has halted its rollout"));
}

TEST_F(Restarts, AVersionThatCrashesLaterHaltsIt) {
  deploy("2");
  wait();
  clock_ += 8;
  crash("node1");
  EXPECT_EQ(wait(), restart_of("shop", "node1"));
  EXPECT_THAT(health(), HasSubstr("has halted"));
  EXPECT_THAT(wait(25), IsEmpty());
}

TEST_F(Restarts, AnInstanceThatWasFailingGoesFirstAndThenHaltsNothing) {
  start_fails_on({"node3"});
  crash("node3");
  wait();
  clock_ += 10;
  deploy("2");
  EXPECT_THAT(wait(), AllOf(Contains("start shop node3"), testing::Each(HasSubstr("node3"))));
  EXPECT_THAT(wait(100), IsEmpty());
  ask({{"shops"}, "node2"});
  EXPECT_EQ(wait(), restart_of("shop", "node2"));
  EXPECT_THAT(wait(10), IsEmpty());
  EXPECT_EQ(wait(21), restart_of("shop", "node1"));
  EXPECT_FALSE(has_notes());
}

TEST_F(Restarts, ARolloutDelaysNeitherAStandbyNorARecovery) {
  deploy("2");
  wait();
  crash("node2");
  EXPECT_EQ(wait(1), restart_of("shop", "node2"));
  crm("node standby node3");
  EXPECT_THAT(wait(1), ElementsAre("stop shop node3"));
  EXPECT_FALSE(has_notes());
}

TEST_F(Restarts, ARolloutRestartsNoDependentThatAnotherInstanceServes) {
  configure(
      "primitive proxy Dummy\nlocation p proxy inf: node1\norder o1 Mandatory: shops proxy\n"
      "primitive each Dummy\nclone all each\norder o2 Mandatory: shops all\n"
      "primitive own Dummy\nclone owns own meta interleave=true\norder o3 Mandatory: shops owns\n"
      "primitive vip Dummy meta resource-stickiness=1\ncolocation c inf: vip shops\norder o4 Mandatory: "
      "shops vip\n"
      "location v vip 1: node1");
  wait();
  crm("configure delete v");
  deploy("2");
  EXPECT_THAT(wait(),
              ElementsAre("stop own node2", "stop shop node2", "start shop node2", "start own node2"));
  EXPECT_EQ(wait(31).size(), 4U);
  EXPECT_THAT(wait(31),
              UnorderedElementsAre("stop vip node1", testing::StartsWith("start vip"), "stop own node1",
                                   "stop shop node1", "start shop node1", "start own node1"));
}

TEST_F(Restarts, ARollingRequestLapsesWhenItsRolloutFails) {
  ask({{"shops"}, "", true});
  EXPECT_EQ(wait(), restart_of("shop", "node1"));
  start_fails_on({"node2"});
  EXPECT_THAT(wait(31), ElementsAre("stop shop node2", "start shop node2", "stop shop node2"));
  EXPECT_THAT(health(), HasSubstr("has halted"));
  failing_.clear();
  forget("node2");
  EXPECT_THAT(wait(100), ElementsAre("start shop node2"));
  EXPECT_THAT(wait(100), IsEmpty());
  EXPECT_FALSE(has_notes());
}

TEST_F(Restarts, TheCrashOfAnInstanceBeforeItsTurnHaltsNoRollingRequest) {
  ask({{"shops"}, "", true});
  EXPECT_EQ(wait(), restart_of("shop", "node1"));
  crash("node3");
  EXPECT_EQ(wait(1), restart_of("shop", "node3"));
  EXPECT_THAT(health(), Not(HasSubstr("has halted")));
  EXPECT_EQ(wait(31), restart_of("shop", "node2"));
  EXPECT_THAT(wait(100), IsEmpty());
  EXPECT_FALSE(has_notes());
}

TEST_F(Restarts, APredictionFollowsARolloutToItsEnd) {
  deploy("2");
  settle();
  EXPECT_THAT(wait(1'000'000'000), IsEmpty());
}

}  // namespace
}  // namespace systole::crm
