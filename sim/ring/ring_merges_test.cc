// Two rings that reach each other again, except on a few paths. Nodes are named by digits: "13" is n1 and n3.
#include <gtest/gtest.h>

#include "sim/ring/ring_cluster.h"

namespace systole::sim {
namespace {

class RingMerges : public ::testing::Test {
 protected:
  using Groups = std::vector<std::string>;
  static constexpr Duration kToken = Seconds(1);

  static std::size_t index(char node) { return static_cast<std::size_t>(node - '1'); }

  // A new cluster of all these nodes, which ends with one ring for each part.
  void split(const Groups& parts, std::uint64_t seed = 1) {
    std::size_t nodes = 0;
    std::vector<std::vector<std::size_t>> groups;
    for (const std::string& part : parts) {
      nodes += part.size();
      std::ranges::transform(part, std::back_inserter(groups.emplace_back()), index);
    }
    auto config = RingCluster::make_config(nodes);
    config.wait_for_consensus = true;  // Only then does a ring defend its members against a newcomer.
    cluster.reset();
    world = std::make_unique<World>(seed);
    cluster = std::make_unique<RingCluster>(*world, nodes, config, Logger());
    for (std::size_t i = 0; i < nodes; ++i) ASSERT_TRUE(cluster->start(i));
    ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3))) << cluster->describe();
    cluster->partition(groups);
    world->run_for(Seconds(5));
    for (const std::string& part : parts) ASSERT_TRUE(is_ring(part)) << cluster->describe();
  }
  void heal_all_but(const Groups& paths) {
    world->heal();
    for (const std::string& path : paths) {
      cluster->cut(index(path[0]), index(path[1]));
      cluster->cut(index(path[1]), index(path[0]));
    }
  }
  std::string ring_of(char node) const {
    std::string members;
    for (const NodeLife& life : cluster->view(index(node))->members)
      members += std::to_string(raw(life.node));
    return members;
  }
  bool is_ring(const std::string& nodes) const {
    return std::ranges::all_of(nodes, [&](char node) { return ring_of(node) == nodes; });
  }
  bool forms(const std::string& nodes, Duration limit) {
    return cluster->run_until([&] { return is_ring(nodes); }, limit);
  }
  // How many views these nodes have installed, all together.
  std::uint64_t views(const std::string& nodes) {
    std::uint64_t sum = 0;
    for (const char node : nodes) sum += cluster->ring(index(node)).status().counters.views;
    return sum;
  }
  // The ring forms with a single view, so no attempt has failed, and it stays.
  void expect_one_view_to(const std::string& nodes, Duration limit = 2 * kToken) {
    const std::uint64_t before = views(nodes);
    EXPECT_TRUE(forms(nodes, limit)) << cluster->describe();
    world->run_for(5 * kToken);
    EXPECT_EQ(views(nodes) - before, nodes.size()) << cluster->describe();
    for (const char node : nodes) EXPECT_TRUE(cluster->quorum(index(node)).quorate) << cluster->describe();
  }

  std::unique_ptr<World> world;
  std::unique_ptr<RingCluster> cluster;
};

TEST_F(RingMerges, TwoPairsGetQuorum) {
  split({"12", "34"});
  heal_all_but({"13"});
  expect_one_view_to("124");
}

TEST_F(RingMerges, TwoPairsGetQuorumBesideAnIsolatedNodeWhichThenJoinsThem) {
  split({"13", "24", "5"});
  heal_all_but({"12", "15", "25", "35", "45"});
  expect_one_view_to("134");
  heal_all_but({"12"});
  bool lost_n4 = false;
  const auto joined = [&] {
    lost_n4 |= ring_of('3').find('4') == std::string::npos;
    return is_ring("1345");
  };
  EXPECT_TRUE(cluster->run_until(joined, kToken)) << cluster->describe();
  EXPECT_FALSE(lost_n4);
}

TEST_F(RingMerges, ARingThatIsLargerByOneAttractsThoughItsRepresentativeIsHigher) {
  split({"235", "14"});
  heal_all_but({"12"});
  expect_one_view_to("2345");
}

TEST_F(RingMerges, ThePartitionWithQuorumGetsOneViewAndNoMore) {
  split({"135", "24"});
  heal_all_but({"12"});
  expect_one_view_to("1345");
}

TEST_F(RingMerges, ThePartitionWithQuorumGetsNoViewIfNobodyCanJoinIt) {
  split({"135", "24"});
  const std::uint64_t before = views("12345");
  heal_all_but({"12", "14"});
  world->run_for(10 * kToken);
  EXPECT_EQ(views("12345"), before) << cluster->describe();
}

// Two nodes that crossed over in opposite directions would leave equal rings again.
TEST_F(RingMerges, OfEqualRingsOnlyOneGivesUpMembers) {
  for (const Groups& parts : {Groups{"12", "34"}, {"13", "24"}, {"14", "23"}, {"146", "235"}}) {
    for (const char stays : parts[0]) {
      for (const char left_behind : parts[1]) {
        SCOPED_TRACE(fmt::format("{} and {} without {}-{}", parts[0], parts[1], stays, left_behind));
        split(parts);
        heal_all_but({{stays, left_behind}});
        std::string ring = parts[0] + parts[1];
        std::erase(ring, left_behind);
        std::ranges::sort(ring);
        expect_one_view_to(ring);
      }
    }
  }
}

TEST_F(RingMerges, OfEqualRingsTheOtherGivesUpMembersIfTheFirstCannot) {
  split({"13", "24"});
  heal_all_but({"12", "14"});
  expect_one_view_to("234");
}

// Each newcomer names failed nodes in its joins, and so does each member that has heard it.
TEST_F(RingMerges, NewcomersThatLeaveSeveralMembersBehindAreAdmittedTogether) {
  split({"1234", "5678"});
  heal_all_but({"15", "26"});
  expect_one_view_to("123478");
}

// n6 first hears from the other ring that n4 is given up. It defends n4, so the first attempt fails.
TEST_F(RingMerges, NewcomersAreAdmittedThoughTheFirstJoinBetweenThemIsLost) {
  split({"123", "456"});
  heal_all_but({"14", "16"});  // So n5 crosses over while n6 still waits.
  world->run_for(kToken / 2);
  heal_all_but({"14"});
  bool begun = false;
  world->tap = [&](const Endpoint&, const Endpoint&, ByteView) {
    if (begun || cluster->ring(index('5')).status().state != membership::RingStatus::State::kGather) return;
    begun = true;
    world->cut("n5", "n6");
    world->after(Milliseconds(2), [this] { world->mend("n5", "n6"); });
  };
  bool lost_member = false;
  const auto joined = [&] {
    lost_member |= !ring_of('1').starts_with("123");
    return is_ring("12356");
  };
  EXPECT_TRUE(cluster->run_until(joined, 2 * kToken)) << cluster->describe();
  world->tap = nullptr;
  EXPECT_TRUE(begun);
  EXPECT_FALSE(lost_member);
  const std::uint64_t before = views("12356");
  world->run_for(5 * kToken);
  EXPECT_EQ(views("12356"), before) << cluster->describe();
}

// A ring that gets quorum fences the nodes outside at once.
TEST_F(RingMerges, NobodyWaitsATokenToJoinAMajority) {
  split({"135", "24"});
  heal_all_but({"12"});
  expect_one_view_to("1345", kToken / 2);
}

// The isolated node returns while the pairs still wait, and gives one of them quorum. If both pairs have
// competed for it several times, their nodes back off, and the last one follows later.
TEST_F(RingMerges, NobodyWaitsForARegularHeartbeatToJoinANewMajority) {
  int prompt = 0;
  for (std::uint64_t seed = 1; seed <= 16; ++seed) {
    split({"13", "24", "5"}, seed);
    heal_all_but({"12", "15", "25", "35", "45"});
    world->run_for(kToken / 2);
    heal_all_but({"12"});
    ASSERT_TRUE(cluster->run_until([&] { return ring_of('5').size() >= 3; }, kToken)) << cluster->describe();
    const auto joined = [&] { return is_ring("1345") || is_ring("2345"); };
    prompt += cluster->run_until(joined, Milliseconds(70)) ? 1 : 0;
    EXPECT_TRUE(cluster->run_until(joined, kToken / 2)) << seed << cluster->describe();
  }
  EXPECT_GE(prompt, 13);
}

TEST_F(RingMerges, RingsWithoutAMajorityWaitForAPathThatHealsALittleLater) {
  split({"13", "24"});
  const std::uint64_t before = views("1234");
  heal_all_but({"12"});
  world->run_for(kToken / 2);
  EXPECT_EQ(views("1234"), before) << cluster->describe();
  heal_all_but({});
  expect_one_view_to("1234");
}

}  // namespace
}  // namespace systole::sim
