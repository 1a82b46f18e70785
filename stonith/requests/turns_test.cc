// Two nodes that have lost each other, with stonith-head-start=turns.
#include <random>

#include "stonith/messages.h"
#include "stonith/testing/two_nodes.h"

namespace systole::stonith {
namespace {

TEST(Turns, NoOrderIsGivenWhileOneOfTheOtherNodeMayStillTakeEffect) {
  std::mt19937 random(7);
  const auto pick = [&](unsigned most) { return static_cast<int>(random() % (most + 1)); };
  for (int round = 0; round < 12; ++round) {
    const int timeout = 1 + pick(25);
    std::string devices;
    for (const std::string node : {"n1", "n2"}) {
      devices += device("bmc-" + node, {{"pcmk_host_list", node},
                                        {"pcmk_off_timeout", std::to_string(timeout)},
                                        {"pcmk_off_retries", "0"},
                                        {"pcmk_delay_base", std::to_string(pick(1) * pick(20))},
                                        {"pcmk_delay_max", std::to_string(pick(1) * pick(20))},
                                        {"delay", std::to_string(pick(1))}});
    }
    if (pick(1) == 0)
      devices += device("pdu", {{"pcmk_off_timeout", std::to_string(timeout)}, {"pcmk_off_retries", "0"}});
    SCOPED_TRACE(devices);
    std::map<unsigned, std::vector<Duration>> times;
    for (const unsigned node : {1U, 2U}) {
      TestCluster c(2, devices);
      c.take_turns();
      for (const char* id : {"bmc-n1", "bmc-n2", "pdu"}) {
        c.plant.devices[id].hangs = pick(1) == 0;
        c.plant.devices[id].fails = 1000;
      }
      c.view({node});
      times[node] = order_times(c, node, Seconds(pick(1) * pick(30)), Seconds(500));
      ASSERT_FALSE(times[node].empty());
    }
    for (const Duration one : times[1])
      for (const Duration two : times[2])
        ASSERT_GT(to_ms(std::chrono::abs(one - two)), timeout * 1000 + 1000);
  }
}

TEST(Turns, ANodeThatRestartedWhileFencingIsNotFencedUntilItsOrderIsOver) {
  TestCluster c(2, device("pdu", {{"pcmk_delay_base", "n2:3s"}}));
  c.take_turns();
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(1));
  c.view({2});
  c.boot(1, 2);
  c.time.run(Seconds(10));
  c.view({1, 2});
  Request request = c.request("n1");
  request.life.incarnation = Incarnation{2};
  c.fence(1, request);
  c.time.run(Seconds(14));  // The order has 3 s of delay, 20 s of timeout and 2 s of margin.
  EXPECT_TRUE(c.plant.calls.empty());
  c.time.run(Seconds(2));
  EXPECT_EQ(c.plant.calls, std::vector<std::string>{"n2 pdu off n1"});
}

TEST(Turns, ANodeThatReturnsWhileBeingFencedDoesNotFenceUntilThatOrderIsOver) {
  TestCluster c(2, device("pdu", {}));
  c.take_turns();
  c.plant.devices["pdu"].hangs = true;
  c.view({1});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(1));
  c.boot(2, 2);
  c.view({1, 2});
  c.time.run(Seconds(1));
  c.fence(1, c.request("n1"));
  c.time.run(Seconds(20));
  const auto names_a_wait = [](const std::string& line) { return line.find(" ms") != std::string::npos; };
  EXPECT_EQ(std::ranges::count_if(c.nodes[2]->log, names_a_wait), 1) << "one wait is announced once";
  EXPECT_EQ(std::ranges::count(c.plant.calls, "n2 pdu off n1"), 0);
  c.time.run(Seconds(2));
  EXPECT_EQ(std::ranges::count(c.plant.calls, "n2 pdu off n1"), 1);
}

TEST(Turns, DelaysDecideWhoGoesFirstAndTheOtherWaitsForTheTimeoutToo) {
  const std::string by_base = device("pdu", {{"pcmk_delay_base", "n2:3s"}});
  const std::string by_agent =
      device("a", {{"pcmk_host_list", "n1"}}) + device("b", {{"pcmk_host_list", "n2"}, {"delay", "3"}});
  const struct {
    std::string devices;
    Seconds priority_delay, n1, n2;
  } cases[] = {{by_base, Seconds(0), Seconds(25), Seconds(0)},
               {by_agent, Seconds(0), Seconds(22), Seconds(0)},
               {device("pdu", {}), Seconds(3), Seconds(44), Seconds(22)},
               {device("pdu", {{"pcmk_off_timeout", "3s"}}), Seconds(0), Seconds(0), Seconds(5)}};
  for (const auto& [devices, priority_delay, n1, n2] : cases) {
    SCOPED_TRACE(devices);
    TestCluster one(2, devices), two(2, devices);
    one.take_turns();
    two.take_turns();
    EXPECT_EQ(first_order(one, 1, priority_delay), n1);
    EXPECT_EQ(first_order(two, 2), n2);
  }
}

TEST(Turns, TheWaitEndsWhenEveryFeedOfTheTargetReadsAsOff) {
  TestCluster c(2, device("a", {}) + device("b", {}),
                R"(<fencing-level id="l" target-pattern="n.*" index="1" devices="a,b"/>)");
  c.take_turns();
  c.plant.off.insert("a n1");
  c.time.after(Seconds(10), [&] { c.plant.off.insert("b n1"); });
  const Duration at = first_order(c, 2);
  EXPECT_GE(at, Seconds(10));
  EXPECT_LE(at, Seconds(13));
}

TEST(Turns, ATargetThatIsOnlyCutOffFromStorageIsWaitedFor) {
  TestCluster c(2, device("pdu", {}) + device("san", {}, "fence_fabric"));
  c.take_turns();
  c.plant.off.insert("san n1");
  EXPECT_EQ(first_order(c, 2), Seconds(62));
}

TEST(Turns, ANodeThatMissesTheStartOfItsTurnWaitsForTheNext) {
  TestCluster c(2, device("pdu", {}));
  c.take_turns();
  c.view({2});
  c.fence(2, c.request("n1"));
  c.time.run(Seconds(20));
  c.time.stand_still(Seconds(10));
  c.time.run(Seconds(35));
  EXPECT_TRUE(c.plant.calls.empty());
  c.time.run(Seconds(2));
  EXPECT_EQ(c.plant.calls, std::vector<std::string>{"n2 pdu off n1"});
}

// The DC withdraws a waiting request when its transition is aborted, and asks again with the time that is
// left.
TEST(Turns, TheFirstNodeKeepsItsTurnIfItIsAskedAgainAMomentLater) {
  TestCluster c(2, device("pdu", {}));
  c.take_turns();
  c.view({1});
  Request request = c.request("n2");
  request.grace = {Grace::Kind::kBoot, Seconds(5)};
  c.fence(1, request);
  c.time.run(Seconds(2));
  ASSERT_TRUE(c.nodes[1]->fencer->withdraw("n2"));
  request.grace.time = Milliseconds(3001);
  c.fence(1, request);
  c.time.run(Seconds(3));
  EXPECT_TRUE(c.plant.calls.empty());
  c.time.run(Milliseconds(100));
  EXPECT_EQ(c.plant.calls, std::vector<std::string>{"n1 pdu off n2"});
}

// DRBD's handler asks before the ring has noticed the loss, and the DC just after.
TEST(Turns, TheFirstNodeKeepsItsTurnWhileItLearnsThePriorities) {
  TestCluster c(2, device("pdu", {}));
  c.take_turns();
  c.set_property("priority-fencing-delay", "15s");
  c.fence(1, c.request("n2"));
  c.view({1});
  c.time.run(Milliseconds(50));
  ASSERT_TRUE(c.plant.calls.empty());
  c.fence(1, c.request("n2"));
  c.time.run(Milliseconds(50));
  EXPECT_EQ(c.plant.calls, std::vector<std::string>{"n1 pdu off n2"});
}

TEST(Turns, AfterACrashTheSecondNodeWaitsForItsTurnAndSaysSo) {
  TestCluster c(2, device("pdu", {}));
  c.take_turns();
  c.view({2});
  Request request = c.request("n1");
  request.grace = {Grace::Kind::kRestart, Seconds(5)};
  c.fence(2, request);
  const OpenRequest open = c.nodes[2]->fencer->open_requests().at(0);
  EXPECT_EQ(open.wait, Wait::kTurn);
  EXPECT_EQ(open.time_left, Seconds(22));
}

TEST(Turns, AreNotTakenMerelyBecauseTheOtherNodeHasNotSpokenYet) {
  TestCluster c(2, device("pdu", {}));
  membership::View view;
  view.members = {c.nodes[1]->life, {NodeId{2}, Incarnation{2}}};
  c.nodes[1]->fencer->on_view(view, {"n1", "n2"});
  EXPECT_EQ(first_order(c, 1), Seconds(0));
}

TEST(Turns, NobodyWaitsForTheTimeoutWhereOnlyOneSideHasQuorum) {
  TestCluster c(2, device("pdu", {}));
  c.take_turns();
  c.nodes[2]->fencer->on_quorum(true, true);
  EXPECT_EQ(first_order(c, 2), Seconds(1));
}

TEST(Turns, ANodeThatTheOtherCannotFenceDoesNotWait) {
  TestCluster c(2, device("pdu", {{"pcmk_host_list", "n1"}}));
  c.take_turns();
  EXPECT_EQ(first_order(c, 2), Seconds(0));
}

}  // namespace
}  // namespace systole::stonith
