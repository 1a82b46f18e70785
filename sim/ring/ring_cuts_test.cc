// Rings whose networks are cut. Where two nodes do not hear each other while another one dies, all others
// stay together with one of them; and when all is whole again, so is the ring: both after few views.
// Rings that are already split get quorum when all paths but one have healed.
#include <gtest/gtest.h>

#include "sim/ring/ring_cluster.h"
#include "sim/testing/seeds.h"

namespace systole::sim {
namespace {

const std::uint64_t kSeeds = seed_count(50, 20, 4);

class RingCuts : public ::testing::TestWithParam<std::uint64_t> {
 protected:
  void SetUp() override {
    for (std::size_t i = 0; i < nodes; ++i) ASSERT_TRUE(cluster.start(i));
    ASSERT_TRUE(cluster.run_until([&] { return cluster.agreed(); }, Seconds(3))) << cluster.describe();
  }

  World world{GetParam()};
  SeededRandom random{GetParam()};
  const std::size_t nodes = 4 + random.below(17);
  RingCluster cluster{world, nodes, RingCluster::make_config(nodes), Logger()};
};

TEST_P(RingCuts, OneOfTwoThatDoNotHearEachOtherStaysWithAllOthers) {
  std::vector<std::size_t> order(nodes);  // One, the other, who dies, and a witness.
  for (std::size_t i = 0; i < nodes; ++i) order[i] = i;
  for (std::size_t i = 0; i < 4; ++i) std::swap(order[i], order[i + random.below(nodes - i)]);
  cluster.cut(order[0], order[1]);
  if (random.chance(0.7)) cluster.cut(order[1], order[0]);
  world.run_for(random.chance(0.5) ? Seconds(10) : random.between(Duration{}, Seconds(1)));
  world.network.loss = random.chance(0.3) ? 0.05 : 0;
  const std::uint64_t before = cluster.view(order[3])->id.sequence;
  random.chance(0.5) ? cluster.kill(order[2]) : cluster.power_off(order[2]);

  const auto settled = [&] { return cluster.view(order[3])->members.size() == nodes - 2; };
  EXPECT_TRUE(cluster.run_until(settled, Seconds(3))) << cluster.describe();
  world.run_for(Seconds(3));
  EXPECT_TRUE(settled()) << cluster.describe();
  EXPECT_LE(cluster.view(order[3])->id.sequence - before, 16U);
}

TEST_P(RingCuts, AreOneRingAgainSoonAfterTheNetworkIs) {
  // Into a few parts, or each node alone.
  const std::size_t parts = random.chance(0.5) ? nodes : 2 + random.below(3);
  std::vector<std::vector<std::size_t>> groups(parts);
  for (std::size_t i = 0; i < nodes; ++i) groups[parts == nodes ? i : random.below(parts)].push_back(i);
  cluster.partition(groups);
  world.run_for(Seconds(8));
  std::uint64_t before = 0;
  for (std::size_t i = 0; i < nodes; ++i) before = std::max(before, cluster.view(i)->id.sequence);
  world.heal();
  EXPECT_TRUE(cluster.run_until([&] { return cluster.agreed(); }, Milliseconds(500))) << cluster.describe();
  EXPECT_LE(cluster.view(0)->id.sequence - before, 5U);
}

INSTANTIATE_TEST_SUITE_P(Seeds, RingCuts, ::testing::Range<std::uint64_t>(1, kSeeds + 1));

// Begins with two to four rings, and perhaps with nodes that are off.
class SplitRings : public ::testing::TestWithParam<std::uint64_t> {
 protected:
  membership::ClusterConfig config() {
    auto config = RingCluster::make_config(nodes);
    config.wait_for_consensus = random.chance(0.7);
    return config;
  }
  void SetUp() override {
    for (std::size_t i = 0; i < nodes; ++i) ASSERT_TRUE(cluster.start(i));
    ASSERT_TRUE(cluster.run_until([&] { return cluster.agreed(); }, Seconds(3))) << cluster.describe();
    for (std::size_t i = 0; i < nodes; ++i) running.push_back(i);
    for (std::size_t i = 0; i < nodes; ++i) std::swap(running[i], running[i + random.below(nodes - i)]);
    // The first two are in different rings. Half of the seeds have rings of nearly equal sizes.
    std::vector<std::vector<std::size_t>> groups(random.chance(0.6) ? 2 : 3 + random.below(2));
    const bool even = random.chance(0.5);
    for (std::size_t i = 0; i < nodes; ++i)
      groups[even || i < 2 ? i % groups.size() : random.below(groups.size())].push_back(running[i]);
    cluster.partition(groups);
    // All that run but one are still a majority.
    for (std::uint64_t off = random.below((nodes - 1) / 2); off > 0; --off) {
      cluster.power_off(running.back());
      running.pop_back();
    }
    world.run_for(Seconds(5));
  }
  // Whether all that run are in one view with quorum, except one of the first two.
  bool settled() const {
    const auto& view = cluster.view(running[2]);
    const auto inside = [&](std::size_t i) { return cluster.view(i) == view && cluster.quorum(i).quorate; };
    return view->members.size() == running.size() - 1 && (inside(running[0]) || inside(running[1])) &&
           std::all_of(running.begin() + 2, running.end(), inside);
  }

  World world{GetParam()};
  SeededRandom random{GetParam()};
  const std::size_t nodes = 4 + random.below(random.chance(0.8) ? 4 : 13);
  RingCluster cluster{world, nodes, config(), Logger()};
  std::vector<std::size_t> running;
};

TEST_P(SplitRings, GetQuorumWhenAllPathsButOneHaveHealed) {
  world.network.loss = random.chance(0.3) ? 0.05 : 0;
  const Duration last_path = random.chance(0.5) ? Duration{} : random.between({}, Seconds(2));
  const bool one_way = random.chance(0.3);
  for (const std::size_t from : running) {
    for (const std::size_t to : running) {
      if (from == running[0] && to == running[1]) continue;
      if (from == running[1] && to == running[0] && !one_way) continue;
      world.after(random.between({}, last_path),
                  [this, from, to] { world.mend(cluster.host(from).name(), cluster.host(to).name()); });
    }
  }
  world.run_for(last_path);
  ASSERT_TRUE(cluster.run_until([&] { return settled(); }, Seconds(4))) << cluster.describe();
  world.network.loss = 0;  // A lost token would make a view too.
  world.run_for(Seconds(1));
  const auto view = cluster.view(running[2]);
  world.run_for(Seconds(5));
  EXPECT_TRUE(settled()) << cluster.describe();
  EXPECT_EQ(cluster.view(running[2]), view) << cluster.describe();
}

INSTANTIATE_TEST_SUITE_P(Seeds, SplitRings, ::testing::Range<std::uint64_t>(1, seed_count(200, 40, 4) + 1));

// The timers that the import makes of advert_int 0.1. The parameter chooses the node that falls silent, and
// the millisecond of the token's rest.
class FastPair : public ::testing::TestWithParam<unsigned> {
 protected:
  static membership::ClusterConfig config() {
    auto config = RingCluster::make_config(2);
    config.totem.token = Milliseconds(250);
    config.totem.hold = Milliseconds(10);
    return config;
  }
  void SetUp() override {
    ASSERT_TRUE(cluster.start(0) && cluster.start(1));
    ASSERT_TRUE(cluster.run_until([&] { return cluster.agreed(); }, Seconds(3))) << cluster.describe();
    ASSERT_FALSE(splits_within(Milliseconds(500 + GetParam() / 2)));
  }
  bool alone(std::size_t node) const { return cluster.view(node)->members.size() == 1; }
  bool splits_within(Duration time) {
    return cluster.run_until([&] { return alone(0) || alone(1); }, time);
  }

  World world{1};
  RingCluster cluster{world, 2, config(), Logger()};
  const std::size_t silent = GetParam() % 2;
};

TEST_P(FastPair, SurvivesAPauseJustBelowItsLimit) {
  cluster.host(silent).pause(Milliseconds(258));
  EXPECT_FALSE(splits_within(Seconds(1)));
}

TEST_P(FastPair, SurvivesACutAsLongAsItsToken) {
  cluster.partition({{0}, {1}});
  EXPECT_FALSE(splits_within(Milliseconds(250)));
  world.heal();
  EXPECT_FALSE(splits_within(Seconds(1)));
}

TEST_P(FastPair, EitherNodeGivesTheOtherUpEquallySoon) {
  cluster.power_off(silent);
  EXPECT_TRUE(cluster.run_until([&] { return alone(1 - silent); }, Milliseconds(278)));
}

TEST_P(FastPair, AOneWayCutLeavesBothAloneUntilItHeals) {
  cluster.cut(silent, 1 - silent);
  EXPECT_TRUE(cluster.run_until([&] { return alone(0) && alone(1); }, Seconds(1)));
  EXPECT_FALSE(cluster.run_until([&] { return !alone(0) || !alone(1); }, Seconds(2)));
  world.heal();
  EXPECT_TRUE(cluster.run_until([&] { return cluster.agreed(); }, Milliseconds(500))) << cluster.describe();
}

INSTANTIATE_TEST_SUITE_P(Phases, FastPair, ::testing::Range(0U, 22U));

}  // namespace
}  // namespace systole::sim
