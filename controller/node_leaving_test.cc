// Nodes that leave: in order, without a DC, or because they count as fenced.
#include "controller/dc/dc.h"
#include "controller/records/node_states.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

TEST_F(ClusterTest, ANodeThatIsStoppedHandsOverAndIsNotFenced) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->node("n1").shutdown();
  EXPECT_EQ(cluster->node("n1").status().state, "S_STOPPING");
  cluster->run_for(Seconds(2));
  EXPECT_FALSE(cluster->up("n1"));
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->where("r"), Names{"n2"});
  EXPECT_TRUE(cluster->fenced.empty());
  EXPECT_EQ(cluster->state("n1", "expected", "n3"), "down");
  cluster->boot("n1");
  ASSERT_TRUE(cluster->settle());
  EXPECT_TRUE(cluster->up("n1"));  // The wish to stop was of its former life.
  EXPECT_EQ(cluster->query("n2", "//node_state[@uname='n1']//nvpair[@name='shutdown']"), "");
}

TEST_F(ClusterTest, ADaemonThatIsBackBeforeTheNextViewDoesNotObeyItsPredecessorsWishToStop) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->node("n3").shutdown();
  for (int i = 0; i < 1000 && cluster->query("n2", "//nvpair[@name='shutdown']").empty(); ++i)
    cluster->run_for(std::chrono::microseconds(100));
  cluster->boot("n3");
  // It is applied as soon as the new view has one CIB.
  for (int i = 0; i < 200; ++i) {
    cluster->node("n2").cib().submit({.kind = cib::Op::Kind::kModify,
                                      .section = "status",
                                      .xml = fmt::format(R"(<node_state id="2" count="{}"/>)", i)},
                                     [](const auto&) {});
    cluster->run_for(Milliseconds(1));
  }
  cluster->run_for(Seconds(10));
  ASSERT_TRUE(cluster->up("n3"));
  EXPECT_FALSE(cluster->node("n3").status().state == std::string("S_STOPPING"));
}

TEST_F(ClusterTest, WhatWaitsForANodeThatWasStoppedDoesSoUntilItHasStartedThere) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  const std::string lock = "//node_state[@uname='n1']//lrm_resource[@id='r']/@shutdown-lock";
  cluster->node("n1").shutdown();
  cluster->run_for(Seconds(2));
  ASSERT_FALSE(cluster->up("n1"));
  EXPECT_EQ(cluster->query("n2", lock), "1234");
  cluster->boot("n1");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->state("n1", "join", "n2"), "member");
  EXPECT_EQ(cluster->query("n2", lock), "1234") << "it said what runs there, and was probed";
  cluster->node("n2").shutdown();  // The tests' planner has moved it there.
  cluster->run_for(Seconds(2));
  ASSERT_EQ(cluster->where("r"), Names{"n1"});
  EXPECT_EQ(cluster->query("n3", lock), "0");
}

TEST_F(ClusterTest, WhatHasWaitedForANodeLongEnoughDoesNoMoreAndIsStillKnownToBeStoppedThere) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->node("n1").shutdown();
  cluster->run_for(Seconds(2));
  cluster->configure("crm_config",
                     R"(<cluster_property_set id="cib-bootstrap-options">)"
                     R"(<nvpair id="l" name="shutdown-lock-limit" value="true"/></cluster_property_set>)");
  ASSERT_TRUE(cluster->settle());
  const std::string history = "//node_state[@uname='n1']//lrm_resource[@id='r']";
  EXPECT_EQ(cluster->query("n2", history + "/@shutdown-lock"), "0");
  EXPECT_EQ(cluster->query("n2", history + "/lrm_rsc_op/@operation"), "stop");
}

TEST_F(ClusterTest, AWishToStopThatTheDocumentHasLostIsSaidAgain) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->agent_takes = Milliseconds(1500);  // The stop on n1, meanwhile the wish gets lost.
  cluster->node("n1").shutdown();
  cluster->run_for(Milliseconds(100));
  cib::Op forget;
  forget.kind = cib::Op::Kind::kDeleteAll;
  forget.xpath = "//node_state[@uname='n1']//nvpair[@name='shutdown']";
  cluster->change(std::move(forget));
  ASSERT_EQ(cluster->query("n2", "//nvpair[@name='shutdown']"), "");
  cluster->run_for(Seconds(8));
  EXPECT_FALSE(cluster->up("n1"));
}

TEST_F(ClusterTest, WhoLeavesWhileItGivesAnotherNodePowerDoesThatFirst) {
  start();
  cluster->crash("n3");
  ASSERT_TRUE(cluster->settle());
  cluster->fencing_takes = Seconds(5);
  stonith::Request request;
  request.target = "n3";
  request.action = "on";
  cluster->node("n1").fencer().fence(request, nullptr);
  cluster->run_for(Milliseconds(100));
  cluster->node("n1").shutdown();
  cluster->run_for(Seconds(4));
  EXPECT_TRUE(cluster->up("n1"));
  EXPECT_EQ(cluster->state("n1", "expected", "n2"), "down");  // The others need not wait for that.
  cluster->run_for(Seconds(2));
  EXPECT_FALSE(cluster->up("n1"));
}

TEST_F(ClusterTest, TheLastNodeCanStopToo) {
  start(1);
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->node("n1").shutdown();
  cluster->run_for(Seconds(5));
  EXPECT_FALSE(cluster->up("n1"));
  EXPECT_TRUE(cluster->where("r").empty());
}

// They run elsewhere in a moment. One that hangs, in its start or its stop, must not keep the others running.
TEST_F(ClusterTest, ANodeThatWasFencedAndIsAliveStopsAllThatItCanAtOnce) {
  start();
  for (const char* resource : {"r1", "r2", "r3"}) cluster->primitive(resource);
  ASSERT_TRUE(cluster->settle());
  cluster->hanging = {"n1 r3 stop", "n1 r4 start"};
  cluster->primitive("r4");
  cluster->run_for(Seconds(1));
  ASSERT_EQ(cluster->running("n1"), (Names{"r1", "r2", "r3", "r4"}));
  cluster->fence_lies = true;
  stonith::Request request;
  request.target = "n1";
  request.action = "off";
  cluster->node("n2").fencer().fence(request, nullptr);
  cluster->run_for(Seconds(1));
  EXPECT_EQ(cluster->running("n1"), Names{"r3"});
  EXPECT_TRUE(cluster->up("n1"));
  cluster->run_for(Seconds(12));  // It gives the stop up after 10 s, and then reports its survival.
  EXPECT_FALSE(cluster->up("n1"));
  cluster->twice = false;  // So it is with a device that lies.
}

TEST_F(ClusterTest, WithoutADcAStopThatHangsDoesNotKeepTheOthersRunning) {
  start();
  cluster->crash("n1");
  ASSERT_TRUE(cluster->settle());
  for (const char* resource : {"r1", "r2", "r3"}) cluster->primitive(resource);
  ASSERT_TRUE(cluster->settle());
  ASSERT_EQ(cluster->running("n2"), (Names{"r1", "r2", "r3"}));
  cluster->boot_mute("n1");
  cluster->hanging = {"n2 r3 stop"};
  cluster->node("n2").shutdown();
  cluster->run_for(Seconds(90));
  EXPECT_EQ(cluster->running("n2"), Names{"r3"});
  EXPECT_FALSE(cluster->up("n2"));
}

// Its configuration went with it, and that said how long it may take.
TEST_F(ClusterTest, WhatIsDeletedWhileItRunsMayStopAsLongAsItsStartMightHaveTaken) {
  start();
  cluster->configure("resources",
                     R"(<primitive id="r" class="ocf" provider="pacemaker" type="Dummy">)"
                     R"(<operations><op id="r-s" name="start" timeout="300000"/></operations></primitive>)");
  ASSERT_TRUE(cluster->settle());
  ASSERT_EQ(cluster->where("r"), Names{"n1"});
  cib::Op op;
  op.kind = cib::Op::Kind::kDelete;
  op.section = "resources";
  op.xml = R"(<primitive id="r"/>)";
  cluster->change(op);
  cluster->agent_takes = Seconds(250);
  wire::Action stop;
  stop.set_task("stop");
  stop.set_timeout_ms(20'000);
  order(1, std::move(stop));
  cluster->run_for(Seconds(251));
  EXPECT_TRUE(cluster->where("r").empty());
  EXPECT_EQ(cluster->query("n2", "//lrm_rsc_op[@id='r_last_failure_0']"), "");
}

TEST_F(ClusterTest, WithoutADcWhatIsNotManagedRunsOn) {
  for (const bool node_in_maintenance : {false, true}) {
    start();
    cluster->crash("n1");
    ASSERT_TRUE(cluster->settle());
    for (const char* resource : {"r1", "r2", "r3"}) cluster->primitive(resource);
    cluster->configure(
        "resources",
        R"(<primitive id="r2"><meta_attributes id="r2-m"><nvpair id="r2-u" name="is-managed" value="false"/>)"
        R"(</meta_attributes></primitive>)");
    if (node_in_maintenance)
      cluster->node("n2").set_attribute("n2", "maintenance", "true", true, [](const Result<void>&) {});
    ASSERT_TRUE(cluster->settle());
    const Names all{"r1", "r2", "r3"};
    ASSERT_EQ(cluster->running("n2"), all);
    cluster->boot_mute("n1");
    cluster->node("n2").shutdown();
    cluster->run_for(Seconds(90));
    EXPECT_EQ(cluster->running("n2"), node_in_maintenance ? all : Names{"r2"});
    EXPECT_FALSE(cluster->up("n2"));
  }
}

TEST_F(ClusterTest, AStopMayTakeItsTimeHoweverLongTheNodeHasBeenLeaving) {
  start();
  cluster->configure("resources",
                     R"(<primitive id="r" class="ocf" provider="pacemaker" type="Dummy">)"
                     R"(<operations><op id="r-s" name="stop" timeout="3600000"/></operations></primitive>)");
  ASSERT_TRUE(cluster->settle());
  ASSERT_EQ(cluster->where("r"), Names{"n1"});
  cluster->agent_takes = Seconds(3000);
  cluster->node("n1").shutdown();
  cluster->run_for(Seconds(2990));
  EXPECT_TRUE(cluster->up("n1"));
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
  cluster->agent_takes = Milliseconds(20);
  cluster->run_for(Seconds(20));
  EXPECT_FALSE(cluster->up("n1"));
  EXPECT_EQ(cluster->where("r"), Names{"n2"});
  EXPECT_TRUE(cluster->fenced.empty());
}

// The DC waits for a start that hangs, and would for an hour.
TEST_F(ClusterTest, ANodeLeavesByItselfAfterShutdownEscalation) {
  start();
  cluster->configure("crm_config",
                     R"(<cluster_property_set id="cib-bootstrap-options">)"
                     R"(<nvpair id="e" name="shutdown-escalation" value="10s"/></cluster_property_set>)");
  cluster->hanging = {"n1 r start"};
  cluster->configure("resources",
                     R"(<primitive id="r" class="ocf" provider="pacemaker" type="Dummy">)"
                     R"(<operations><op id="r-s" name="start" timeout="3600000"/></operations></primitive>)");
  cluster->run_for(Seconds(1));
  cluster->node("n1").shutdown();
  cluster->run_for(Seconds(9));
  EXPECT_TRUE(cluster->up("n1"));
  cluster->run_for(Seconds(3));
  EXPECT_FALSE(cluster->up("n1"));
}

}  // namespace
}  // namespace systole::controller
