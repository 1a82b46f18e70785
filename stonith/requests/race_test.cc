// Two nodes that have lost each other, with the head start; and what else a request waits for.
#include <random>

#include "stonith/requests/device_times.h"
#include "stonith/requests/head_start.h"
#include "stonith/testing/two_nodes.h"
#include "tests/fixtures/fixtures.h"

namespace systole::stonith {
namespace {

using Orders = std::vector<std::string>;

// From now until a device gets its next order, rounded down to 100 ms.
std::int64_t ms_to_order(TestCluster& c) {
  const std::size_t before = c.plant.calls.size();
  std::int64_t waited = 0;
  for (; c.plant.calls.size() == before && waited < 200'000; waited += 10) c.time.run(Milliseconds(10));
  return waited / 100 * 100;
}

std::int64_t ms_after_loss(TestCluster& c, unsigned node, Milliseconds delay = {}, Milliseconds rival = {}) {
  c.view({node});
  Request request = c.request(fmt::format("n{}", 3 - node));
  request.delay = delay;
  request.rival_delay = rival;
  c.fence(node, request);
  return ms_to_order(c);
}

TEST(HeadStart, ConfiguredDelaysDecideWithNothingAddedAndOtherwiseTheSecondWaitsFiveSeconds) {
  const std::string agents =
      device("a", {{"pcmk_host_list", "n1"}}) + device("b", {{"pcmk_host_list", "n2"}, {"delay", "3"}});
  const struct {
    std::string devices;
    int n1_priority_delay, n2_priority_delay;
    std::int64_t n1, n2;
  } cases[] = {{device("pdu", {}), 0, 0, 0, 5000},
               {device("pdu", {{"pcmk_off_timeout", "900s"}}), 0, 0, 0, 5000},
               {device("pdu", {{"pcmk_delay_base", "n1:10s"}}), 0, 0, 0, 10000},
               {device("pdu", {{"pcmk_delay_base", "n2:2s"}}), 0, 0, 2000, 0},
               {device("pdu", {{"pcmk_delay_base", "3s"}}), 0, 0, 3000, 8000},
               {device("pdu", {{"pcmk_delay_max", "15s"}}), 0, 0, 0, 15000},
               {device("pdu", {{"pcmk_delay_max", "3s"}}), 0, 0, 0, 3000},
               {agents, 0, 0, 3000, 0},
               {device("pdu", {}), 15, 0, 15000, 0},
               {device("pdu", {}), 0, 15, 0, 15000},
               {device("pdu", {{"pcmk_delay_base", "n1:2s"}}), 15, 0, 15000, 2000}};
  for (const auto& [devices, n1_delay, n2_delay, n1, n2] : cases) {
    SCOPED_TRACE(fmt::format("{} {} {}", devices, n1_delay, n2_delay));
    TestCluster one(2, devices), two(2, devices);
    EXPECT_EQ(ms_after_loss(one, 1, Seconds(n1_delay), Seconds(n2_delay)), n1);
    EXPECT_EQ(ms_after_loss(two, 2, Seconds(n2_delay), Seconds(n1_delay)), n2);
    if (n1_delay + n2_delay > 0) continue;
    const Forecast first = one.nodes[1]->fencer->forecast("n2"),
                   second = one.nodes[1]->fencer->forecast("n1");
    EXPECT_EQ(std::pair(first.least.count(), first.most.count()), std::pair(n1, n1));
    EXPECT_EQ(std::pair(second.least.count(), second.most.count()), std::pair(n2, n2));
  }
}

TEST(HeadStart, BothNodesAgreeOnTheirPlacesAndStayWithinTheConfiguredDelays) {
  std::mt19937 random(11);
  const auto some = [&] { return Milliseconds(random() % 2 == 0 ? 0 : random() % 4 * 3000); };
  int decided = 0, added = 0;
  for (int round = 0; round < 2000; ++round) {
    const Delays a{some(), some(), some()}, b{some(), some(), some()};
    const Place one = place_in_race(a, b, true, Seconds(5)), two = place_in_race(b, a, false, Seconds(5));
    ASSERT_NE(one.first, two.first);
    ASSERT_EQ(std::tuple(one.by_delays, one.lead, one.period()),
              std::tuple(two.by_delays, two.lead, two.period()));
    const Milliseconds at_one = one.start, at_two = two.start;
    ASSERT_EQ(one.first ? at_two - at_one : at_one - at_two, one.lead);
    ASSERT_TRUE(one.lead > Milliseconds::zero() && at_one >= a.least() && at_two >= b.least());
    ASSERT_TRUE(one.by_delays ? at_one <= a.most() && at_two <= b.most() : one.lead == Seconds(5));
    ++(one.by_delays ? decided : added);
  }
  EXPECT_GT(std::min(decided, added), 50);
}

TEST(HeadStart, IsNotMultipliedByATopologyOrAFailedAttempt) {
  TestCluster c(2, device("bmc", {}) + device("a", {}) + device("b", {}),
                R"(<fencing-level id="l1" target-pattern="n.*" index="1" devices="bmc"/>)"
                R"(<fencing-level id="l2" target-pattern="n.*" index="2" devices="a,b"/>)");
  for (const char* id : {"bmc", "a"}) c.plant.devices[id].fails = 3;
  EXPECT_EQ(ms_after_loss(c, 2), 5000);
  c.time.run(Seconds(1));
  EXPECT_EQ(c.plant.calls, (Orders{"n2 bmc off n1", "n2 bmc off n1", "n2 a off n1"}))
      << "the next level waits for no start";
  EXPECT_EQ(ms_to_order(c), 8900);
  c.time.run(Seconds(12));
  ASSERT_FALSE(c.answers.at(0).succeeded);
  c.fence(2, c.request("n1"));
  EXPECT_EQ(ms_to_order(c), 8000) << "n2's starts are after 5, 15, 25 and 35 s";
}

TEST(Forecasts, NameAMemberAsTheExecutorIfOneCan) {
  TestCluster c(3, device("pdu", {}));
  EXPECT_EQ(c.nodes[2]->fencer->forecast("n3").executor, "n1");
  c.view({2, 3});
  EXPECT_EQ(c.nodes[2]->fencer->forecast("n3").executor, "n2");
}

TEST(Waits, ADelayAndAHeadStartAreNamedAfterTheLongerOfThem) {
  for (const auto& [delay, wait] :
       {std::pair("2s", Wait::kHeadStart), std::pair("30s", Wait::kConfiguredDelay)}) {
    TestCluster c(2, device("pdu", {{"pcmk_delay_base", delay}}));
    EXPECT_EQ(c.nodes[2]->fencer->forecast("n1").wait, wait) << delay;
    c.view({2});
    c.fence(2, c.request("n1"));
    c.time.run(Seconds(1));
    EXPECT_EQ(c.nodes[2]->fencer->open_requests().at(0).wait, wait) << delay;
  }
}

TEST(Waits, ANodeThatWasToFenceItselfWithoutQuorumIsSparedByThoseWhoJoinIt) {
  TestCluster c(3, device("pdu", {{"pcmk_delay_base", "5s"}}));
  c.nodes[3]->fencer->on_quorum(false);
  c.view({3});
  c.fence(3, c.request("n3"));
  c.time.run(Seconds(1));
  c.view({1, 3});  // Only n1 knows yet that this view has quorum.
  c.time.run(Seconds(60));
  EXPECT_EQ(c.plant.calls, Orders{});
  EXPECT_FALSE(c.answers.at(0).succeeded);
}

TEST(Waits, ARequestThatWasCancelledInItsDelayHoldsUpNoLaterOne) {
  TestCluster c(2, device("pdu", {{"pcmk_delay_base", "10s"}}));
  c.take_turns();
  c.view({1});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(5));
  c.view({1, 2});
  c.time.run(Seconds(1));
  c.fence(1, c.request("n1"));
  EXPECT_EQ(ms_to_order(c), 10000);
  EXPECT_EQ(c.plant.calls, Orders{"n2 pdu off n1"});
}

TEST(HeadStart, ThePropertySetsIt) {
  TestCluster c(2, device("pdu", {}));
  c.set_property("stonith-head-start", "12s");
  EXPECT_EQ(ms_after_loss(c, 2), 12000);
}

TEST(HeadStart, GrowsWithTheMeasuredTimeWhichTheFencedNodeLearnsAndKeeps) {
  TestCluster c(2, device("pdu", {}));
  c.plant.devices["pdu"].late = Milliseconds(6500);
  ms_after_loss(c, 1);
  c.time.run(Seconds(10));
  c.boot(2, 2);
  c.view({1, 2});
  c.time.run(Seconds(1));
  c.stored.erase(1);
  c.boot(1, 2);
  c.boot(2, 3);
  c.view({1, 2});
  c.time.run(Seconds(1));
  const Forecast forecast = c.nodes[1]->fencer->forecast("n2");
  EXPECT_EQ(forecast.device_time, Milliseconds(6601));  // Rounded up.
  EXPECT_EQ(forecast.lead, Seconds(8));
  EXPECT_FALSE(forecast.too_slow);
  EXPECT_EQ(c.nodes[2]->fencer->forecast("n1").most, Seconds(8));
  c.set_property("stonith-head-start", "5s");
  EXPECT_TRUE(c.nodes[1]->fencer->forecast("n2").too_slow);
}

TEST(HeadStart, DoesNotGrowWithTheWaitOfAPoisonPill) {
  TestCluster c(2, device("pill", {}, "fence_sbd"));
  c.files.programs.insert("/usr/sbin/fence_sbd");
  c.plant.devices["pill"].late = Seconds(15);
  ms_after_loss(c, 1);
  c.time.run(Seconds(20));
  const Forecast forecast = c.nodes[1]->fencer->forecast("n2");
  EXPECT_GE(forecast.device_time, Seconds(15));
  EXPECT_EQ(std::pair(forecast.lead.value().count(), forecast.too_slow),
            std::pair(std::int64_t{5000}, false));
}

TEST(HeadStart, ADeviceThatFailedFirstIsNotMeasured) {
  TestCluster c(2, device("pdu", {}));
  c.plant.devices["pdu"] = {.fails = 1, .late = Seconds(9)};
  ms_after_loss(c, 1);
  c.time.run(Seconds(20));
  ASSERT_TRUE(c.answers.at(0).succeeded);
  EXPECT_EQ(c.nodes[1]->fencer->forecast("n2").device_time, std::nullopt);
}

TEST(HeadStart, TheFirstNodeLetsTheSecondGoAheadIfItIsLateOrUnplugged) {
  TestCluster unplugged(2, device("pdu", {}));
  unplugged.unplugged = {1};
  EXPECT_EQ(ms_after_loss(unplugged, 1), 10000);

  TestCluster drawn(2, device("pdu", {{"pcmk_delay_max", "15s"}})),
      fixed(2, device("pdu", {{"pcmk_delay_base", "n1:5s"}}));
  drawn.unplugged = fixed.unplugged = {1};
  EXPECT_EQ(ms_after_loss(drawn, 1), 30000);
  EXPECT_EQ(ms_after_loss(fixed, 1), 0);

  TestCluster both(2, device("pdu", {}));  // A direct cable was pulled.
  both.unplugged = {1, 2};
  EXPECT_EQ(ms_after_loss(both, 2), 5000);

  TestCluster hung(2, device("pdu", {}));
  hung.time.stand_still(Seconds(4));
  EXPECT_EQ(ms_after_loss(hung, 1), 10000);

  TestCluster late(2, device("pdu", {}));
  late.view({1});
  late.time.run(Seconds(3));
  late.fence(1, late.request("n2"));
  EXPECT_EQ(ms_to_order(late), 7000);
}

TEST(HeadStart, ALateRequestKeepsToItsStartsAsFarAsTheDelaysAllow) {
  for (const auto& [delay, value, node, wait] :
       {std::tuple("pcmk_delay_max", "15s", 1U, 27000), std::tuple("pcmk_delay_max", "15s", 2U, 12000),
        std::tuple("pcmk_delay_base", "n1:10s", 1U, 0), std::tuple("pcmk_delay_base", "n1:10s", 2U, 10000)}) {
    TestCluster c(2, device("pdu", {{delay, value}}));
    c.view({node});
    c.time.run(Seconds(3));
    c.fence(node, c.request(fmt::format("n{}", 3 - node)));
    EXPECT_EQ(ms_to_order(c), wait) << delay << " on n" << node;
  }
}

// DRBD's handler asks before the ring has noticed the loss, and knows nothing of priorities.
TEST(HeadStart, AnEarlierRequestTakesThePrioritiesFromThatOfTheDC) {
  for (const int delay : {0, 15}) {
    TestCluster c(2, device("pdu", {}));
    c.set_property("priority-fencing-delay", "15s");
    Request request = c.request("n2");
    c.fence(1, request);
    c.view({1});
    c.time.run(Milliseconds(50));
    ASSERT_TRUE(c.plant.calls.empty());
    request.delay = Seconds(delay);
    c.fence(1, request);
    EXPECT_EQ(ms_to_order(c) / 500, delay == 0 ? 0 : 30);
  }
}

TEST(HeadStart, AStandstillOfTheExecutorIsNotTheDevicesTime) {
  TestCluster c(2, device("pdu", {}));
  ms_after_loss(c, 1);
  c.time.stand_still(Seconds(15));
  c.time.run(Seconds(5));
  ASSERT_TRUE(c.answers.at(0).succeeded);
  EXPECT_EQ(c.nodes[1]->fencer->forecast("n2").device_time, std::nullopt);
}

TEST(HeadStart, AnEarlierPauseCostsNothing) {
  TestCluster c(2, device("pdu", {}));
  c.time.stand_still(Milliseconds(1500));
  c.time.run(Seconds(30));
  EXPECT_EQ(ms_after_loss(c, 1), 0);
}

TEST(HeadStart, ANodeThatSleepsThroughItsStartWaitsForTheNext) {
  TestCluster c(2, device("pdu", {}));
  c.view({2});
  c.fence(2, c.request("n1"));
  c.time.stand_still(Seconds(9));
  EXPECT_EQ(ms_to_order(c), 6000);
}

TEST(HeadStart, TheFirstNodeWaitsForAnOrderAgainstItself) {
  TestCluster c(2, device("pdu", {{"pcmk_delay_base", "n1:6s"}}));
  c.plant.devices["pdu"].hangs = true;
  c.fence(2, c.request("n1"));
  c.time.run(Seconds(7));
  EXPECT_EQ(ms_after_loss(c, 1), 11000);
}

TEST(HeadStart, AnOrderThatNoDeviceHasYetEntersTheRaceAndDoesNotFail) {
  TestCluster c(2, device("pdu", {{"pcmk_delay_base", "3s"}}));
  c.fence(2, c.request("n1"));
  c.time.run(Seconds(1));
  c.view({2});
  EXPECT_EQ(ms_to_order(c), 8000);
  c.time.run(Seconds(1));
  ASSERT_EQ(c.nodes[2]->outcomes.size(), 1U);
  EXPECT_TRUE(c.answers.at(0).succeeded);
}

TEST(HeadStart, EndsWhenTheOtherNodeReadsAsOffAndSoDoTheDelays) {
  for (const char* delay : {"none", "pcmk_delay_base", "pcmk_delay_max", "delay"}) {
    TestCluster c(
        2, device("a", {{"pcmk_host_list", "n1"}, {delay, "10"}}) + device("b", {{"pcmk_host_list", "n2"}}));
    c.plant.off.insert("a n1");
    EXPECT_EQ(ms_after_loss(c, 2), 100) << delay;
    EXPECT_FALSE(c.plant.last_order.contains("delay"));
  }
}

TEST(Fencing, ReportsTheAgentsErrorAndNotAWarningBeforeIt) {
  TestCluster c(2, device("bmc", {}));
  c.plant.devices["bmc"] = {.fails = 9,
                            .complaint = "agent:5: DeprecationWarning\n12:00 ERROR: Connection timed out\n"};
  ms_after_loss(c, 1);
  c.time.run(Seconds(25));
  EXPECT_NE(c.answers.at(0).reason.find("ended with 1: ERROR: Connection timed out"), std::string::npos)
      << c.answers[0].reason;
}

TEST(Fencing, ASilentDeviceIsRetriedOnlyIfThatIsConfiguredOrNoLevelFollows) {
  const struct {
    std::string devices;
    std::size_t tries;
  } cases[] = {{device("bmc", {}) + device("pdu", {}), 1},
               {device("bmc", {{"pcmk_off_retries", "1"}}) + device("pdu", {}), 2},
               {device("bmc", {}), 3}};
  for (const auto& [devices, tries] : cases) {
    TestCluster c(3, devices);
    c.plant.devices["bmc"] = {.time = Seconds(6), .fails = 9};
    c.view({1, 3});
    c.fence(1, c.request("n2"));
    c.time.run(Seconds(30));
    EXPECT_EQ(static_cast<std::size_t>(std::ranges::count(c.plant.calls, "n1 bmc off n2")), tries) << devices;
  }
}

// The BMC answers n1 after `usual`, and then leaves a question open for 3 s, as that of the early power
// query.
void silence_bmc(TestCluster& c, Duration usual) {
  const auto ask = [&](Duration takes, Duration wait) {
    c.plant.devices["bmc"].time = takes;
    c.nodes[1]->fencer->query("bmc", "status", "n2", Seconds(10), [](const DeviceReply&) {});
    c.time.run(wait);
  };
  ask(usual, Seconds(5));
  ask(Seconds(900), Seconds(3));
}

TEST(Fencing, ADeviceThatHasFallenSilentHoldsUpTheNextLevelOnlyBriefly) {
  const struct {
    std::string bmc;
    std::int64_t usual_ms, rival_delay, expected;
  } cases[] = {{device("bmc", {}), 100, 0, 10},
               {device("bmc", {}), 100, 10, 15},  // After 10 s the other node may give its order.
               {device("bmc", {}), 2000, 0, 20},  // It is always slow.
               {device("bmc", {{"pcmk_off_timeout", "40s"}}), 100, 0, 40}};
  for (const auto& [bmc, usual_ms, rival_delay, expected] : cases) {
    TestCluster c(2, bmc + device("pdu", {}));
    silence_bmc(c, Milliseconds(usual_ms));
    ms_after_loss(c, 1, {}, Seconds(rival_delay));
    EXPECT_EQ((ms_to_order(c) + 500) / 1000, expected) << bmc << usual_ms;
    EXPECT_EQ(c.plant.calls, (Orders{"n1 bmc off n2", "n1 pdu off n2"}));
  }
}

TEST(Fencing, ItHasItsWholeTimeoutIfNoOtherLevelWorks) {
  for (const std::string& next : {std::string(), device("pdu", {})}) {
    TestCluster c(2, device("bmc", {}) + next);
    silence_bmc(c, Milliseconds(100));
    c.plant.devices = {{"bmc", {.time = Seconds(15)}}, {"pdu", {.fails = 99}}};
    ms_after_loss(c, 1);
    c.time.run(Seconds(60));
    EXPECT_EQ(c.answers.at(0).succeeded, next.empty());
    c.fence(1, c.request("n2"));
    c.time.run(Seconds(60));
    EXPECT_TRUE(c.answers.at(1).succeeded);
  }
}

TEST(Waits, AnAdministratorDoesNotWaitAndEndsTheWaitOfOthers) {
  for (const bool waiting : {false, true}) {
    TestCluster c(2, device("pdu", {}));
    c.take_turns();
    c.view({2});
    Request request = c.request("n1");
    if (waiting) c.fence(2, request);
    c.time.run(Seconds(2));
    request.by_administrator = true;
    c.fence(2, request);
    EXPECT_EQ(ms_to_order(c), 0);
    c.time.run(Seconds(60));
    EXPECT_EQ(c.plant.calls, Orders{"n2 pdu off n1"});
    EXPECT_EQ(c.answers.size(), waiting ? 2U : 1U);
  }
}

TEST(Waits, AnAdministratorsOffEndsTheConfiguredDelayOfAWaitingReboot) {
  TestCluster c(2, device("pdu", {{"pcmk_delay_base", "n1:20s"}}));
  c.view({2});
  Request request = c.request("n1");
  request.action = "reboot";
  c.fence(2, request);
  c.time.run(Seconds(15));
  request.action = "off";
  request.by_administrator = true;
  c.fence(2, request);
  EXPECT_EQ(ms_to_order(c), 0);
  c.time.run(Seconds(60));
  EXPECT_EQ(c.plant.calls, Orders{"n2 pdu off n1"});
  EXPECT_EQ(std::ranges::count(c.answers, true, &Outcome::succeeded), 2);
}

TEST(Forecasts, WarnOfAShortLeadBeforeAnyDeviceIsMeasured) {
  for (const auto& [delay, warns] : {std::pair("n1:1s", true), {"n1:4s", true}, {"n1:5s", false}}) {
    TestCluster c(2, device("pdu", {{"pcmk_delay_base", delay}}));
    EXPECT_EQ(c.nodes[1]->fencer->forecast("n2").too_slow, warns) << delay;
  }
  TestCluster c(2, device("pdu", {}));
  EXPECT_FALSE(c.nodes[1]->fencer->forecast("n2").too_slow);
  c.set_property("stonith-head-start", "500ms");
  EXPECT_TRUE(c.nodes[1]->fencer->forecast("n2").too_slow);
}

TEST(Waits, EveryMemberShowsAGraceAndThenTheConfiguredDelay) {
  TestCluster c(3, device("pdu", {{"pcmk_delay_base", "4s"}}));
  c.view({1, 2});
  Request request = c.request("n3");
  request.grace = {Grace::Kind::kBoot, Seconds(30)};
  c.fence(2, request);
  for (const auto& [pause, wait, left] :
       {std::tuple(10, Wait::kBoot, 20), std::tuple(21, Wait::kConfiguredDelay, 3)}) {
    c.time.run(Seconds(pause));
    for (const unsigned node : {1U, 2U}) {
      const auto open = c.nodes[node]->fencer->open_requests();
      ASSERT_EQ(open.size(), 1U);
      EXPECT_EQ(std::tuple(open[0].request.target, open[0].wait), std::tuple("n3", wait));
      EXPECT_EQ(std::chrono::round<Seconds>(open[0].time_left).count(), left);
    }
  }
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Orders{"n1 pdu off n3"});
  for (const unsigned node : {1U, 2U}) EXPECT_TRUE(c.nodes[node]->fencer->open_requests().empty());
}

// A firewall that refuses packets looks like a crash, to one node or to both. A node that sees only silence
// notices the loss 3 s later.
TEST(Waits, OrdersStayAHeadStartApartWhicheverNodeGrantsAGrace) {
  const auto order_at = [](unsigned node, bool grace) {
    TestCluster c(2, device("pdu", {}));
    c.view({node});
    Request request = c.request(fmt::format("n{}", 3 - node));
    if (grace) request.grace = {Grace::Kind::kRestart, Seconds(5)};
    c.fence(node, request);
    return ms_to_order(c) + (grace ? 0 : 3000);
  };
  EXPECT_EQ(order_at(1, false), 3000);
  EXPECT_EQ(order_at(2, false), 8000);
  EXPECT_EQ(order_at(2, true), 10000);
  EXPECT_EQ(order_at(1, true), 15000);
}

TEST(Waits, AGraceDoesNotCostTheFirstNodeItsTurn) {
  for (const auto& [kind, wait] :
       {std::pair(Grace::Kind::kRestart, 0), std::pair(Grace::Kind::kBoot, 5000)}) {
    TestCluster c(2, device("pdu", {}));
    c.take_turns();
    c.view({1});
    Request request = c.request("n2");
    request.grace = {kind, Seconds(5)};
    c.fence(1, request);
    EXPECT_EQ(ms_to_order(c), wait);
  }
}

TEST(Waits, AreNotEndedByADeviceThatIsMiswired) {
  TestCluster c(2, device("a", {}) + device("b", {}));
  c.plant.off.insert("a n1");
  c.nodes[2]->fencer->set_miswired({{"n1", "a"}});
  EXPECT_EQ(ms_after_loss(c, 2), 5000);
}

TEST(Waits, ANodeThatJoinsDuringItsGraceKeepsItsPower) {
  TestCluster c(3, device("pdu", {}));
  c.view({1, 2});
  Request request = c.request("n3");
  request.grace = {Grace::Kind::kRestart, Seconds(5)};
  c.fence(1, request);
  c.time.run(Seconds(2));
  c.boot(3, 2);
  c.view({1, 2, 3});
  c.time.run(Seconds(30));
  EXPECT_TRUE(c.plant.calls.empty());
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].called_off);
}

// Three of four nodes are members, so the target's death takes the quorum along while its agent still runs.
TEST(Fencing, ThatCostsTheQuorumIsASuccessOnlyIfTheTargetReadsAsOff) {
  for (const bool died : {true, false}) {
    TestCluster c(4, device("pdu", {}));
    c.plant.devices["pdu"].hangs = true;
    c.view({1, 2, 3});
    c.fence(2, c.request("n3"));
    c.time.run(Seconds(4));
    if (died) c.plant.off.insert("pdu n3");
    for (const unsigned node : {1U, 2U}) c.nodes[node]->fencer->on_quorum(false);
    c.view({1, 2});
    c.time.run(Seconds(1));
    ASSERT_EQ(c.answers.size(), 1U);
    EXPECT_EQ(c.answers[0].succeeded, died) << c.answers[0].reason;
    c.time.run(Seconds(60));
    EXPECT_EQ(c.nodes[1]->fencer->history().size(), 1U);
    EXPECT_EQ(c.plant.calls, Orders{"n1 pdu off n3"});
  }
}

TEST(DeviceTimes, ThoseOfEarlierReleasesOpenWhole) {
  for (const std::string release : {"../893dac9d", "../7153e374", "../aa109139"}) {
    SCOPED_TRACE(release);
    const std::string stored = fixtures::content(release + "/fencing-times");
    DeviceTimes times;
    ASSERT_TRUE(times.load(stored));
    ASSERT_EQ(times.entries().size(), 2U);
    EXPECT_EQ(times.entries()[0].target, "n2");
    EXPECT_EQ(times.longest("n3", {{1, {{.device = "pdu"}}}}), times.entries()[1].took);
    EXPECT_EQ(times.text(), stored);
  }
}

TEST(DeviceTimes, KeepTheLastThreeOfEachNodeThroughTheirText) {
  DeviceTimes times, again;
  for (const int second : {9, 2, 4, 3})
    EXPECT_TRUE(times.merge({{WallTime(Seconds(10 - second)), "n 1", "a,b", Seconds(second)}}));
  EXPECT_FALSE(times.merge(std::vector(times.entries())));
  ASSERT_TRUE(again.load(times.text()));
  EXPECT_EQ(again.entries(), times.entries());
  EXPECT_EQ(again.longest("n 1", {{1, {{.device = "a"}, {.device = "b"}}}}), Seconds(4));
  EXPECT_EQ(again.longest("n 1", {{1, {{.device = "another"}}}}), std::nullopt);
  EXPECT_EQ(again.load("systole-fencing-times 2\n").error().code, Errc::kUnsupported);
  EXPECT_EQ(again.load("systole-fencing-times 1\n5 \"n1\"\n").error().code, Errc::kParse);
}

}  // namespace
}  // namespace systole::stonith
