// The DC plans until nothing is left to do, and says so when it cannot get there.
#include <gmock/gmock.h>

#include "controller/records/attributes.h"
#include "controller/testing/cluster_fixture.h"
#include "pengine/analysis/holdups.h"

namespace systole::controller {
namespace {

using HoldupKind = pengine::Holdup::Kind;

class SettlingTest : public ClusterTest {
 protected:
  void SetUp() override {
    start();
    use_the_scheduler();
    for (const char* id : {"a", "b", "c"})
      cluster->configure("resources",
                         fmt::format(R"(<primitive id="{0}" class="ocf" provider="pacemaker" type="Dummy">
          <meta_attributes id="{0}-meta"><nvpair id="{0}-stay" name="resource-stickiness" value="100"/>
          </meta_attributes><operations><op id="{0}-m" name="monitor" interval="10s"/></operations>
        </primitive>)",
                                     id));
    ASSERT_TRUE(cluster->settle());
    cluster->ran.clear();
    cluster->inputs.clear();
  }

  // The DC's planner is the scheduler, which is told to stop the resources that `stopped` names at that time.
  void plan_with(std::function<Names()> stopped) {
    cluster->planner = [stopped = std::move(stopped)](const cib::Document& document, WallTime now) {
      cib::Document changed = document.clone();
      for (const std::string& id : stopped()) {
        const std::string meta = fmt::format(
            R"(<meta_attributes id="{0}-s"><nvpair id="{0}-t" name="target-role" value="Stopped"/></meta_attributes>)",
            id);
        changed.section("resources")
            .find_child_by_attribute("id", id.c_str())
            .append_buffer(meta.data(), meta.size());
      }
      return pengine::schedule(changed, {.now = now});
    };
    recheck();
  }
  void recheck() {
    cluster->node("n2").recheck();
    ASSERT_TRUE(cluster->settle());
  }
  bool runs(const char* id) const { return !cluster->where(id).empty(); }
  void stop_a_whenever_it_runs() {
    plan_with([this] { return runs("a") ? Names{"a"} : Names{}; });
  }
  pengine::HoldupReport report(const char* on = "n3") {
    return pengine::read_holdups(cluster->node(on).cib().document());
  }
  std::vector<HoldupKind> kinds(const char* on = "n3") {
    std::vector<HoldupKind> all;
    for (const pengine::Holdup& holdup : report(on).holdups) all.push_back(holdup.kind);
    return all;
  }
  void plan_a_violation() {
    cluster->planner = [](const cib::Document& document, WallTime now) {
      pengine::Plan plan = pengine::schedule(document, {.now = now});
      plan.violations.push_back({.withheld = true, .text = "promoting db on n2 would make a second primary"});
      return plan;
    };
  }
};

TEST_F(SettlingTest, PlansFollowUntilOneHasNoWork) {
  std::optional<bool> running_when_idle;
  cluster->called = [&](const std::string&, const std::string& resource, const std::string&, const auto&) {
    if (resource == "a") cluster->node("n3").when_idle([&] { running_when_idle = runs("c"); });
  };
  plan_with([this] {
    if (runs("a")) return Names{"a"};
    return runs("b") ? Names{"a", "b"} : Names{"a", "b", "c"};
  });
  EXPECT_EQ(running_when_idle, false);
  EXPECT_EQ(cluster->inputs.size(), 3U) << "the last plan is not saved";
  EXPECT_THAT(kinds(), testing::IsEmpty());
}

TEST_F(SettlingTest, TransitionDelayIsNotSpentOnAFollowUp) {
  cluster->configure("crm_config",
                     R"(<cluster_property_set id="cib-bootstrap-options">)"
                     R"(<nvpair id="delay" name="transition-delay" value="10s"/></cluster_property_set>)");
  cluster->primitive("d");
  EXPECT_TRUE(cluster->settle(Seconds(11)));
  EXPECT_TRUE(runs("d"));
}

TEST_F(SettlingTest, PlansThatUndoEachOtherStopWhereMostRuns) {
  stop_a_whenever_it_runs();
  EXPECT_TRUE(runs("a"));
  EXPECT_EQ(cluster->ran.size(), 4U);
  ASSERT_THAT(kinds(), testing::ElementsAre(HoldupKind::kCycle));
  EXPECT_THAT(report().holdups[0].detail, testing::StartsWith("stop of a on "));
  EXPECT_EQ(report().input, "pe-error-4.bz2");
  cluster->run_for(std::chrono::hours(1));
  EXPECT_EQ(cluster->ran.size(), 4U) << "a recheck is no change";
  EXPECT_THAT(kinds(), testing::ElementsAre(HoldupKind::kCycle));
  use_the_scheduler();
  recheck();
  EXPECT_EQ(cluster->query("n3", "/cib/status/holdups"), "");
}

TEST_F(SettlingTest, ACircleThatBeginsWithAStoppedResourceEndsWithItRunning) {
  plan_with([] { return Names{"a"}; });
  stop_a_whenever_it_runs();
  EXPECT_TRUE(runs("a"));
  EXPECT_THAT(kinds(), testing::ElementsAre(HoldupKind::kCycle));
}

TEST_F(SettlingTest, AFailureIsRecoveredAtOnceWhilePlansAreHeldUp) {
  stop_a_whenever_it_runs();
  ASSERT_TRUE(runs("b"));
  const std::string lost = *cluster->where("b").begin();
  ASSERT_NE(lost, "n1") << "the DC is to stay";
  cluster->crash(lost);
  cluster->run_for(Milliseconds(300));
  EXPECT_TRUE(runs("b"));
  ASSERT_TRUE(cluster->settle());
  ASSERT_THAT(kinds("n1"), testing::ElementsAre(HoldupKind::kCycle));
  ASSERT_TRUE(runs("c"));
  cluster->dies(*cluster->where("c").begin(), "c");
  cluster->run_for(Milliseconds(10'300));
  EXPECT_TRUE(runs("c"));
}

TEST_F(SettlingTest, RepeatedFailuresAreNoCircle) {
  for (int i = 0; i < 5; ++i) {
    cluster->dies(*cluster->where("a").begin(), "a");
    cluster->run_for(Milliseconds(10'300));
    ASSERT_TRUE(runs("a"));
    EXPECT_THAT(kinds(), testing::IsEmpty());
  }
}

TEST_F(SettlingTest, ChangesFromOutsideAreNoCircle) {
  cluster->configure("constraints",
                     R"(<rsc_location id="l" rsc="a"><rule id="r" score="-INFINITY">)"
                     R"(<expression id="e" attribute="#uname" operation="defined"/></rule></rsc_location>)");
  // Each change comes while the transition for the one before still runs.
  for (int i = 0; i < 9; ++i) {
    cluster->run_for(Milliseconds(21));
    cluster->configure("constraints",
                       fmt::format(R"(<rule id="r" score="{}"/>)", i % 2 == 0 ? "0" : "-INFINITY"));
    EXPECT_THAT(kinds(), testing::IsEmpty());
  }
  ASSERT_TRUE(cluster->settle());
  EXPECT_TRUE(runs("a"));
}

// The scheduler itself goes round here: the agent's start sets an attribute that bans it, and its stop clears
// it.
TEST_F(SettlingTest, ACircleThroughAnAgentsAttributeIsStoppedAndTriedAgainLater) {
  cluster->called = [&](const std::string& node, const std::string& resource, const std::string& action,
                        const auto&) {
    if (resource == "d" && action != "monitor")
      cluster->node(node).set_attribute(node, "busy", action == "start" ? "1" : "", false,
                                        [](const auto&) {});
  };
  cluster->configure("configuration", R"(<configuration><resources>
      <primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints>
      <rsc_location id="l" rsc="d"><rule id="r" score="-INFINITY" boolean-op="or">
        <expression id="e" attribute="busy" operation="defined"/>
        <expression id="f" attribute="#uname" operation="ne" value="n2"/></rule></rsc_location>
    </constraints></configuration>)");
  ASSERT_TRUE(cluster->settle());
  EXPECT_THAT(kinds(), testing::ElementsAre(HoldupKind::kCycle));
  EXPECT_TRUE(runs("d"));
  const std::size_t starts = count("n2 d start");
  for (const auto& [wait, more] :
       {std::pair(55, 0U), std::pair(10, 1U), std::pair(105, 1U), std::pair(20, 2U)}) {
    cluster->run_for(Seconds(wait));
    EXPECT_EQ(count("n2 d start"), starts + more);
    EXPECT_TRUE(runs("d"));
  }
}

// The agent of `db` lowers its promotion score when it is promoted, and raises it when it is demoted.
class FlippingScores : public SettlingTest {
 protected:
  void configure_and_settle() {
    cluster->cloned = {"db"};
    cluster->called = [this](const std::string& node, const std::string& resource, const std::string& action,
                             const auto&) {
      if (resource != "db" || action == "monitor" || action == "stop") return;
      set(node, "master-db", action == "promote" ? "1" : "100");
      if (writes_time) set(node, "since", std::to_string(cluster->ran.size()));
    };
    cluster->configure("configuration", R"(<configuration><resources>
        <clone id="dbs"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes>
          <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone>
        <primitive id="ip" class="ocf" provider="pacemaker" type="Dummy">
          <operations><op id="ip-m" name="monitor" interval="10s"/></operations></primitive></resources><constraints>
        <rsc_colocation id="with" rsc="ip" with-rsc="dbs" with-rsc-role="Promoted" score="INFINITY"/>
        <rsc_order id="o" first="dbs" first-action="promote" then="ip" then-action="start"/>
      </constraints></configuration>)");
    ASSERT_TRUE(cluster->settle());
    ASSERT_THAT(kinds(), testing::ElementsAre(HoldupKind::kCycle));
  }
  void set(const std::string& node, const std::string& name, const std::string& value) {
    cluster->node(node).set_attribute(node, name, value, false, [](const auto&) {});
  }
  bool writes_time = false;
};

TEST_F(FlippingScores, TheDcRestsWithTheAddressRunningAndMonitored) {
  ASSERT_NO_FATAL_FAILURE(configure_and_settle());
  ASSERT_TRUE(runs("ip"));
  EXPECT_THAT(pengine::holdup_remedy(report().holdups[0], report()), testing::HasSubstr("promotion scores"));
  cluster->dies(*cluster->where("ip").begin(), "ip");
  cluster->run_for(Seconds(11));
  ASSERT_TRUE(cluster->settle());
  EXPECT_TRUE(runs("ip"));
}

TEST_F(FlippingScores, ATimestampDoesNotHideTheCircle) {
  writes_time = true;
  ASSERT_NO_FATAL_FAILURE(configure_and_settle());
  EXPECT_TRUE(runs("ip"));
}

TEST_F(SettlingTest, TheInputOfAHoldupThatComesBackIsSavedOnce) {
  stop_a_whenever_it_runs();
  const pengine::HoldupReport first = report();
  ASSERT_NE(first.input, "");
  cluster->ran.clear();
  cluster->node("n2").set_attribute("n2", "load", "1", false, [](const auto&) {});
  ASSERT_TRUE(cluster->settle());
  EXPECT_THAT(cluster->ran, testing::Not(testing::IsEmpty()));
  EXPECT_EQ(report(), first);
}

TEST_F(SettlingTest, AFailedUnfencingIsNotReportedAsAFailedFencing) {
  cluster->configure("crm_config",
                     R"(<cluster_property_set id="cib-bootstrap-options">)"
                     R"(<nvpair id="x" name="stonith-max-attempts" value="1"/></cluster_property_set>)");
  cluster->fence_exit = 1;
  cluster->planner = [](const cib::Document&, WallTime) {
    pengine::Plan plan;
    plan.graph.actions.push_back({.id = 1,
                                  .kind = pengine::Action::Kind::kCluster,
                                  .task = "stonith",
                                  .node = "n2",
                                  .attributes = {{"CRM_meta_stonith_action", "on"}}});
    plan.graph.synapses.emplace_back();
    return plan;
  };
  cluster->node("n1").recheck();
  cluster->run_for(Seconds(300));
  ASSERT_EQ(kinds().size(), 1U);
  EXPECT_THAT(pengine::holdup_cause(report().holdups[0]), testing::HasSubstr("unfencing of n2"));
  EXPECT_THAT(pengine::holdup_remedy(report().holdups[0], report()),
              testing::Not(testing::HasSubstr("--confirm")));
}

TEST_F(SettlingTest, APlanWithoutEffectIsRepeatedOnlyAtRechecks) {
  const cib::Document running = cluster->node("n1").cib().document().clone();
  plan_with([] { return Names{"a"}; });
  cluster->ran.clear();
  cluster->planner = [&, stop_a = cluster->planner](const cib::Document&, WallTime now) {
    return stop_a(running, now);
  };
  recheck();
  EXPECT_EQ(cluster->ran.size(), 2U);
  EXPECT_THAT(kinds(), testing::ElementsAre(HoldupKind::kNoProgress));
  cluster->run_for(std::chrono::minutes(16));
  EXPECT_EQ(cluster->ran.size(), 3U);
  EXPECT_THAT(kinds(), testing::ElementsAre(HoldupKind::kNoProgress));
}

TEST_F(SettlingTest, AViolationIsReportedOnEveryNodeUntilAPlanHasNone) {
  plan_a_violation();
  cluster->primitive("d");
  ASSERT_TRUE(cluster->settle());
  EXPECT_TRUE(runs("d")) << "the rest of the plan is carried out";
  for (const char* node : {"n1", "n2", "n3"}) {
    ASSERT_THAT(kinds(node), testing::ElementsAre(HoldupKind::kUnsafeAction));
    EXPECT_THAT(pengine::holdup_cause(report(node).holdups[0]), testing::HasSubstr("a second primary"));
    EXPECT_THAT(pengine::holdup_remedy(report(node).holdups[0], report(node)),
                testing::HasSubstr("pe-error-0.bz2 on n1"));
  }
  EXPECT_EQ(cluster->inputs.size(), 1U);
  use_the_scheduler();
  recheck();
  EXPECT_THAT(kinds(), testing::IsEmpty());
}

TEST_F(SettlingTest, TheNextDcReportsForItself) {
  plan_a_violation();
  recheck();
  cib::Document with_older_dc = cluster->node("n2").cib().document().clone();
  with_older_dc.root().attribute("dc-uuid") = "2";
  EXPECT_THAT(pengine::read_holdups(with_older_dc).holdups, testing::IsEmpty());
  cluster->crash("n1");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(report().dc, "n2");
  EXPECT_NE(report().input, "");
}

TEST_F(SettlingTest, FencingThatIsGivenUpIsReported) {
  cluster->configure("crm_config",
                     R"(<cluster_property_set id="cib-bootstrap-options">)"
                     R"(<nvpair id="x" name="stonith-max-attempts" value="2"/></cluster_property_set>)");
  cluster->fence_exit = 1;
  cluster->crash("n2");
  cluster->run_for(Seconds(300));
  EXPECT_THAT(report().holdups, testing::ElementsAre(pengine::Holdup{HoldupKind::kFencingAbandoned, "n2"}));
  cluster->fence_exit = 0;
  cluster->node("n1").recheck();
  ASSERT_TRUE(cluster->settle());
  EXPECT_THAT(kinds(), testing::IsEmpty());
}

TEST_F(SettlingTest, ActionsThatAreBlockedAreNoWork) {
  cluster->configure("constraints", R"(<rsc_order id="o" first="a" then="b"/>)");
  plan_with([] { return Names{"a"}; });
  EXPECT_FALSE(runs("b"));
  EXPECT_THAT(kinds(), testing::IsEmpty());
}

}  // namespace
}  // namespace systole::controller
