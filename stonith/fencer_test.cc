// Fencing one node: who shoots, what is asked of the device, what counts as done.
#include "stonith/testing/test_cluster.h"

namespace systole::stonith {
namespace {

using Calls = std::vector<std::string>;

TEST(Fencer, TheLowestMemberThatIsNotTheTargetShootsAndEveryMemberHears) {
  TestCluster c(3, device("pdu", {}));
  c.view({1, 2});
  c.fence(2, c.request("n3"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n3"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
  EXPECT_EQ(c.answers[0].device, "pdu");
  EXPECT_EQ(c.answers[0].executed_by, "n1");
  for (unsigned id : {1U, 2U}) {
    ASSERT_EQ(c.nodes[id]->outcomes.size(), 1U);
    EXPECT_TRUE(c.nodes[id]->outcomes[0].succeeded);
    ASSERT_EQ(c.nodes[id]->fencer->history().size(), 1U);
  }
}

TEST(Fencer, AMemberIsNotShotByItselfWhileAnotherCan) {
  TestCluster c(3, device("pdu", {}));
  c.fence(1, c.request("n1"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n2 pdu off n1"});
}

TEST(Fencer, TheTargetShootsItselfWhenNobodyElseIsLeft) {
  TestCluster c(3, device("pdu", {}));
  c.view({1});
  c.fence(1, c.request("n1"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n1"});
}

TEST(Fencer, ARebootIsOffReadBackAndOnAndTheResultComesBeforeOn) {
  TestCluster c(3, device("pdu", {}));
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.time.run(Milliseconds(250));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
  EXPECT_EQ(c.plant.off.count("pdu n3"), 1U);
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu off n3", "n1 pdu on n3"}));
  EXPECT_EQ(c.plant.off.count("pdu n3"), 0U);
}

// Who was at it before and is cut off from the others gives back the first feed while the second is cut.
TEST(Fencer, ANodeWithTwoFeedsIsDownOnlyWhenBothAreOffAtOneTime) {
  TestCluster c(3, device("pdu-a", {}) + device("pdu-b", {}),
                R"(<fencing-level id="l1" target="n3" index="1" devices="pdu-a,pdu-b"/>)");
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  while (c.plant.calls.size() < 2) c.time.run(Milliseconds(1));
  EXPECT_EQ(c.plant.off.erase("pdu-a n3"), 1U);
  while (c.answers.empty()) c.time.run(Milliseconds(1));
  EXPECT_TRUE(c.answers[0].succeeded);
  EXPECT_EQ(c.answers[0].executed_by, "n2");
  EXPECT_EQ(c.plant.off, (std::set<std::string>{"pdu-a n3", "pdu-b n3"}));
}

// The order for the second feed takes effect late, perhaps just after another node has restored the first.
TEST(Fencer, AnAttemptThatIsBrokenOffSucceedsOnlyIfBothFeedsWereOffAtOneTime) {
  const auto succeeds = [](Milliseconds late, bool restored) {
    TestCluster c(3, device("pdu-a", {}) + device("pdu-b", {}),
                  R"(<fencing-level id="l1" target="n3" index="1" devices="pdu-a,pdu-b"/>)");
    c.plant.devices["pdu-b"].hangs = true;
    c.fence(1, c.request("n3"));
    c.time.run(Seconds(1));
    EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu-a off n3", "n1 pdu-b off n3"}));
    c.time.after(late, [&] {
      if (restored) c.plant.off.erase("pdu-a n3");
      c.plant.off.insert("pdu-b n3");
    });
    c.time.run(Milliseconds(1));
    for (const auto& [id, node] : c.nodes) node->fencer->on_quorum(false);
    c.time.run(Seconds(5));
    return c.answers.at(0).succeeded;
  };
  EXPECT_TRUE(succeeds(Milliseconds(0), false));
  for (Milliseconds late{0}; late < Milliseconds(300); late += Milliseconds(25))
    EXPECT_FALSE(succeeds(late, true)) << late.count();
}

TEST(Fencer, AFeedThatWasCutInVainForARebootGetsPowerAgainBeforeAnotherMemberTries) {
  TestCluster c(3, device("pdu-a", {}) + device("pdu-b", {}),
                R"(<fencing-level id="l1" target="n3" index="1" devices="pdu-a,pdu-b"/>)");
  c.plant.devices["pdu-b"].lies = true;
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.time.run(Seconds(30));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
  EXPECT_TRUE(c.plant.off.empty());
  Calls of_a;
  for (const std::string& call : c.plant.calls)
    if (call.find("pdu-a") != std::string::npos) of_a.push_back(call);
  EXPECT_EQ(of_a, (Calls{"n1 pdu-a off n3", "n1 pdu-a on n3", "n2 pdu-a off n3", "n2 pdu-a on n3"}));
}

TEST(Fencer, AnAgentWithoutStatusIsAskedToRebootItself) {
  TestCluster c(3, device("plain", {}, "fence_plain"));
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 plain reboot n3"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
}

// A port that is opened again lets a node write that still runs.
TEST(Fencer, ADeviceWithoutARebootIsSwitchedOffAndStaysSo) {
  for (const char* type : {"fence_fabric", "fence_dump"}) {
    SCOPED_TRACE(type);
    TestCluster c(3, device("san", {}, type));
    c.view({1, 2});
    c.fence(1, c.request("n3", "reboot"));
    c.time.run(Seconds(30));
    EXPECT_EQ(c.plant.calls, Calls{"n1 san off n3"});
    ASSERT_EQ(c.answers.size(), 1U);
    EXPECT_TRUE(c.answers[0].succeeded) << c.answers[0].reason;
  }
}

TEST(Fencer, BesideAPowerSwitchADeviceWithoutARebootStaysOffToo) {
  TestCluster c(3,
                device("pdu", {}) + device("san", {}, "fence_fabric") +
                    device("stays", {{"pcmk_reboot_action", "off"}}),
                R"(<fencing-level id="l1" target="n3" index="1" devices="pdu,san,stays"/>)");
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.time.run(Seconds(30));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu off n3", "n1 san off n3", "n1 stays off n3", "n1 pdu on n3"}));
}

// As fence_sbd: its "off" is a poison pill, and its "on" only clears the slot.
TEST(Fencer, ADeviceThatCannotSwitchOnAgainIsAskedToRebootItself) {
  TestCluster c(3, device("sbd", {}, "fence_pill"));
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.time.run(Seconds(30));
  EXPECT_EQ(c.plant.calls, Calls{"n1 sbd reboot n3"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded) << c.answers[0].reason;
}

TEST(Fencer, AnotherNameForAnActionIsUsedAsConfigured) {
  TestCluster c(3, device("pdu", {{"pcmk_reboot_action", "cycle"}, {"pcmk_host_map", "n3:7"}}));
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu cycle 7"});
}

TEST(Fencer, ALyingDeviceIsAFailureOnEveryMemberThatTries) {
  TestCluster c(3, device("pdu", {}));
  c.plant.devices["pdu"].lies = true;
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(30));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
  EXPECT_NE(c.answers[0].reason.find("pdu on n1 claims success, but the node still has power"),
            std::string::npos)
      << c.answers[0].reason;
  EXPECT_NE(c.answers[0].reason.find("pdu on n2 claims success"), std::string::npos) << c.answers[0].reason;
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu off n3", "n2 pdu off n3"}));
}

TEST(Fencer, AHangingDeviceIsKilledAndTheRequestFailsInTime) {
  TestCluster c(3, device("pdu", {}));
  c.plant.devices["pdu"].hangs = true;
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(41));  // 20 s on each member.
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
  EXPECT_NE(c.answers[0].reason.find("did not answer within"), std::string::npos) << c.answers[0].reason;
  EXPECT_EQ(c.nodes[1]->processes->running(), 0U);
  EXPECT_EQ(c.nodes[2]->processes->running(), 0U);
}

// So many requests until one succeeds.
int requests_until_success(TestCluster& c, const std::string& action = "off") {
  for (int count = 1; count <= 5; ++count) {
    c.answers.clear();
    c.fence(1, c.request("n3", action));
    while (c.answers.empty()) c.time.run(Milliseconds(100));
    if (c.answers[0].succeeded) return count;
    c.time.run(Seconds(1));
  }
  return 0;
}

TEST(Fencer, ADeviceHasTheWholeTimeoutAtTheFirstAttempt) {
  TestCluster c(3, device("pdu", {}));
  c.plant.devices["pdu"].late = Seconds(14);
  c.view({1, 2});
  EXPECT_EQ(requests_until_success(c), 1);
  EXPECT_EQ(c.answers[0].executed_by, "n1");
}

TEST(Fencer, ASlowDeviceThatOneMemberDoesNotReachIsGivenTimeOnTheNext) {
  TestCluster c(3, device("pdu", {}));
  c.plant.devices["pdu"].late = Seconds(14);
  c.view({1, 2});
  c.nodes[1]->processes->dead = true;
  EXPECT_EQ(requests_until_success(c), 1);
  EXPECT_EQ(c.answers[0].executed_by, "n2");
}

TEST(Fencer, ASlowDeviceOfASecondLevelGetsItsTimeToo) {
  TestCluster c(3, device("ipmi", {}) + device("pdu", {}),
                R"(<fencing-level id="l1" target="n3" index="1" devices="ipmi"/>)"
                R"(<fencing-level id="l2" target="n3" index="2" devices="pdu"/>)");
  c.plant.devices["ipmi"].hangs = true;
  c.plant.devices["pdu"].late = Seconds(14);
  c.view({1, 2});
  EXPECT_EQ(requests_until_success(c), 1);
}

TEST(Fencer, ATimeConfiguredForWhatWasAskedIsGivenInFullWhateverIsDoneForIt) {
  TestCluster c(3, device("pdu", {{"pcmk_reboot_timeout", "40s"}}));
  c.plant.devices["pdu"].late = Seconds(35);
  c.view({1, 2});
  EXPECT_EQ(requests_until_success(c, "reboot"), 1);
}

TEST(Fencer, ADevicesDelayIsNotTakenFromItsTime) {
  TestCluster c(3, device("pdu", {{"pcmk_delay_base", "15s"}}));
  c.plant.devices["pdu"].late = Seconds(14);
  c.view({1});
  EXPECT_EQ(requests_until_success(c), 1);
}

TEST(Fencer, ASlowDeviceThatWasKilledIsNotSwitchedOnWhileTheNextMemberSwitchesItOff) {
  TestCluster c(3, device("pdu", {}));
  c.plant.devices["pdu"].late = Seconds(24);
  c.time.after(Seconds(30), [&] { c.plant.devices["pdu"].late = Seconds(14); });
  c.view({1, 2});
  EXPECT_EQ(requests_until_success(c, "reboot"), 2);
  c.time.run(Seconds(30));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 pdu off n3", "n2 pdu off n3", "n1 pdu off n3", "n1 pdu on n3"}));
}

// Its "off" may have worked all the same.
TEST(Fencer, ADeviceThatWasKilledGetsItsOnWhenTheNextLevelHasDoneIt) {
  TestCluster c(3, device("ipmi", {}) + device("pdu", {}),
                R"(<fencing-level id="l1" target="n3" index="1" devices="ipmi"/>)"
                R"(<fencing-level id="l2" target="n3" index="2" devices="pdu"/>)");
  c.plant.devices["ipmi"].late = Seconds(28);
  c.view({1, 2});
  EXPECT_EQ(requests_until_success(c, "reboot"), 1);
  c.time.run(Seconds(10));
  EXPECT_EQ(c.plant.calls, (Calls{"n1 ipmi off n3", "n1 pdu off n3", "n1 ipmi on n3", "n1 pdu on n3"}));
}

TEST(Fencer, AnAnswerAfterTheTimeoutNeverCounts) {
  TestCluster c(2, device("pdu", {{"pcmk_off_timeout", "2s"}, {"pcmk_off_retries", "0"}}));
  c.plant.devices["pdu"].late = Seconds(10);
  c.view({1});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(60));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
  ASSERT_EQ(c.nodes[1]->outcomes.size(), 1U);
  EXPECT_FALSE(c.nodes[1]->outcomes[0].succeeded);
}

TEST(Fencer, AFailingActionIsTriedAgainAsOftenAsConfigured) {
  TestCluster c(3, device("pdu", {{"pcmk_off_retries", "3"}}));
  c.plant.devices["pdu"].fails = 3;
  c.view({1, 3});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(10));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded) << c.answers[0].reason;
  EXPECT_EQ(c.plant.calls.size(), 4U);
}

TEST(Fencer, WithoutADeviceTheRequestFailsAtOnceAndSaysSo) {
  TestCluster c(3, device("pdu", {{"pcmk_host_list", "n1 n2"}}));
  EXPECT_TRUE(c.nodes[1]->fencer->can_fence("n1"));
  EXPECT_FALSE(c.nodes[1]->fencer->can_fence("n3"));
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(1));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
  EXPECT_NE(c.answers[0].reason.find("no device and node can fence n3"), std::string::npos);
}

TEST(Fencer, TheNodeWithTheShorterDelayGoesFirst) {
  TestCluster c(2, device("pdu", {{"pcmk_delay_base", "n1:300ms;n2:5s"}}));
  c.view({2});
  c.fence(2, c.request("n1"));
  c.time.run(Milliseconds(250));
  EXPECT_TRUE(c.plant.calls.empty());
  c.time.run(Milliseconds(100));
  EXPECT_EQ(c.plant.calls, Calls{"n2 pdu off n1"});
}

TEST(Fencer, DelaysOfRequestAndDeviceAddUpAndTheRandomPartStaysBelowItsMaximum) {
  TestCluster c(3, device("pdu", {{"pcmk_delay_base", "1s"}, {"pcmk_delay_max", "2s"}}));
  c.view({1, 2});
  auto r = c.request("n3");
  r.delay = Seconds(3);
  c.fence(1, r);
  c.time.run(Milliseconds(3999));
  EXPECT_TRUE(c.plant.calls.empty());
  c.time.run(Milliseconds(1100));
  EXPECT_EQ(c.plant.calls, Calls{"n1 pdu off n3"});
}

TEST(Fencer, AnAdministratorsWordEndsTheRequest) {
  TestCluster c(3, device("pdu", {}));
  c.plant.devices["pdu"].hangs = true;
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(1));
  c.nodes[2]->fencer->confirm("n3", "root");
  c.time.run(Seconds(1));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
  EXPECT_EQ(c.answers[0].reason, "manual confirmation by root");
  EXPECT_EQ(c.answers[0].request.life, (NodeLife{NodeId{3}, Incarnation{1}}));
  ASSERT_EQ(c.nodes[1]->outcomes.size(), 1U);
  c.time.run(Seconds(60));
  EXPECT_EQ(c.nodes[1]->outcomes.size(), 1U);  // What the device says later is nobody's business.
}

TEST(Fencer, AnAdministratorsWordAboutAMemberIsNotBelieved) {
  TestCluster c(3, device("pdu", {}));
  c.nodes[1]->fencer->confirm("n3", "root");
  c.time.run(Seconds(1));
  EXPECT_TRUE(c.nodes[1]->outcomes.empty());
}

TEST(Fencer, MessagesThatTheRingDoesNotTakeAreSentLater) {
  TestCluster c(3, device("pdu", {}));
  c.view({1, 2});
  c.refuse_messages = true;
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(2));
  EXPECT_TRUE(c.plant.calls.empty());
  c.refuse_messages = false;
  c.time.run(Seconds(2));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
}

TEST(Fencer, WhoAsksGetsAnAnswerEvenWhenNoMessageGoesOut) {
  TestCluster c(3, device("pdu", {}));
  c.view({1, 2});
  c.refuse_messages = true;
  c.fence(1, c.request("n3"));
  c.time.run(Milliseconds(53900));  // 1.2 times metadata, off and status: 5, 20 and 20 s.
  EXPECT_TRUE(c.answers.empty());
  c.time.run(Milliseconds(200));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
}

TEST(Fencer, GarbageFromAPeerChangesNothing) {
  TestCluster c(3, device("pdu", {}));
  for (const char* text : {"", "\x01", "\x03garbage", "\xff\xff\xff\xff"}) {
    c.nodes[1]->fencer->on_message(NodeId{2}, as_bytes(text));
  }
  c.time.run(Seconds(1));
  EXPECT_TRUE(c.nodes[1]->outcomes.empty());
  EXPECT_TRUE(c.plant.calls.empty());
}

TEST(Fencer, UnfencingIsDoneByTheTargetItself) {
  TestCluster c(3, device("scsi", {{"provides", "unfencing"}}));
  c.fence(1, c.request("n3", "on"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n3 scsi on n3"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
}

TEST(Fencer, AnActionThatNobodyKnowsIsRefused) {
  TestCluster c(2, device("pdu", {}));
  c.fence(1, c.request("n2", "explode"));
  c.time.run(Seconds(1));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
  EXPECT_TRUE(c.plant.calls.empty());
}

}  // namespace
}  // namespace systole::stonith
