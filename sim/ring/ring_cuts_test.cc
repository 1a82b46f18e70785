// Rings whose networks are cut. Where two nodes do not hear each other while another one dies, all others
// stay together with one of them; and when all is whole again, so is the ring: both after few views.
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
