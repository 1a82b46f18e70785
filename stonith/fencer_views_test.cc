// Fencing while members come and go: requests, orders and lives of nodes over views, and minorities.
#include "stonith/guard.h"
#include "stonith/testing/test_cluster.h"

namespace systole::stonith {
namespace {

using Calls = std::vector<std::string>;

TEST(Fencer, WhenTheExecutorLeavesAnotherTakesOver) {
  TestCluster c(5, device("pdu", {}));
  c.plant.devices["pdu"].time = Seconds(2);
  c.view({1, 2, 3, 5});
  c.fence(2, c.request("n4"));
  c.time.run(Milliseconds(500));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n4"});
  c.nodes[1]->processes->dead = true;
  c.view({2, 3, 5});
  c.time.run(Seconds(10));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu off n4", "n2 pdu off n4"}));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
  EXPECT_EQ(c.answers[0].executed_by, "n2");
}

TEST(Fencer, WhoHasLostItsMajoritySinceItWasAskedStops) {
  TestCluster c(3, device("ipmi", {}) + device("pdu", {}),
                R"(<fencing-level id="l1" target="n3" index="1" devices="ipmi"/>)"
                R"(<fencing-level id="l2" target="n3" index="2" devices="pdu"/>)");
  c.plant.devices["ipmi"].hangs = true;
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Milliseconds(500));
  c.view({1});
  c.time.run(Seconds(30));
  EXPECT_EQ(c.plant.calls, Calls{"n1 ipmi off n3"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
  EXPECT_NE(c.answers[0].reason.find("lost the majority"), std::string::npos) << c.answers[0].reason;
}

// Its end is what was wanted. Had a cut parted the two, only one of them may go on.
TEST(Fencer, TheDeathOfOneOfTwoNodesDoesNotCallOffTheShotThatItDiesOf) {
  const struct {
    const char* delay;
    unsigned asks, target;
  } cases[] = {
      {"0s", 1, 2}, {"0s", 2, 1}, {"0s", 1, 1}, {"n1:0s;n2:3s", 1, 2}, {"n1:0s;n2:3s", 2, 1},
  };
  for (const auto& [delay, asks, target] : cases) {
    SCOPED_TRACE(fmt::format("n{} asks for n{}, delays {}", asks, target, delay));
    TestCluster c(2, device("pdu", {{"pcmk_delay_base", delay}}));
    c.plant.devices["pdu"].time = Seconds(2);
    c.fence(asks, c.request(fmt::format("n{}", target), "reboot"));
    while (c.plant.calls.empty()) c.time.run(Milliseconds(100));
    const unsigned left = 3 - target;
    c.view({left});
    c.time.run(Milliseconds(1900));
    const std::string off = fmt::format("n{} pdu off n{}", left, target);
    EXPECT_EQ(c.plant.calls.size(), 1U);
    c.time.run(Seconds(30));
    EXPECT_EQ(c.plant.calls, (Calls{off, fmt::format("n{} pdu on n{}", left, target)}));
    ASSERT_EQ(c.nodes[left]->outcomes.size(), 1U);
    EXPECT_TRUE(c.nodes[left]->outcomes[0].succeeded) << c.nodes[left]->outcomes[0].reason;
  }
}

// It cannot know whether the other still is at it.
TEST(Fencer, WhoAskedTheOtherOfTwoForItsOwnFencingGoesSecond) {
  TestCluster c(2, device("pdu", {}));
  c.take_turns();
  c.plant.devices["pdu"].hangs = true;
  c.fence(1, c.request("n1"));
  c.time.run(Seconds(1));
  c.view({1});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(43));  // Its next turn comes after its own and the other's, 22 s each.
  EXPECT_EQ(c.plant.calls, Calls{"n2 pdu off n1"});
  c.time.run(Seconds(2));
  EXPECT_EQ(c.plant.calls, (Calls{"n2 pdu off n1", "n1 pdu off n2"}));
}

// The device may still carry out the order, so its target lets a turn pass.
TEST(Fencer, AfterAnAttemptThatWasCalledOffItsTargetWaitsForTheDevicesTimeout) {
  for (const unsigned left : {1U, 2U})
    for (const Seconds together : {Seconds(1), Seconds(20), Seconds(30)}) {
      SCOPED_TRACE(fmt::format("n{} is alone after {} s", left, together.count()));
      TestCluster c(2, device("pdu", {}));
      c.take_turns();
      c.plant.devices["pdu"].time = Seconds(5);
      c.view({2});
      c.fence(2, c.request("n1"));
      c.time.run(Seconds(23));
      ASSERT_EQ(c.plant.calls, Calls{"n2 pdu off n1"});
      c.view({1, 2});
      c.time.run(together);
      c.view({left});
      c.fence(left, c.request(fmt::format("n{}", 3 - left)));
      Milliseconds waited{};
      for (; c.plant.calls.size() < 2 && waited < Seconds(60); waited += Milliseconds(10))
        c.time.run(Milliseconds(10));
      const Milliseconds due = Seconds(left == 2 ? 22 : together < Seconds(22) ? 44 : 0);
      EXPECT_LT(std::chrono::abs(waited - due).count(), 200) << waited.count();
    }
}

// The quorum has passed to the target of an order that a slow device may still carry out.
TEST(Fencer, WithAQuorumDeviceAndTurnsAnEarlierOrderGetsTheDevicesWholeTimeout) {
  for (const bool turns : {false, true}) {
    TestCluster c(2, device("pdu", {}));
    if (turns) c.take_turns();
    c.plant.devices["pdu"].hangs = true;
    c.fence(1, c.request("n1"));
    c.time.run(Seconds(1));
    c.view({1});
    c.nodes[1]->fencer->on_quorum(true, true);
    c.fence(1, c.request("n2"));
    c.time.run(Seconds(turns ? 21 : 9));
    EXPECT_EQ(c.plant.calls, Calls{"n2 pdu off n1"}) << turns;
    c.time.run(Seconds(2));
    EXPECT_EQ(c.plant.calls, (Calls{"n2 pdu off n1", "n1 pdu off n2"})) << turns;
  }
}

TEST(Fencer, WhoStopsGivesBackThePowerThatItHasCutForAReboot) {
  TestCluster c(3, device("pdu-a", {}) + device("pdu-b", {}),
                R"(<fencing-level id="l1" target="n3" index="1" devices="pdu-a,pdu-b"/>)");
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  while (c.plant.calls.size() < 2) c.time.run(Milliseconds(1));
  c.view({1, 2, 3});
  c.time.run(Seconds(30));
  // The second may be off already, though its agent has not said so.
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu-a off n3", "n1 pdu-b off n3", "n1 pdu-a on n3", "n1 pdu-b on n3"}));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
}

// Of two feeds they may have taken one for off already, and be at the next: unless the feeds tell. By one the
// node is down whatever follows, and without it there may never be a quorum again.
TEST(Fencer, WhoIsCutOffFromTheOthersGivesBackPowerWhereThatMisleadsNobody) {
  const struct {
    const char* agent;
    bool two, gives;
  } cases[] = {{"fence_fake", false, true}, {"fence_fake", true, true}, {"fence_plain", true, false}};
  for (const auto& [agent, two, gives] : cases)
    for (const bool by_view : {true, false}) {
      SCOPED_TRACE(fmt::format("{} {} {}", agent, two, by_view));
      TestCluster c(3, device("pdu", {}, agent) + (two ? device("pdu-b", {}, agent) : ""),
                    two ? R"(<fencing-level id="l1" target="n3" index="1" devices="pdu,pdu-b"/>)" : "");
      c.view({1, 2});
      c.fence(1, c.request("n3", "reboot"));
      while (c.plant.off.empty()) c.time.run(Duration(Milliseconds(1)) / 4);
      if (by_view) {
        c.view({1});
      } else {
        c.nodes[1]->fencer->on_quorum(false);
      }
      c.time.run(Milliseconds(150));
      EXPECT_EQ(std::count(c.plant.calls.begin(), c.plant.calls.end(), "n1 pdu on n3"), gives ? 1 : 0);
    }
}

// The others do not read such a feed again, so they would not notice that it has come on.
TEST(Fencer, AnOutvotedNodeRestoresNoFeedWhoseOffIsRenamed) {
  TestCluster c(3, device("pdu", {{"pcmk_off_action", "halt"}}) + device("pdu-b", {}),
                R"(<fencing-level id="l1" target="n3" index="1" devices="pdu,pdu-b"/>)");
  c.plant.devices["pdu-b"].hangs = true;
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.time.run(Seconds(1));
  c.view({1});
  c.time.run(Seconds(30));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu halt n3", "n1 pdu-b off n3"}));
}

// The CIB still has a node that was removed, and both devices wait alike.
TEST(Fencer, TheHigherOfTwoWaitsLongerWhateverElseIsConfigured) {
  for (const char* const delay : {"0s", "5s"}) {
    SCOPED_TRACE(delay);
    TestCluster c(3, device("pdu", {{"pcmk_delay_base", delay}}));
    c.take_turns();
    for (const unsigned id : {1U, 2U}) c.nodes[id]->fencer->set_nodes({NodeId{1}, NodeId{2}});
    c.view({2});
    c.fence(2, c.request("n1"));
    const Duration wait = std::string_view(delay) == "0s" ? Duration{} : Duration(Seconds(5));
    c.time.run(2 * wait + Seconds(22) - Milliseconds(100));  // The other's turn, then its own delay.
    EXPECT_TRUE(c.plant.off.empty());
    c.time.run(Seconds(2));
    EXPECT_FALSE(c.plant.off.empty());
  }
}

TEST(Fencer, ARemovedNodeIsFencedWithoutWaitingForATurn) {
  TestCluster c(3, device("pdu", {}));
  c.take_turns();
  c.nodes[2]->fencer->set_nodes({NodeId{1}, NodeId{2}});
  c.view({2});
  c.fence(2, c.request("n3"));
  c.time.run(Seconds(2));
  EXPECT_FALSE(c.plant.off.empty());
}

// As a quorum device has it, which votes for others now.
TEST(Fencer, WhoHasLostQuorumSinceItWasAskedStops) {
  TestCluster c(4, device("pdu", {}));
  c.view({1});
  for (const char* lost : {"n2", "n3"}) c.fence(1, c.request(lost));
  c.time.run(Seconds(2));
  c.nodes[1]->fencer->on_quorum(false);
  c.time.run(Seconds(30));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n2"});
  ASSERT_EQ(c.answers.size(), 2U);
  EXPECT_NE(c.answers[1].reason.find("lost quorum"), std::string::npos) << c.answers[1].reason;
}

TEST(Fencer, NobodyIsFencedWhileTheMembershipIsStalled) {
  for (const bool asked_before : {true, false}) {
    SCOPED_TRACE(asked_before);
    TestCluster c(3, device("pdu", {{"pcmk_delay_base", "10s"}}));
    c.view({1});
    if (asked_before) c.fence(1, c.request("n2"));
    c.time.run(Seconds(2));
    c.nodes[1]->fencer->on_stalled(true);
    if (!asked_before) c.fence(1, c.request("n2"));
    c.time.run(Seconds(30));
    EXPECT_TRUE(c.plant.calls.empty());
    ASSERT_EQ(c.answers.size(), 1U);
    EXPECT_NE(c.answers[0].reason.find("has stalled"), std::string::npos) << c.answers[0].reason;

    c.nodes[1]->fencer->on_stalled(false);
    c.fence(1, c.request("n2"));
    c.time.run(Seconds(30));
    EXPECT_TRUE(c.answers.at(1).succeeded);
  }
}

TEST(Fencer, QuorumLostWhileTheOrderIsOnItsWayCountsToo) {
  TestCluster c(3, device("pdu", {}));
  c.view({1});
  c.fence(1, c.request("n2"));
  c.nodes[1]->fencer->on_quorum(false);
  c.time.run(Seconds(30));
  EXPECT_TRUE(c.plant.calls.empty());
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_NE(c.answers[0].reason.find("lost quorum"), std::string::npos) << c.answers[0].reason;
}

TEST(Fencer, WhatIsUnderWayIsBrokenOffWhenQuorumIsLost) {
  TestCluster c(3, device("pdu", {}));
  c.plant.devices["pdu"].hangs = true;
  c.view({1});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(2));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n2"});
  EXPECT_TRUE(c.answers.empty());
  c.nodes[1]->fencer->on_quorum(false);
  c.time.run(Milliseconds(100));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_NE(c.answers[0].reason.find("lost quorum"), std::string::npos) << c.answers[0].reason;
}

// It may be in a partition that has quorum by now.
TEST(Fencer, AMemberThatLeavesIsNotShotOnWithoutQuorum) {
  TestCluster c(4, device("ipmi", {}) + device("pdu", {}),
                R"(<fencing-level id="l1" target="n2" index="1" devices="ipmi"/>)"
                R"(<fencing-level id="l2" target="n2" index="2" devices="pdu"/>)");
  c.plant.devices["ipmi"].hangs = true;
  for (const unsigned node : {1U, 2U}) c.nodes[node]->fencer->on_quorum(false);
  c.view({1, 2});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(2));
  EXPECT_EQ(c.plant.calls, Calls{"n1 ipmi off n2"});
  c.view({1});
  c.time.run(Seconds(90));
  EXPECT_EQ(c.plant.calls, Calls{"n1 ipmi off n2"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_NE(c.answers[0].reason.find("has lost contact with"), std::string::npos) << c.answers[0].reason;
}

// The ring carries what was written before a view change into the next view.
TEST(Fencer, AnOrderOfTheViewBeforeIsNotCarriedOut) {
  TestCluster c(3, device("pdu", {}));
  c.carry_messages_over = true;
  c.fence(1, c.request("n3"));
  c.view({1});
  c.time.run(Seconds(30));
  EXPECT_EQ(c.plant.calls, Calls{});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
}

// Who replays what he has recorded does so in its view, when the target is back, and when it is missed again.
TEST(Fencer, T6AnOldOrderPlayedBackShootsNobody) {
  TestCluster c(3, device("pdu", {}));
  c.view({1, 2});
  c.fence(2, c.request("n3"));
  c.time.run(Seconds(5));
  const Calls once{"n1 pdu off n3"};
  ASSERT_EQ(c.plant.calls, once);
  const auto recorded = c.delivered;
  const auto play_back = [&] {
    for (const auto& [sender, message] : recorded) c.deliver(sender, message);
    c.time.run(Seconds(30));
  };
  play_back();
  EXPECT_EQ(c.plant.calls, once);
  c.boot(3, 2);
  for (const std::vector<unsigned>& members : {std::vector<unsigned>{1, 2, 3}, {1, 2}}) {
    c.view(members);
    play_back();
    EXPECT_EQ(c.plant.calls, once) << members.size() << " members";
  }
  EXPECT_EQ(c.answers.size(), 1U);
}

TEST(Fencer, AViewChangeDoesNotMakeTheExecutorShootTwice) {
  TestCluster c(4, device("pdu", {}));
  c.plant.devices["pdu"].time = Seconds(2);
  c.view({1, 2});
  c.fence(2, c.request("n4"));
  c.time.run(Milliseconds(500));
  c.view({1, 2, 3});
  c.time.run(Seconds(10));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n4"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
  for (auto& [id, node] : c.nodes) {
    EXPECT_EQ(node->outcomes.size(), id <= 3 ? 1U : 0U) << id;
  }
}

TEST(Fencer, RequestsForTheSameLifeAreMerged) {
  TestCluster c(4, device("pdu", {}));
  c.view({1, 2, 3});
  c.fence(1, c.request("n4", "off"));
  c.fence(1, c.request("n4", "reboot"));
  c.fence(2, c.request("n4", "off"));
  c.fence(3, c.request("n4", "reboot"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n4"});
  ASSERT_EQ(c.answers.size(), 4U);
  for (const auto& answer : c.answers) EXPECT_TRUE(answer.succeeded);
  EXPECT_EQ(c.nodes[3]->outcomes.size(), 1U);
}

TEST(Fencer, AStrongerActionIsNotMergedIntoAWeaker) {
  TestCluster c(3, device("plain", {}, "fence_plain"));
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.fence(2, c.request("n3", "off"));
  c.time.run(Seconds(10));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 plain reboot n3", "n1 plain off n3"}));
  EXPECT_EQ(c.answers.size(), 2U);
}

TEST(Fencer, AMergedRequestIsTakenUpAgainWhenItsOriginLeaves) {
  TestCluster c(5, device("pdu", {}));
  c.plant.devices["pdu"].time = Seconds(2);
  c.view({1, 2, 3, 5});
  c.fence(1, c.request("n4"));
  c.time.run(Milliseconds(100));
  c.fence(3, c.request("n4"));
  c.time.run(Milliseconds(100));
  c.answers.clear();
  c.nodes[1]->processes->dead = true;
  c.view({2, 3, 5});
  c.time.run(Seconds(10));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu off n4", "n2 pdu off n4"}));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
}

TEST(Fencer, ANodeBackInANewerLifeIsNotShotForTheOldOne) {
  TestCluster c(3, device("pdu", {{"pcmk_delay_base", "5s"}}));
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(1));
  EXPECT_TRUE(c.plant.calls.empty());
  c.boot(3, 2);
  c.view({1, 2, 3});
  c.time.run(Seconds(30));
  EXPECT_TRUE(c.plant.calls.empty());
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
  EXPECT_NE(c.answers[0].reason.find("previous incarnation"), std::string::npos);
}

TEST(Fencer, ANodeThatComesBackWhileADeviceIsAtItIsLeftAlone) {
  TestCluster c(4, device("pdu", {}));
  c.plant.devices["pdu"].time = Seconds(5);
  c.view({1, 2, 4});
  c.fence(2, c.request("n3"));
  c.time.run(Seconds(1));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n3"});
  c.boot(3, 2);
  c.view({1, 2, 3, 4});
  c.time.run(Seconds(30));
  EXPECT_TRUE(c.plant.off.empty());
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n3"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
}

// GitHub 2012: both agents hung in a dead network, and shot when it was mended.
TEST(Fencer, TwoNodesThatFindEachOtherAgainCallTheirShotsOff) {
  TestCluster c(2, device("pdu", {}));
  c.plant.devices["pdu"].time = Seconds(10);
  c.view({1});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n2"});
  c.view({1, 2});
  c.time.run(Seconds(30));
  EXPECT_TRUE(c.plant.off.empty());
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
}

// The victim's end changes the view at the moment when the device reports it: what the origin then says again
// crosses the news that it is done.
TEST(Fencer, AnOrderThatCrossesItsOwnSuccessIsNotCarriedOut) {
  TestCluster c(4, device("plain", {}, "fence_plain"));
  c.carry_messages_over = true;
  c.fence(2, c.request("n4"));
  while (c.plant.off.empty()) c.time.run(Duration(Milliseconds(1)) / 4);
  c.view({1, 2, 3});
  c.time.run(Seconds(30));
  EXPECT_EQ(c.plant.calls, Calls{"n1 plain off n4"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
  // Who asks anew means it: the device may have lied.
  c.fence(2, c.request("n4"));
  c.time.run(Seconds(30));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 plain off n4", "n1 plain off n4"}));
}

TEST(Fencer, AMemberInTheLifeThatIsMeantIsShot) {
  TestCluster c(3, device("pdu", {}));
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n3"});
}

TEST(Fencer, ALifeThatTheAskerDoesNotKnowIsTheOneLastSeen) {
  TestCluster c(3, device("pdu", {}));
  auto r = c.request("n3");
  r.life = {};
  c.fence(1, r);  // A member, by its name only.
  c.time.run(Seconds(5));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded) << c.answers[0].reason;
  EXPECT_EQ(c.answers[0].request.life, (NodeLife{NodeId{3}, Incarnation{1}}));
  c.view({1, 2});
  c.plant.devices["pdu"].fails = 1;
  c.fence(1, r);
  c.time.run(Milliseconds(150));
  c.boot(3, 2);
  c.view({1, 2, 3});
  c.time.run(Seconds(5));
  ASSERT_EQ(c.answers.size(), 2U);
  EXPECT_FALSE(c.answers[1].succeeded);
}

TEST(Fencer, OfTwoNodesThatLostEachOtherTheLowerGoesFirst) {
  TestCluster c(2, device("pdu", {}));
  c.view({2});
  c.fence(2, c.request("n1"));
  c.time.run(Milliseconds(4900));
  EXPECT_TRUE(c.plant.calls.empty());
  c.time.run(Seconds(1));
  EXPECT_EQ(c.plant.calls, Calls{"n2 pdu off n1"});

  TestCluster lower(2, device("pdu", {}));
  lower.view({1});
  lower.fence(1, lower.request("n2"));
  lower.time.run(Milliseconds(50));
  EXPECT_EQ(lower.plant.calls, Calls{"n1 pdu off n2"});
}

TEST(Fencer, AMinorityDoesNotShootMoreNodesThanItHasMembersAtOnce) {
  TestCluster c(5, device("pdu", {}));
  c.view({1});
  for (const char* target : {"n2", "n3", "n4"}) {
    auto r = c.request(target);
    r.timeout = Seconds(60);
    c.fence(1, r);
  }
  c.time.run(Seconds(9));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n2"});
  c.time.run(Seconds(3));
  ASSERT_EQ(c.plant.calls.size(), 2U);
  // Their waits end at the same time.
  EXPECT_TRUE(c.plant.calls[1] == "n1 pdu off n3" || c.plant.calls[1] == "n1 pdu off n4");
}

TEST(Fencer, WhatAMinorityTriedInVainCountsFromItsEnd) {
  TestCluster c(5, device("pdu", {{"pcmk_action_limit", "-1"}}));
  c.view({1});
  c.plant.devices["pdu"].hangs = true;
  c.fence(1, c.request("n2"));  // Given up after 20 s.
  auto r = c.request("n3");
  r.timeout = Seconds(60);
  c.fence(1, r);
  c.time.run(Seconds(29));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n2"});
  c.time.run(Seconds(2));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu off n2", "n1 pdu off n3"}));
}

TEST(Fencer, ATimeoutOfYearsDoesNotPreventTheFencing) {
  for (const Seconds timeout : {Seconds(1'000'000), Seconds(9'999'999), Seconds(INT32_MAX)}) {
    TestCluster c(3, device("pdu", {}));
    c.view({1, 2});
    auto r = c.request("n3");
    r.timeout = timeout;
    c.fence(1, r);
    c.time.run(Seconds(5));
    EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n3"}) << timeout.count();
    ASSERT_EQ(c.answers.size(), 1U) << timeout.count();
    EXPECT_TRUE(c.answers.back().succeeded) << timeout.count();
  }
}

TEST(Fencer, AHostThatStoodStillLeavesTheShotToAnother) {
  TestCluster c(3, device("pdu", {{"pcmk_delay_base", "2s"}}));
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(1));
  c.time.stand_still(Seconds(10));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n2 pdu off n3"});
}

// The connection to the device has ended meanwhile, and the others may have taken the target back.
TEST(Fencer, AHostThatStoodStillWhileTheDeviceWasAtWorkDoesNotTryAgain) {
  TestCluster c(3, device("pdu", {}));
  c.plant.devices["pdu"].time = Seconds(2);
  c.plant.devices["pdu"].fails = 1;
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Milliseconds(1900));
  c.time.stand_still(Seconds(3));
  c.time.run(Seconds(1));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu off n3", "n2 pdu off n3"}));
}

TEST(Fencer, WhatAMinoritysOtherMemberAskedForCountsToo) {
  TestCluster c(5, device("pdu", {}));
  c.view({1, 2});
  c.fence(2, c.request("n3"));
  c.time.run(Seconds(2));
  c.view({1});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(7));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n3"});
  c.time.run(Seconds(3));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu off n3", "n1 pdu off n2"}));
}

TEST(Fencer, AMajorityIsNotHeldBack) {
  TestCluster c(5, device("pdu", {{"pcmk_action_limit", "-1"}}));
  c.view({1, 2, 3});
  c.fence(1, c.request("n4"));
  c.fence(1, c.request("n5"));
  c.time.run(Milliseconds(50));
  EXPECT_EQ(c.plant.calls.size(), 2U);
}

TEST(Fencer, AJoinerGetsTheHistory) {
  TestCluster c(3, device("pdu", {}));
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(5));
  c.boot(3, 2);
  EXPECT_TRUE(c.nodes[3]->fencer->history().empty());
  c.view({1, 2, 3});
  c.time.run(Seconds(1));
  ASSERT_EQ(c.nodes[3]->fencer->history().size(), 1U);
  EXPECT_EQ(c.nodes[3]->fencer->history()[0].executed_by, "n1");
  EXPECT_TRUE(c.nodes[3]->outcomes.empty());  // It is history, no news.
  EXPECT_EQ(c.nodes[1]->fencer->history().size(), 1U);
}

}  // namespace
}  // namespace systole::stonith
