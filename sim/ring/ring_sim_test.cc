// The ring in simulated clusters: a few hundred seeds here, as many as wanted with the program ring_sim.
#include <gtest/gtest.h>

#include "sim/ring/ring_cluster.h"
#include "sim/ring/ring_scenario.h"
#include "sim/testing/seeds.h"

namespace systole::sim {
namespace {

const std::uint64_t kSeeds = seed_count(300, 40, 5);

using std::chrono::microseconds;

class RingSim : public ::testing::Test {
 protected:
  void build(std::size_t nodes, membership::ClusterConfig config = {}) {
    if (config.nodes.empty()) config = RingCluster::make_config(nodes);
    cluster = std::make_unique<RingCluster>(world, nodes, config, Logger());
    for (std::size_t i = 0; i < nodes; ++i) ASSERT_TRUE(cluster->start(i));
    ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3))) << cluster->describe();
  }
  // Until the running nodes agree on a view of themselves.
  Duration time_to_agree(Duration limit = Seconds(5)) {
    const Time before = world.now();
    EXPECT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, limit)) << cluster->describe();
    return world.now() - before;
  }
  World world{42};
  const Time began = world.now();
  std::unique_ptr<RingCluster> cluster;
};

TEST_F(RingSim, ThreeNodesFormOneViewSoonAfterTheyStart) {
  build(3);
  EXPECT_LT((world.now() - began), Milliseconds(500));
}

TEST_F(RingSim, SixtyFourNodesFormOneView) {
  build(64);
  EXPECT_LT((world.now() - began), Seconds(3));
}

// Somebody always misses the last word of somebody before the ring is committed.
TEST_F(RingSim, ManyNodesFormOneViewThoughAFifthOfTheirDatagramsIsLost) {
  build(48);
  world.network.loss = 0.2;
  for (std::size_t victim = 0; victim < 3; ++victim) {
    cluster->kill(victim);
    EXPECT_LT(time_to_agree(Seconds(20)), Milliseconds(1500)) << victim;
  }
}

// In every rotation the token is lost several times.
TEST_F(RingSim, ManyNodesKeepTheirViewThoughAFifthOfTheirDatagramsIsLost) {
  build(64);
  const auto view = cluster->view(0);
  for (std::size_t n = 0; n < 1000; ++n) {
    if (n == 100) world.network.loss = 0.2;
    ASSERT_TRUE(cluster->send(n % 64, 300, n % 2 == 0));
    world.run_for(Milliseconds(10));
  }
  EXPECT_TRUE(cluster->agreed());
  EXPECT_EQ(cluster->view(0), view);
}

// The window of a rotation may be smaller than the number of those who wait.
TEST_F(RingSim, NobodyWaitsForTheOthersToFinishSending) {
  auto config = RingCluster::make_config(24);
  config.totem.window_size = 1;
  build(24, config);
  constexpr std::uint64_t kMessages = 400;
  for (std::size_t i = 0; i < 24; ++i) {
    for (std::uint64_t n = 0; n < kMessages; ++n) ASSERT_TRUE(cluster->send(i, 1200, false));
  }
  const auto delivered = [&] {
    std::vector<std::uint64_t> counts;
    for (std::size_t i = 0; i < 24; ++i) counts.push_back(cluster->self_delivered(i));
    return counts;
  };
  ASSERT_TRUE(
      cluster->run_until([&] { return std::ranges::max(delivered()) >= kMessages / 2; }, Seconds(60)));
  EXPECT_GE(std::ranges::min(delivered()), kMessages / 4);
}

TEST_F(RingSim, ALostPeerIsOutThirtyMillisecondsAfterTheTokensLoss) {
  build(3);
  for (std::size_t victim = 0; victim < 3; ++victim) {
    world.run_for(Seconds(2));
    cluster->power_off(victim);
    const Duration taken = time_to_agree();
    EXPECT_GT(taken, Milliseconds(700)) << victim;
    EXPECT_LT(taken, Milliseconds(1030)) << victim;
    ASSERT_TRUE(cluster->start(victim));
    time_to_agree();
  }
}

TEST_F(RingSim, AKilledProcessIsNoticedByItsRefusingPortLongBeforeTheTokensLoss) {
  build(3);
  world.run_for(Seconds(2));
  cluster->kill(1);
  EXPECT_LT(time_to_agree(), Milliseconds(350));
}

// Who comes back begins far ahead of the others, and their disks must follow.
TEST_F(RingSim, ASlowDiskCostsNobodyItsPlaceWhenAnotherComesBack) {
  build(3);
  for (const Duration takes : {Duration(Milliseconds(600)), Duration(Seconds(5))}) {
    cluster->host(2).write_takes = takes;
    for (int turn = 0; turn < 2; ++turn) {  // More often, and it is kept out for that.
      world.run_for(Seconds(2));
      cluster->kill(0);
      time_to_agree();
      ASSERT_TRUE(cluster->start(0));
      const auto parted = [&] {
        return cluster->view(1)->members.size() < 2 || cluster->view(2)->members.size() < 2;
      };
      EXPECT_FALSE(cluster->run_until([&] { return parted() || cluster->agreed(); }, takes + Seconds(5)) &&
                   parted())
          << cluster->describe();
      EXPECT_TRUE(cluster->agreed()) << cluster->describe();
    }
  }
}

TEST_F(RingSim, WhereTwoDoNotHearEachOtherOneOfThemStaysWithAllOthers) {
  build(5);
  world.run_for(Seconds(2));
  cluster->cut(3, 4);
  cluster->cut(4, 3);
  const auto four = [&] {
    const auto& view = cluster->view(0);
    return view->members.size() == 4 && cluster->view(1) == view && cluster->view(2) == view &&
           (cluster->view(3) == view || cluster->view(4) == view);
  };
  EXPECT_TRUE(cluster->run_until(four, Seconds(3))) << cluster->describe();
  world.run_for(Seconds(1));
  const auto settled = cluster->view(0);
  world.run_for(Seconds(5));
  EXPECT_TRUE(four()) << cluster->describe();
  EXPECT_EQ(cluster->view(0), settled);
}

TEST_F(RingSim, AGoodbyeMakesTheViewAtOnce) {
  build(3);
  world.run_for(Seconds(2));
  cluster->leave(2);
  EXPECT_LT(time_to_agree(), Milliseconds(10));
}

TEST_F(RingSim, AMemberWithSomethingToSendDoesNotWaitForTheRestingToken) {
  build(3);
  world.run_for(Seconds(2));
  for (std::size_t i = 0; i < 3; ++i) {
    const Time before = world.now();
    ASSERT_TRUE(cluster->send(i, 100, false));
    ASSERT_TRUE(
        cluster->run_until([&] { return cluster->self_delivered(i) == cluster->sent(i); }, Seconds(1)));
    EXPECT_LT(world.now() - before, microseconds(1500)) << "node " << i + 1;
    world.run_for(Seconds(1));
  }
}

TEST_F(RingSim, TheTokenStaysAtWhoSendsOneMessageAfterTheOther) {
  build(3);
  world.run_for(Seconds(1));
  const std::uint64_t before = cluster->ring(0).status().counters.tokens;
  constexpr std::uint64_t kMessages = 200;
  for (std::uint64_t i = 0; i < kMessages; ++i) {
    ASSERT_TRUE(cluster->send(0, 100, false));
    world.run_for(Milliseconds(1));
  }
  EXPECT_EQ(cluster->self_delivered(0), kMessages);
  // One rotation in five milliseconds, for the others' sake.
  EXPECT_LT(cluster->ring(0).status().counters.tokens - before, kMessages / 4);

  ASSERT_TRUE(cluster->send(0, 100, false));
  ASSERT_TRUE(cluster->send(1, 100, false));  // It lets go at once of what somebody else wants.
  world.run_for(Milliseconds(5));
  EXPECT_EQ(cluster->self_delivered(1), 1U);
}

TEST_F(RingSim, AnIdleRingIsNearlySilent) {
  build(3);
  world.run_for(Seconds(1));
  std::uint64_t datagrams = 0;
  world.tap = [&](const Endpoint&, const Endpoint&, ByteView) { ++datagrams; };
  world.run_for(Seconds(10));
  EXPECT_LT(datagrams, 10 * 3 * 60U);  // Most are knocks at the neighbour's port.
}

TEST_F(RingSim, AMessageOfOneMebibyteArrivesWhole) {
  build(3);
  ASSERT_TRUE(cluster->send(1, membership::Membership::kMaxMessage, true));
  ASSERT_TRUE(cluster->run_until([&] { return cluster->self_delivered(1) == 1; }, Seconds(5)));
  world.run_for(Milliseconds(100));
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_TRUE(cluster->checker().has_delivered(cluster->life(i), {cluster->life(1), 1, true}));
  }
  EXPECT_FALSE(cluster->ring(0).multicast(Bytes(membership::Membership::kMaxMessage + 1),
                                          membership::Delivery::kAgreed));
}

TEST_F(RingSim, AFullQueueSaysSoAndOffersSpaceLater) {
  build(2);
  cluster->power_off(1);  // The token stops: nothing is sent.
  std::size_t accepted = 0;
  while (cluster->send(0, 1 << 20, false)) ++accepted;
  EXPECT_GE(accepted, 4U);
  EXPECT_LE(accepted, 16U);
  ASSERT_TRUE(cluster->run_until([&] { return cluster->self_delivered(0) == accepted; }, Seconds(5)));
  EXPECT_TRUE(cluster->send(0, 100, false));
}

TEST_F(RingSim, QuorumFollowsTheView) {
  build(3);
  EXPECT_TRUE(cluster->quorum(0).quorate);
  EXPECT_EQ(cluster->quorum(0).votes, 3U);
  cluster->partition({{0}, {1, 2}});
  world.run_for(Seconds(3));
  EXPECT_FALSE(cluster->quorum(0).quorate);
  EXPECT_TRUE(cluster->quorum(1).quorate);
  ASSERT_TRUE(cluster->ring(0).set_expected_votes(1));
  world.run_for(Milliseconds(10));
  EXPECT_TRUE(cluster->quorum(0).quorate);
  world.heal();
  time_to_agree();
  EXPECT_EQ(cluster->quorum(0).expected_votes, 3U);
}

TEST_F(RingSim, TheWaitingForAllNodesCanBeEndedButNotTheNeedForVotes) {
  auto config = RingCluster::make_config(3);
  config.quorum.wait_for_all = true;
  cluster = std::make_unique<RingCluster>(world, 3, config, Logger());
  ASSERT_TRUE(cluster->start(0));
  time_to_agree();
  EXPECT_TRUE(cluster->quorum(0).waiting_for_all);
  ASSERT_TRUE(cluster->ring(0).cancel_wait_for_all());
  world.run_for(Milliseconds(10));
  EXPECT_TRUE(cluster->quorum(0).waiting_for_all);  // One vote of three.
  ASSERT_TRUE(cluster->start(1));
  time_to_agree();
  EXPECT_FALSE(cluster->quorum(0).quorate);
  ASSERT_TRUE(cluster->ring(1).cancel_wait_for_all());
  world.run_for(Milliseconds(100));
  EXPECT_TRUE(cluster->quorum(0).quorate);
  EXPECT_TRUE(cluster->quorum(1).quorate);
}

TEST_F(RingSim, WaitForAllIsInheritedFromThoseWhoHaveSeenAll) {
  auto config = RingCluster::make_config(2);
  config.quorum.two_node = true;
  build(2, config);
  EXPECT_TRUE(cluster->quorum(0).quorate);
  cluster->power_off(1);
  time_to_agree();
  EXPECT_TRUE(cluster->quorum(0).quorate);  // two_node
  cluster->power_off(0);
  ASSERT_TRUE(cluster->start(1));
  world.run_for(Seconds(1));
  EXPECT_FALSE(cluster->quorum(1).quorate);  // Alone since its start: the other may run.
  EXPECT_TRUE(cluster->quorum(1).waiting_for_all);
  ASSERT_TRUE(cluster->start(0));
  time_to_agree();
  EXPECT_TRUE(cluster->quorum(1).quorate);
}

TEST_F(RingSim, ANodeWhoseDiskIsReadOnlyJoinsNoNewRingUntilItCanWrite) {
  build(3);
  cluster->host(2).files().read_only = true;
  for (int i = 0; i < 80; ++i) {  // Uses up the sequences reserved on disk.
    cluster->leave(1);
    world.run_for(Milliseconds(300));
    ASSERT_TRUE(cluster->start(1));
    world.run_for(Milliseconds(300));
  }
  world.run_for(Seconds(3));
  ASSERT_TRUE(cluster->view(0).has_value());
  EXPECT_EQ(cluster->view(0)->members.size(), 2U);
  cluster->host(2).files().read_only = false;
  time_to_agree();
}

// Its last reserved sequence is for a ring of its own: or it would have no view, and take its old one for
// true.
TEST(RingDisk, WhoseDiskIsReadOnlyKnowsThatItIsAlone) {
  for (int before = 0; before < 4; ++before) {
    World world{42};
    RingCluster cluster(world, 3, RingCluster::make_config(3), Logger());
    for (std::size_t i = 0; i < 3; ++i) ASSERT_TRUE(cluster.start(i));
    for (int i = 0; i < before + 3; ++i) {
      ASSERT_TRUE(cluster.run_until([&] { return cluster.view(0) && cluster.view(0)->members.size() > 1; },
                                    Seconds(5)));
      world.run_for(Seconds(3));
      if (i == before) cluster.host(2).files().read_only = true;
      cluster.power_off(1);
      world.run_for(Seconds(3));
      ASSERT_TRUE(cluster.start(1));
    }
    world.run_for(Seconds(3));
    EXPECT_EQ(cluster.view(0)->members.size(), 2U) << before << cluster.describe();
    EXPECT_EQ(cluster.view(2)->members.size(), 1U) << before << cluster.describe();
  }
}

// Sixteen nodes: those that wait for it may not take each other's last words for a refusal when they give it
// up.
TEST_F(RingSim, WhoseDiskIsReadOnlyKeepsTheOthersFromNothing) {
  build(16);
  cluster->host(4).files().read_only = true;
  // The next life of a node brings a ring number that nobody has stored yet.
  cluster->power_off(9);
  ASSERT_TRUE(cluster->run_until([&] { return cluster->view(0)->members.size() == 15; }, Seconds(3)));
  cluster->start(9);
  const Time back = world.now();
  std::size_t fewest = 16;
  ASSERT_TRUE(cluster->run_until(
      [&] {
        fewest = std::min(fewest, cluster->view(0)->members.size());
        return cluster->view(0)->members.size() == 15 && cluster->view(9) &&
               cluster->view(9)->members == cluster->view(0)->members;
      },
      Seconds(3)))
      << cluster->describe();
  EXPECT_EQ(fewest, 15U);
  EXPECT_LT(world.now() - back, Milliseconds(500));
  const auto views = cluster->ring(0).status().counters.views;
  world.run_for(Seconds(3));
  EXPECT_EQ(cluster->ring(0).status().counters.views, views) << "they try again and again with it";
}

TEST_F(RingSim, AQuorumDeviceThatWantsALaterRingGetsOne) {
  build(3);
  const membership::View before = *cluster->view(0);
  ASSERT_TRUE(cluster->ring(0).set_device_vote(before.id, {.after = 5000}));
  ASSERT_TRUE(
      cluster->run_until([&] { return cluster->view(0) != before && cluster->agreed(); }, Seconds(1)));
  EXPECT_GT(cluster->view(0)->id.sequence, 5000U);
  const membership::View later = *cluster->view(0);
  ASSERT_TRUE(cluster->ring(1).set_device_vote(later.id, {.after = 5000}));
  world.run_for(Seconds(1));
  EXPECT_EQ(cluster->view(1), later);
}

TEST_F(RingSim, AQuorumDevicesVoteEndsInTimeThoughAMemberSleeps) {
  membership::ClusterConfig config = RingCluster::make_config(3);
  config.quorum.device.model = membership::DeviceOptions::Model::kDisk;
  config.quorum.device_votes = 2;
  config.quorum.expected_votes = 5;
  build(3, config);
  cluster->power_off(2);
  time_to_agree();
  ASSERT_FALSE(cluster->quorum(1).quorate);
  const RingId view = cluster->view(0)->id;
  ASSERT_TRUE(cluster->ring(1).set_device_vote(view, {.casts = true, .holds = Milliseconds(500)}));
  world.run_for(Milliseconds(400));
  ASSERT_TRUE(cluster->quorum(1).quorate);
  ASSERT_TRUE(cluster->send(0, 100, false));  // So that it has the idle ring's token.
  world.run_for(Milliseconds(50));
  cluster->host(0).pause(Milliseconds(400));
  world.run_for(Milliseconds(60));
  ASSERT_EQ(cluster->view(1)->id, view);
  EXPECT_FALSE(cluster->quorum(1).quorate);
}

TEST_F(RingSim, AMembersLateYesDoesNotRestoreAVoteThatWasGivenBack) {
  membership::ClusterConfig config = RingCluster::make_config(3);
  config.quorum.device.model = membership::DeviceOptions::Model::kDisk;
  config.quorum.device_votes = 2;
  config.quorum.expected_votes = 5;
  build(3, config);
  cluster->power_off(2);
  time_to_agree();
  const RingId view = cluster->view(0)->id;
  const auto quorate_after = [&](std::size_t member, const membership::QuorumDeviceVote& vote) {
    EXPECT_TRUE(cluster->ring(member).set_device_vote(view, vote));
    world.run_for(Milliseconds(300));
    return cluster->quorum(0).quorate;
  };
  ASSERT_TRUE(quorate_after(0, {.casts = true}));
  ASSERT_FALSE(quorate_after(0, {.refuses = true}));
  EXPECT_FALSE(quorate_after(1, {.casts = true}));
  EXPECT_FALSE(quorate_after(1, {.refuses = true}));
  // A yes that no refusal follows is a new vote, of which this node did not hear from the device.
  (void)quorate_after(1, {.casts = true});
  world.run_for(Seconds(10));
  EXPECT_TRUE(cluster->quorum(0).quorate);
}

// While the device says nothing of the next view, members go by the last one, but no longer than its vote.
TEST_F(RingSim, AViewThatWaitsForItsQuorumDeviceDoesNotOutliveTheLastVote) {
  membership::ClusterConfig config = RingCluster::make_config(2);
  config.quorum.device.model = membership::DeviceOptions::Model::kDisk;
  config.quorum.device_votes = 1;
  config.quorum.expected_votes = 3;
  cluster = std::make_unique<RingCluster>(world, 2, config, Logger());
  bool answers = true;
  const auto renew = [&](const RingId& view) {
    EXPECT_TRUE(cluster->ring(0).set_device_vote(view, {.casts = true, .holds = Seconds(2)}));
  };
  cluster->ask_device = [&](std::size_t i, const membership::View& view) {
    if (answers && i == 0) renew(view.id);
  };
  for (const std::size_t i : {0U, 1U}) ASSERT_TRUE(cluster->start(i));
  time_to_agree();
  world.run_for(Seconds(1));
  answers = false;
  renew(cluster->view(0)->id);
  cluster->power_off(1);
  world.run_for(Milliseconds(1900));
  EXPECT_TRUE(cluster->quorum(0).quorate);
  world.run_for(Milliseconds(200));
  EXPECT_FALSE(cluster->quorum(0).quorate);
  EXPECT_EQ(cluster->view(0)->members.size(), 1U);
}

// Nor when its own device says no, and another member nothing.
TEST_F(RingSim, ANoDoesNotLetAHeldViewOutliveTheLastVote) {
  membership::ClusterConfig config = RingCluster::make_config(3);
  config.quorum.device.model = membership::DeviceOptions::Model::kDisk;
  config.quorum.device_votes = 2;
  config.quorum.expected_votes = 5;
  cluster = std::make_unique<RingCluster>(world, 3, config, Logger());
  bool casts = true;
  const auto say = [&](const RingId& view) {
    EXPECT_TRUE(cluster->ring(0).set_device_vote(view, {.casts = casts, .holds = Seconds(2)}));
  };
  cluster->ask_device = [&](std::size_t i, const membership::View& view) {
    if (i == 0) say(view.id);
  };
  for (const std::size_t i : {0U, 1U, 2U}) ASSERT_TRUE(cluster->start(i));
  time_to_agree();
  world.run_for(Seconds(1));
  say(cluster->view(0)->id);
  casts = false;
  cluster->power_off(2);
  world.run_for(Milliseconds(1900));
  EXPECT_TRUE(cluster->quorum(0).quorate);
  world.run_for(Milliseconds(200));
  EXPECT_FALSE(cluster->quorum(0).quorate);
  EXPECT_EQ(cluster->view(0)->members.size(), 2U);
}

TEST_F(RingSim, ReplayedAndForeignDatagramsAreCountedAndDropped) {
  struct Datagram {
    Endpoint from, to;
    Bytes bytes;
  };
  std::vector<Datagram> recorded;
  build(3);
  world.run_for(Seconds(1));  // Probes of sizes that do not pass are over: their copies would be the first.
  world.tap = [&](const Endpoint& from, const Endpoint& to, ByteView d) {
    recorded.push_back({from, to, Bytes(d.begin(), d.end())});
  };
  world.run_for(Milliseconds(200));
  world.tap = nullptr;
  world.run_for(Milliseconds(5));  // A copy that overtakes the first is none.
  ASSERT_GT(recorded.size(), 10U);
  const auto view = cluster->view(0);
  for (auto& [from, to, datagram] : recorded) {
    world.inject(from, to, datagram);
    Bytes changed = datagram;
    changed[28] ^= 0x40;  // A counter not seen before.
    world.inject(from, to, changed);
    Bytes unknown = datagram;
    unknown[7] = 77;  // Its sender's id.
    world.inject(from, to, unknown);
    world.inject(from, to, Bytes(3));
    world.inject({"10.0.0.99", 5405}, to, datagram);
  }
  world.run_for(Seconds(1));
  std::map<std::string, std::uint64_t> refused;
  for (std::size_t i = 0; i < 3; ++i) {
    for (const auto& each : cluster->ring(i).status().refused) refused[each.reason] += each.frames;
  }
  const std::uint64_t n = recorded.size();
  const std::map<std::string, std::uint64_t> all{
      {"replay", n}, {"auth", n}, {"unknown-peer", n}, {"malformed", n}, {"unlisted", n}};
  EXPECT_EQ(refused, all);
  EXPECT_EQ(cluster->view(0), view);
}

TEST(RingScenario, TheSameSeedGivesTheSameTrace) {
  const auto a = run_ring_scenario(11, RingScenarioSize::kLight),
             b = run_ring_scenario(11, RingScenarioSize::kLight),
             c = run_ring_scenario(12, RingScenarioSize::kLight);
  EXPECT_EQ(a.digest, b.digest);
  EXPECT_EQ(a.events, b.events);
  EXPECT_NE(a.digest, c.digest);
}

TEST(RingScenario, PromisesHoldUnderRandomFaults) {
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const auto size = seed % 4 == 0 ? RingScenarioSize::kLong : RingScenarioSize::kLight;
    const auto result = run_ring_scenario(seed, size);
    for (const std::string& violation : result.violations)
      ADD_FAILURE() << "seed " << seed << ": " << violation;
    if (HasFailure()) break;
  }
}

}  // namespace
}  // namespace systole::sim
