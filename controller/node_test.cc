// Nodes working together: starting, recovering, losing the DC, rejoining.
#include "controller/node.h"

#include "controller/dc/dc.h"
#include "controller/records/node_states.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

TEST_F(ClusterTest, ThreeNodesStartTogetherAndAreOnlineUnderOneDc) {
  cluster = std::make_unique<TestCluster>(3);
  for (const char* name : {"n3", "n1", "n2"}) cluster->boot(name);
  cluster->run_for(Seconds(1));
  for (const char* name : {"n1", "n2", "n3"}) {
    EXPECT_EQ(cluster->node(name).status().dc, "n1");
    for (const char* of : {"n1", "n2", "n3"}) EXPECT_EQ(cluster->state(of, "join", name), "member");
  }
  EXPECT_EQ(cluster->node("n1").status().state, "S_IDLE");
  EXPECT_EQ(cluster->node("n2").status().state, "S_NOT_DC");
  EXPECT_EQ(cluster->query("n2", "//nvpair[@name='cluster-infrastructure']/@value"), "corosync");
  EXPECT_EQ(cluster->query("n3", "//nodes/node[@id='2']/@uname"), "n2");
  EXPECT_TRUE(cluster->fenced.empty());
}

TEST_F(ClusterTest, AResourceIsProbedEverywhereStartedOnceAndWatched) {
  start();
  cluster->primitive("r", Seconds(10));
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
  EXPECT_EQ(cluster->query("n3", "//node_state[@uname='n2']//lrm_rsc_op[@id='r_last_0']/@rc-code"), "7");
  EXPECT_EQ(cluster->query("n3", "//node_state[@uname='n1']//lrm_rsc_op[@id='r_last_0']/@operation"),
            "start");
  EXPECT_EQ(cluster->query("n2", "//node_state[@uname='n1']//lrm_rsc_op[@id='r_monitor_10000']/@rc-code"),
            "0");
  EXPECT_EQ(count("n1 r start"), 1U);
}

TEST_F(ClusterTest, AMonitorThatFailsIsCountedAndTheResourceRecovered) {
  start();
  cluster->primitive("r", Seconds(10));
  ASSERT_TRUE(cluster->settle());
  cluster->dies("n1", "r");
  cluster->run_for(Seconds(11));
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
  EXPECT_EQ(count("n1 r start"), 2U);
  EXPECT_EQ(
      cluster->query("n2", "//node_state[@uname='n1']//nvpair[@name='fail-count-r#monitor_10000']/@value"),
      "1");
  EXPECT_EQ(cluster->query("n2", "//node_state[@uname='n1']//lrm_rsc_op[@id='r_last_failure_0']/@rc-code"),
            "7");
}

// Whether a failure has expired is judged by the DC's clock: by another it would be old at once, or never.
TEST_F(ClusterTest, AFailureIsStampedByTheDcsClockHoweverWrongTheNodesIs) {
  start();
  cluster->primitive("r", Seconds(10));
  ASSERT_TRUE(cluster->settle());
  cluster->crash("n1");
  ASSERT_TRUE(cluster->settle());
  cluster->clock_is_wrong("n2", -Seconds(7200));
  cluster->clock_is_wrong("n1", Seconds(40));
  cluster->boot("n1");
  ASSERT_TRUE(cluster->settle());
  cluster->configure("resources", R"(<primitive id="q" class="ocf" provider="test" type="T"/>)");
  ASSERT_TRUE(cluster->settle());
  const std::string at = cluster->where("r").empty() ? "" : *cluster->where("r").begin();
  const std::string dc = cluster->node("n3").status().dc;
  ASSERT_NE(at, dc);
  cluster->clock_is_wrong(at, Seconds(86400));  // Set after the DC was heard last.
  const std::map<std::string, int> wrong = {{"n1", 40}, {"n2", -7200}, {"n3", 0}};
  const auto now = epoch_seconds(cluster->loop.wall()) + wrong.at(dc);
  cluster->dies(at, "r");
  cluster->run_for(Seconds(11));
  const std::string path = "//node_state[@uname='" + at + "']";
  const std::string when =
      cluster->query("n3", path + "//lrm_rsc_op[@id='r_last_failure_0']/@last-rc-change");
  ASSERT_NE(when, "");
  EXPECT_NEAR(std::stod(when), static_cast<double>(now), 11.0);
  EXPECT_EQ(cluster->query("n3", path + "//nvpair[@name='last-failure-r#monitor_10000']/@value"), when);
}

TEST_F(ClusterTest, AFailedStartCountsAsInfinite) {
  start();
  cluster->fails_next("n1", "r", "start", 1);
  cluster->primitive("r");
  cluster->run_for(Seconds(2));
  EXPECT_EQ(cluster->query("n2", "//node_state[@uname='n1']//nvpair[@name='fail-count-r#start_0']/@value"),
            "INFINITY");
}

TEST_F(ClusterTest, ANodeThatDiesIsFencedBeforeItsResourceStartsElsewhere) {
  start();
  cluster->primitive("r", Seconds(10));
  ASSERT_TRUE(cluster->settle());
  cluster->crash("n1");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->fenced, std::vector<std::string>{"n1"});
  EXPECT_EQ(cluster->where("r"), Names{"n2"});
  EXPECT_EQ(cluster->node("n3").status().dc, "n2");
  EXPECT_EQ(cluster->state("n1", "expected", "n3"), "down");
  EXPECT_EQ(cluster->query("n3", "//node_state[@uname='n1']/lrm"), "");
}

TEST_F(ClusterTest, WhatFencingDidNotConfirmIsNotRecovered) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->fence_exit = 1;
  cluster->crash_daemon("n1");  // The service goes on.
  cluster->run_for(Seconds(30));
  EXPECT_GE(cluster->fenced.size(), 3U);  // Tried again and again, ever more seldom.
  EXPECT_LE(cluster->fenced.size(), 40U);
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
  EXPECT_EQ(cluster->state("n1", "expected", "n2"), "member");
  cluster->fence_exit = 0;
  cluster->run_for(Seconds(60));
  EXPECT_EQ(cluster->where("r"), Names{"n2"});
}

TEST_F(ClusterTest, ANodeThatCannotBeFencedHoldsUpNothingElse) {
  start(5);
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->fence_exit = 1;
  cluster->crash("n5");
  cluster->run_for(Seconds(130));     // The next attempt is far.
  cluster->agent_takes = Seconds(2);  // Longer than the device.
  cluster->node("n1").shutdown();
  cluster->run_for(Seconds(5));
  EXPECT_FALSE(cluster->up("n1"));
  EXPECT_TRUE(cluster->where("r").empty());
}

// Somebody may be at work on it.
TEST_F(ClusterTest, WhoIsConfirmedDownBeforeItsTurnIsNotFenced) {
  start(5);
  cluster->configure("crm_config", R"(<cluster_property_set id="cib-bootstrap-options">)"
                                   R"(<nvpair id="c" name="concurrent-fencing" value="false"/>)"
                                   R"(</cluster_property_set>)");
  ASSERT_TRUE(cluster->settle());
  cluster->fencing_takes = Seconds(5);
  cluster->crash("n4");
  cluster->crash("n5");
  cluster->run_for(Seconds(1));
  cluster->node("n2").fencer().confirm("n5", "root");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->fenced, std::vector<std::string>{"n4"});
  for (const char* name : {"n4", "n5"}) EXPECT_EQ(cluster->state(name, "expected", "n1"), "down");
}

// All members drop what is ordered meanwhile.
TEST_F(ClusterTest, WhatIsOrderedWhileTheCibIsAgreedOnAgainIsOrderedOnceMore) {
  start();
  cluster->planning = [&] {
    cluster->planning = nullptr;
    cluster->loop.after(std::chrono::microseconds(1950), [&] { agree_on_the_cib_again(); });
  };
  cluster->primitive("r");
  EXPECT_TRUE(cluster->settle(Seconds(5)));
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

// As old files say, and as people delete by hand.
TEST_F(ClusterTest, WhatIsSaidOfQuorumAndMembersIsPutRight) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  const auto ran = cluster->ran.size();
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.xml = R"(<cib have-quorum="0" dc-uuid="3"/>)";
  cluster->change(op);
  op = {};
  op.kind = cib::Op::Kind::kDelete;
  op.section = "status";
  op.xml = R"(<node_state id="2"/>)";
  cluster->change(op);
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->query("n1", "/cib/@have-quorum"), "1");
  EXPECT_EQ(cluster->query("n1", "/cib/@dc-uuid"), "1");
  EXPECT_EQ(cluster->state("n2", "join", "n1"), "member");
  EXPECT_TRUE(cluster->fenced.empty());
  EXPECT_EQ(cluster->where("r").size(), 1U);
  EXPECT_EQ(cluster->ran.size(), ran) << "nothing had to be done";
}

// What ran on n1 then runs on n2 now.
TEST_F(ClusterTest, AnOldStatusSectionMovesNothing) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cib::Op old;
  old.kind = cib::Op::Kind::kReplace;
  old.section = "status";
  old.xml = cluster->query("n1", "/cib/status");
  cluster->node("n1").shutdown();
  cluster->run_for(Seconds(2));
  cluster->boot("n1");
  ASSERT_TRUE(cluster->settle());
  ASSERT_EQ(cluster->where("r"), Names{"n2"});
  const auto ran = cluster->ran.size();
  cluster->change(old);
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->where("r"), Names{"n2"});
  EXPECT_EQ(cluster->ran.size(), ran) << "nothing had to be done";
}

// As old tools clean up.
TEST_F(ClusterTest, AHistoryThatAPersonErasesIsProbedAnew) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cib::Op op;
  op.kind = cib::Op::Kind::kDelete;
  op.xpath = "//node_state[@uname='n1']//lrm_resource[@id='r']";
  cluster->change(op);
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->query("n3", "//node_state[@uname='n1']//lrm_rsc_op[@id='r_last_0']/@operation"),
            "monitor");
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

// The DC before it had heard that n5 is off, and may not have got round to saying so in the document.
TEST_F(ClusterTest, WhoBecomesDcWhileANodeIsBeingFencedDoesNotFenceItAgain) {
  for (Duration late = Milliseconds(27); late < Milliseconds(31); late += std::chrono::microseconds(50)) {
    SCOPED_TRACE(late.count());
    start(5);
    cluster->crash("n1");
    ASSERT_TRUE(cluster->settle());
    cluster->crash("n5");
    while (cluster->fenced.size() < 2) ASSERT_TRUE(cluster->loop.step());
    cluster->run_for(late);
    cluster->boot("n1");
    ASSERT_TRUE(cluster->settle());
    EXPECT_EQ(cluster->fenced, (std::vector<std::string>{"n1", "n5"}));
  }
}

TEST_F(ClusterTest, ThePowerLossOfAResourcesNodeIsRecoveredQuickly) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->crash("n1");
  const Time lost = cluster->loop.now();
  while (!cluster->where("r").contains("n2")) ASSERT_TRUE(cluster->loop.step());
  // Fencing takes 30 ms here, a plan 2 ms.
  EXPECT_LT(cluster->loop.now() - lost, Milliseconds(60));
}

TEST_F(ClusterTest, TheDcsLossDuringATransitionLosesNoResultAndRunsNothingTwice) {
  start();
  cluster->agent_takes = Milliseconds(500);
  // Only n2 may run it: n1, the DC, is leaving when it is configured.
  cluster->primitive("r");
  cluster->run_for(Milliseconds(700));
  ASSERT_EQ(count("n1 r start"), 1U);
  cluster->crash("n1");
  cluster->run_for(Milliseconds(700));
  ASSERT_EQ(count("n2 r start"), 1U);  // Under way on n2, which is DC now.
  cluster->run_for(Milliseconds(100));
  cluster->boot("n1");  // A new view, and n1 is DC again, in the middle of the start.
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(count("n2 r start"), 1U);
  EXPECT_EQ(cluster->where("r").size(), 1U);
  EXPECT_EQ(cluster->query("n1", "//node_state[@uname='n2']//lrm_rsc_op[@id='r_last_0'][@op-status='-1']"),
            "");
}

TEST_F(ClusterTest, ANodeThatComesBackInANewLifeIsProbed) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->crash("n1");
  ASSERT_TRUE(cluster->settle());
  cluster->boot("n1");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->state("n1", "join", "n3"), "member");
  EXPECT_EQ(cluster->state("n1", "expected", "n3"), "member");
  EXPECT_EQ(cluster->query("n3", "//node_state[@uname='n1']//lrm_rsc_op[@id='r_last_0']/@operation"),
            "monitor");
  EXPECT_EQ(cluster->where("r"), Names{"n2"});
}

TEST_F(ClusterTest, ADaemonThatComesBackAtOnceFindsWhatStillRuns) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->crash_daemon("n1");
  cluster->boot("n1");  // Before anybody could fence it.
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
  EXPECT_EQ(count("n1 r start"), 1U);
}

// Of what is no longer configured a DC erases the history, as long as that does not say that it runs.
TEST_F(ClusterTest, WhatAnEarlierLifeStartedIsFoundAlsoIfItsHistoryIsErasedMeanwhile) {
  const std::string found = "//lrm_rsc_op[@id='r_last_0'][@operation='monitor'][@rc-code='0']/@on_node";
  // How long a new life takes to say that it runs.
  const auto look = [&](std::optional<Duration> erased_after) {
    cluster->crash_daemon("n1");
    cluster->boot("n1");
    const Time born = cluster->loop.now();
    if (erased_after) {
      cluster->run_for(*erased_after);
      wire::Action action;
      action.set_kind(wire::Action::DELETE);
      order(1, std::move(action));
    }
    while (cluster->query("n1", found).empty() && cluster->loop.now() < born + Seconds(2))
      cluster->run_for(std::chrono::microseconds(10));
    return cluster->loop.now() - born;
  };
  start(1);
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cib::Op op;
  op.kind = cib::Op::Kind::kDelete;
  op.section = "resources";
  op.xml = R"(<primitive id="r"/>)";
  cluster->change(op);  // The tests' planner stops only what is configured.
  ASSERT_EQ(cluster->where("r"), Names{"n1"});
  const Duration most = look({});
  ASSERT_LT(most, Seconds(1));
  // While its agent looks, and while the result is on its way.
  for (const Duration before : {Duration(Milliseconds(10)), Duration(std::chrono::microseconds(150))}) {
    EXPECT_EQ(look(most - before), most);
    EXPECT_EQ(look({}), most) << "the next life does not know of it";
  }
}

// As attributes do that an agent sets every few milliseconds.
TEST_F(ClusterTest, WhatIsDueBeginsHoweverOftenThePlanIsOutdated) {
  start();
  unsigned changes = 0;
  cluster->planning = [&] {
    cluster->node("n2").set_attribute("n2", "load", std::to_string(++changes), false,
                                      [](const Result<void>&) {});
  };
  cluster->primitive("r");
  cluster->run_for(Seconds(5));
  EXPECT_GT(changes, 10U);
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

// As a quorum device has it, which votes for the others in that moment.
TEST_F(ClusterTest, WhoLosesQuorumWhileItPlansShootsNobody) {
  start(4);
  cluster->partition({{"n1", "n2"}, {"n3", "n4"}});
  ASSERT_TRUE(cluster->settle());
  ASSERT_TRUE(cluster->fenced.empty());
  bool lost = false;
  cluster->planning = [&] {
    if (lost || cluster->query("n1", "/cib/@have-quorum") != "1") return;
    lost = true;
    // The plan comes back before the document says it.
    cluster->loop.after(std::chrono::microseconds(1950), [&] { cluster->give_vote("n1", false); });
  };
  cluster->give_vote("n1", true);
  cluster->run_for(Seconds(10));
  EXPECT_TRUE(lost);
  EXPECT_TRUE(cluster->fenced.empty());
}

TEST_F(ClusterTest, ANodeThatNeverSawTheOthersDoesNotActAloneAndCanBeStopped) {
  cluster = std::make_unique<TestCluster>(3);
  cluster->boot("n1");
  cluster->run_for(Seconds(5));
  EXPECT_EQ(cluster->node("n1").status().dc, "");
  EXPECT_EQ(cluster->node("n1").cib().version(), cib::Version{});
  cluster->node("n1").shutdown();
  cluster->run_for(Seconds(1));
  EXPECT_FALSE(cluster->up("n1"));
}

TEST_F(ClusterTest, NodesNeverSeenAreFencedOnlyAfterDcDeadtime) {
  cluster = std::make_unique<TestCluster>(3);
  cluster->boot("n1");
  cluster->boot("n2");
  cluster->run_for(Seconds(1));
  configure_fencing(true);
  cluster->primitive("r");
  cluster->run_for(Seconds(18));
  EXPECT_TRUE(cluster->fenced.empty());
  EXPECT_TRUE(cluster->where("r").empty());
  cluster->run_for(Seconds(2));
  EXPECT_EQ(cluster->fenced, std::vector<std::string>{"n3"});
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

TEST_F(ClusterTest, AThirdNodeThatStartsALittleLaterIsNotShot) {
  cluster = std::make_unique<TestCluster>(3);
  cluster->boot("n1");
  cluster->boot("n2");
  cluster->run_for(Seconds(3));
  cluster->boot("n3");
  cluster->run_for(Seconds(1));
  EXPECT_EQ(cluster->node("n1").status().state, "S_IDLE");
  cluster->run_for(Seconds(10));
  EXPECT_TRUE(cluster->fenced.empty());
}

TEST_F(ClusterTest, APartThatComesBackSaysWhatItReallyRuns) {
  start(3, false);
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  bool set = false;
  cluster->node("n3").set_attribute("n3", "pingd", "100", false,
                                    [&](const Result<void>& r) { set = r.has_value(); });
  ASSERT_TRUE(cluster->settle());
  ASSERT_TRUE(set);
  cluster->partition({{"n1", "n2"}, {"n3"}});
  cluster->run_for(Seconds(5));
  EXPECT_EQ(cluster->state("n3", "in_ccm", "n1"), "false");
  cluster->partition({});
  ASSERT_TRUE(cluster->settle());
  for (const char* name : {"n1", "n2", "n3"}) {
    EXPECT_EQ(cluster->state("n3", "join", name), "member");
    EXPECT_EQ(cluster->query(name, "//node_state[@uname='n3']//nvpair[@name='pingd']/@value"), "100");
    EXPECT_EQ(cluster->query(name, "//node_state[@uname='n3']//lrm_rsc_op[@id='r_last_0']/@rc-code"), "7");
  }
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

// Its storage was taken from it and nothing else.
TEST_F(ClusterTest, WhoComesBackAfterFabricFencingIsToBeUnfenced) {
  start();
  const auto unfenced = [&](const char* where) {
    return cluster->query(where, "//node_state[@uname='n3']//nvpair[@name='#node-unfenced']/@value");
  };
  cluster->node("n3").set_attribute("n3", "#node-unfenced", "1700000000", false, [](const Result<void>&) {});
  ASSERT_TRUE(cluster->settle());
  ASSERT_EQ(unfenced("n1"), "1700000000");
  cluster->fence_lies = true;
  cluster->partition({{"n1", "n2"}, {"n3"}});
  cluster->run_for(Seconds(20));
  ASSERT_EQ(cluster->fenced, std::vector<std::string>{"n3"});
  ASSERT_EQ(unfenced("n1"), "");
  cluster->partition({});
  ASSERT_TRUE(cluster->settle());
  for (const char* name : {"n1", "n3"}) EXPECT_EQ(unfenced(name), "0");
  EXPECT_TRUE(cluster->up("n3"));
}

// Whatever the moment: before the documents are one, before the node has said what runs there, or after.
TEST_F(ClusterTest, WhatChangesWhileANodeRejoinsIsNotLost) {
  const auto none = [](const Result<void>&) {};
  for (Duration early{}; early < Milliseconds(1); early += std::chrono::microseconds(50)) {
    SCOPED_TRACE(early.count());
    start(3, false);
    for (const char* name : {"old", "gone"}) cluster->node("n1").set_attribute("n1", name, "1", false, none);
    cluster->node("n1").set_attribute("n1", "gone too", "1", false, none, true);
    cluster->agent_takes = Milliseconds(100);
    cluster->fails_next("n1", "r", "start", 1);
    cluster->primitive("r");
    while (count("n1 r start") == 0) ASSERT_TRUE(cluster->loop.step());
    cluster->run_for(Milliseconds(99) - early);
    cluster->partition({{"n1"}, {"n2", "n3"}});
    cluster->run_for(Milliseconds(1));
    cluster->partition({});
    cluster->run_for(early);
    cluster->node("n1").set_attribute("n1", "here", "1", false, none);
    cluster->node("n2").set_attribute("n1", "there", "1", false, none);
    cluster->node("n2").set_attribute("n1", "gone", "", false, none);
    cluster->node("n2").set_attribute("n1", "gone too", "", false, none);
    cluster->node("n2").set_attribute("n1", "agents'", "1", false, none, true);
    ASSERT_TRUE(cluster->settle());
    const std::string pair = "//node_state[@uname='n1']//nvpair[@name='{}']/@value";
    for (const char* name : {"old", "here", "there"})
      EXPECT_EQ(cluster->query("n3", fmt::format(fmt::runtime(pair), name)), "1") << name;
    EXPECT_EQ(cluster->query("n3", "//node_state[@uname='n1']//*[@id='private-1']/nvpair/@value"), "1");
    EXPECT_EQ(cluster->query("n3", fmt::format(fmt::runtime(pair), "fail-count-r#start_0")), "INFINITY");
    for (const char* name : {"gone", "gone too"})
      EXPECT_EQ(cluster->query("n3", fmt::format(fmt::runtime(pair), name)), "") << name;
  }
}

TEST_F(ClusterTest, ACleanupErasesAndTheResourceIsProbedAnew) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  bool done = false;
  cluster->node("n2").cleanup("r", "n1", [&](const Result<void>& r) { done = r.has_value(); });
  cluster->run_for(Seconds(1));
  EXPECT_TRUE(done);
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->query("n3", "//node_state[@uname='n1']//lrm_rsc_op[@id='r_last_0']/@operation"),
            "monitor");
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
  EXPECT_EQ(count("n1 r start"), 1U);
}

TEST_F(ClusterTest, AllIsCleanedUpHoweverMuchThatIs) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.section = "status";
  op.client = clients::kPending;  // Not somebody's, whom nobody would believe.
  for (int i = 0; i < 1000; ++i) op.xml += fmt::format(R"(<lrm_resource id="resource{}"/>)", i);
  op.xml = fmt::format(
      R"(<node_state id="2"><lrm id="2"><lrm_resources>{}</lrm_resources></lrm></node_state>)", op.xml);
  cluster->change(op);
  ASSERT_EQ(cluster->query("n1", "//lrm_resource[@id='resource7']/@id"), "resource7");
  std::optional<bool> done;
  cluster->node("n3").cleanup("", "", [&](const Result<void>& r) { done = r.has_value(); });
  cluster->run_for(Seconds(1));
  EXPECT_EQ(done, true);
  EXPECT_EQ(cluster->query("n1", "//lrm_resource[@id='resource7']/@id"), "");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->query("n3", "//node_state[@uname='n1']//lrm_rsc_op[@id='r_last_0']/@operation"),
            "monitor");
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

TEST_F(ClusterTest, ACleanupCountsNoOtherResourcesFailureAgain) {
  start();
  cluster->primitive("a");
  cluster->primitive("b", Milliseconds(300));
  ASSERT_TRUE(cluster->settle());
  cluster->hanging = {"n1 c start"};  // The recovery of b waits for its end.
  cluster->primitive("c");
  cluster->configure("constraints", R"(<rsc_order id="o" first="c" then="b" kind="Optional"/>)");
  cluster->run_for(Milliseconds(500));
  cluster->dies("n1", "b");
  cluster->run_for(Seconds(1));
  const std::string failures = "//node_state[@uname='n1']//nvpair[@name='fail-count-b#monitor_300']/@value";
  ASSERT_EQ(cluster->query("n2", failures), "1");
  cluster->node("n2").cleanup("a", "n1", [](const Result<void>&) {});
  cluster->run_for(Seconds(1));
  EXPECT_EQ(cluster->query("n2", failures), "1");
  cluster->node("n2").cleanup("b", "n1", [](const Result<void>&) {});
  cluster->run_for(Milliseconds(10));
  EXPECT_EQ(cluster->query("n2", failures), "");
  cluster->run_for(Seconds(1));
  EXPECT_EQ(cluster->query("n2", failures), "1");  // It still fails.
}

TEST_F(ClusterTest, AnErasedFailureDoesNotComeBackWithItsNode) {
  start();
  cluster->primitive("r", Milliseconds(300));
  ASSERT_TRUE(cluster->settle());
  cluster->fails_next("n1", "r", "monitor", 1);
  cluster->run_for(Seconds(1));
  const std::string failure = "//node_state[@uname='n1']//lrm_rsc_op[@id='r_last_failure_0']";
  ASSERT_EQ(cluster->query("n2", failure + "/@rc-code"), "1");
  cib::Op op;  // As a DC clears a fail count.
  op.kind = cib::Op::Kind::kDeleteAll;
  op.xpath = "/cib/status" + failure;
  op.client = clients::kCleanup;
  cluster->change(std::move(op));
  ASSERT_EQ(cluster->query("n2", failure + "/@rc-code"), "");
  cluster->fence_exit = 1;
  cluster->partition({{"n1"}, {"n2", "n3"}});
  cluster->run_for(Seconds(1));
  cluster->partition({{"n1", "n2", "n3"}});
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->query("n2", failure + "/@rc-code"), "");
}

TEST_F(ClusterTest, WhoeverWaitsForAStableClusterHearsOfItFromTheDc) {
  start();
  cluster->primitive("r");
  bool idle = false;
  cluster->node("n3").when_idle([&] { idle = true; });
  cluster->run_for(Milliseconds(15));
  EXPECT_FALSE(idle);
  cluster->run_for(Seconds(1));
  EXPECT_TRUE(idle);
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

TEST_F(ClusterTest, APersonsWordThatANodeIsOffCounts) {
  start();
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  cluster->fence_exit = 1;
  cluster->crash("n1");
  cluster->run_for(Seconds(2));
  EXPECT_TRUE(cluster->where("r").empty());
  cluster->node("n3").fencer().confirm("n1", "root");
  cluster->run_for(Seconds(2));
  EXPECT_EQ(cluster->where("r"), Names{"n2"});
}

}  // namespace
}  // namespace systole::controller
