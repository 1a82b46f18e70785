// Elections of those whose votes decide, in simulated rings that part at any time of an election, and nodes
// that restart while they are cut off.
#include <gtest/gtest.h>

#include "sim/ring/ring_cluster.h"

namespace systole::sim {
namespace {

using Groups = std::vector<std::vector<std::size_t>>;

class RingElections : public ::testing::Test {
 protected:
  void build(std::size_t nodes, const membership::QuorumOptions& quorum, std::uint64_t seed = 1) {
    cluster.reset();
    world = std::make_unique<World>(seed);
    auto config = RingCluster::make_config(nodes);
    config.quorum = quorum;
    cluster = std::make_unique<RingCluster>(*world, nodes, config, Logger());
    for (std::size_t i = 0; i < nodes; ++i) ASSERT_TRUE(cluster->start(i));
    ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(5))) << cluster->describe();
  }
  void part(const Groups& groups) {
    world->heal();
    cluster->partition(groups);
  }
  membership::Quorum quorum(std::size_t i) { return cluster->ring(i).status().quorum; }
  std::unique_ptr<World> world;
  std::unique_ptr<RingCluster> cluster;
};

membership::QuorumOptions last_man_standing() {
  membership::QuorumOptions q;
  q.last_man_standing = true;
  q.wait_for_all = true;
  q.last_man_standing_window = Milliseconds(1000);
  return q;
}

// {4..8} go on without {1,2,3}, and part while they recalculate: some of them meet those that were lost
// before.
TEST_F(RingElections, WhoPartsWhileVotesAreRecalculatedLeavesOneSideQuorateAtMost) {
  const Groups before{{0, 1, 2}, {3, 4, 5, 6, 7}};
  const std::vector<Groups> shapes{{{3, 4, 5}, {6, 7, 0, 1, 2}},
                                   {{5, 6, 7}, {3, 4, 0, 1, 2}},
                                   {{3, 5, 7}, {4, 6, 0, 1, 2}},
                                   {{3, 4, 5, 6}, {7, 0, 1, 2}}};
  const auto isolate = [&] {
    build(8, last_man_standing());
    part(before);
  };
  isolate();
  ASSERT_TRUE(cluster->run_until([&] { return quorum(4).expected_votes == 5; }, Seconds(5)))
      << "who does not part again recalculates";
  const Time seated = world->now();
  world->run_for(Milliseconds(50));
  for (std::size_t i = 3; i < 8; ++i) EXPECT_EQ(quorum(i).threshold, 3U);
  unsigned before_it = 0, after_it = 0;
  for (const Groups& groups : shapes) {
    for (Duration early = Milliseconds(60); early > Milliseconds(-16); early -= Milliseconds(3)) {
      isolate();
      world->run_until(seated - early);
      part(groups);
      for (const Time end = world->now() + Seconds(4); world->now() < end;) {
        world->run_for(Milliseconds(20));
        ASSERT_FALSE(cluster->rivals()) << early / Milliseconds(1) << " ms before\n" << cluster->describe();
      }
      ++(quorum(groups[0][0]).quorate ? after_it : before_it);
    }
  }
  EXPECT_GT(before_it, 0U);
  EXPECT_GT(after_it, 0U);
}

TEST_F(RingElections, TheTieBreakerMovesWithTheNodesThatAreThere) {
  membership::QuorumOptions q;
  q.auto_tie_breaker = true;
  build(4, q);
  cluster->power_off(0);
  world->run_for(Seconds(3));
  part({{0}, {1, 2}, {3}});
  world->run_for(Seconds(3));
  EXPECT_TRUE(quorum(1).by_tie_breaker);
  // Node 1 broke ties when it was last here, and 4 has forgotten what it knew, but for its disk.
  part({{1, 2}, {3, 0}});
  cluster->kill(3);
  ASSERT_TRUE(cluster->start(3));
  ASSERT_TRUE(cluster->start(0));
  world->run_for(Seconds(5));
  EXPECT_FALSE(quorum(0).quorate);
  EXPECT_TRUE(quorum(1).quorate);
}

// corosync.conf expects three votes, as allow_downscale wants it, and five nodes are there.
TEST_F(RingElections, NodesThatAreCutOffDoNotGoOnWhenTheyRestart) {
  for (const bool downscale : {false, true}) {
    membership::QuorumOptions q;
    q.expected_votes = 3;
    q.expected_votes_tracking = !downscale;
    q.allow_downscale = downscale;
    build(5, q);
    part({{0, 1, 2}, {3, 4}});
    world->run_for(Seconds(3));
    EXPECT_FALSE(quorum(3).quorate);
    for (const std::size_t i : {3U, 4U}) {
      cluster->kill(i);
      ASSERT_TRUE(cluster->start(i));
    }
    world->run_for(Seconds(3));
    EXPECT_EQ(quorum(3).votes, 2U);
    EXPECT_FALSE(quorum(3).quorate);
    EXPECT_TRUE(quorum(0).quorate);
    part({{0, 1, 2, 3, 4}});
    world->run_for(Seconds(3));
    EXPECT_TRUE(quorum(3).quorate);
  }
}

TEST_F(RingElections, WhoLeavesInOrderIsNotWaitedFor) {
  membership::QuorumOptions q;
  q.expected_votes = 2;
  q.allow_downscale = true;
  // Depending on the seed, the first node leaves before or after the first election has ended.
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    build(5, q, seed);
    for (const std::size_t i : {4U, 3U, 2U}) {
      cluster->leave(i);
      world->run_for(Seconds(1));
      EXPECT_EQ(quorum(0).expected_votes, i) << "seed " << seed;
      EXPECT_TRUE(quorum(0).quorate);
    }
  }
}

// What too few members have on their disks could be forgotten by a quorum.
TEST_F(RingElections, NothingIsSeatedWhileADiskRefusesItThatIsNeeded) {
  build(5, last_man_standing());
  part({{0, 1, 2}, {3}, {4}});
  cluster->host(1).files().read_only = true;
  world->run_for(Seconds(4));
  EXPECT_EQ(quorum(0).expected_votes, 5U);
  cluster->host(1).files().read_only = false;
  ASSERT_TRUE(cluster->run_until([&] { return quorum(0).expected_votes == 3; }, Seconds(3)));
}

// Those whose disks take it are enough, where no later quorum can be had without one of them.
TEST_F(RingElections, OneReadOnlyDiskDoesNotEndElections) {
  build(8, last_man_standing());
  cluster->host(7).files().read_only = true;
  for (std::size_t i = 0; i < 5; ++i) {
    cluster->power_off(i);
    world->run_for(Seconds(4));
    EXPECT_TRUE(quorum(7).quorate) << i + 1 << " are gone";
  }
  membership::QuorumOptions q;
  q.auto_tie_breaker = true;
  build(6, q);
  cluster->host(5).files().read_only = true;
  cluster->power_off(0);
  world->run_for(Seconds(3));
  for (const std::size_t i : {4U, 5U}) cluster->power_off(i);
  world->run_for(Seconds(3));
  EXPECT_TRUE(quorum(1).by_tie_breaker);
}

}  // namespace
}  // namespace systole::sim
