// Rings in which a node runs with an outdated corosync.conf.
#include <gtest/gtest.h>

#include "sim/ring/ring_cluster.h"

namespace systole::sim {
namespace {

class OutdatedConf : public ::testing::Test {
 protected:
  // Nodes are counted from 1 in `ids`, and from 0 elsewhere.
  void start(std::size_t i, std::uint64_t version, const std::vector<unsigned>& ids) {
    membership::ClusterConfig config = RingCluster::make_config(kHosts);
    std::erase_if(config.nodes, [&](const auto& node) { return std::ranges::count(ids, raw(node.id)) == 0; });
    config.totem.config_version = version;
    config.quorum.expected_votes = static_cast<unsigned>(ids.size());
    config.quorum.two_node = ids.size() == 2;
    cluster_.disk(i).config = config;
    ASSERT_TRUE(cluster_.start(i));
  }
  bool agree() {
    return cluster_.run_until([this] { return cluster_.agreed(); }, Seconds(5));
  }
  // The nodes that node `i` reports as running with another file, and their versions.
  std::string others(std::size_t i) {
    std::string text;
    for (const auto& other : cluster_.ring(i).status().other_confs)
      text += fmt::format("n{}={} ", raw(other.node), other.config_version);
    return text;
  }

  static constexpr std::size_t kHosts = 7;
  World world_{11};
  RingCluster cluster_{world_, kHosts, RingCluster::make_config(kHosts), Logger()};
};

TEST_F(OutdatedConf, AMemberAdmitsTheNodesOfTheNewerFileAndAllNameIt) {
  start(0, 1, {1, 2});
  start(1, 2, {1, 2, 3});
  ASSERT_TRUE(agree());
  start(2, 2, {1, 2, 3});
  ASSERT_TRUE(agree()) << cluster_.describe();
  world_.run_for(Seconds(10));
  EXPECT_EQ(others(0), "n2=2 n3=2 ");
  EXPECT_EQ(others(1), "n1=1 ");
  EXPECT_EQ(others(2), "n1=1 ");
  for (const std::size_t i : {0U, 1U}) EXPECT_EQ(cluster_.quorum_losses(i), 0U);

  cluster_.partition({{0}, {1, 2}, {3, 4, 5, 6}});
  world_.run_for(Seconds(5));
  EXPECT_FALSE(cluster_.quorum(0).quorate) << "its file says two_node";
  EXPECT_TRUE(cluster_.quorum(1).quorate);

  world_.heal();
  cluster_.leave(0);
  start(0, 2, {1, 2, 3});
  ASSERT_TRUE(agree());
  world_.run_for(Seconds(1));
  EXPECT_EQ(others(0) + others(1) + others(2), "");
}

TEST_F(OutdatedConf, ANodeThatWasDownWhileAnotherWasAddedJoins) {
  for (const std::size_t i : {1U, 2U}) start(i, 2, {1, 2, 3});
  ASSERT_TRUE(agree());
  start(0, 0, {1, 2});  // A file without config_version is the older one.
  ASSERT_TRUE(agree()) << cluster_.describe();
  world_.run_for(Seconds(10));
  EXPECT_EQ(others(2), "n1=0 ");
}

TEST_F(OutdatedConf, ANodeWithTwoNodeInItsFileDoesNotWaitForNodesThatTheOthersDoWithout) {
  for (const std::size_t i : {1U, 2U, 3U}) start(i, 2, {1, 2, 3, 4, 5});
  ASSERT_TRUE(agree());
  start(0, 1, {1, 2});
  ASSERT_TRUE(agree()) << cluster_.describe();
  for (const std::size_t i : {0U, 1U}) EXPECT_TRUE(cluster_.quorum(i).quorate);
  EXPECT_EQ(cluster_.quorum_losses(1), 0U);
}

TEST_F(OutdatedConf, TheNewerFileCanBeReloadedBeforeTheAddedNodeRuns) {
  for (const std::size_t i : {0U, 1U}) start(i, 1, {1, 2, 3});
  start(2, 2, {1, 2, 3, 4});
  ASSERT_TRUE(agree());
  world_.run_for(Seconds(10));
  cluster_.set_config(cluster_.disk(2).config);
  ASSERT_TRUE(cluster_.ring(0).propose(membership::RingChange::Kind::kConfiguration, {2}));
  world_.run_for(Seconds(2));
  ASSERT_EQ(cluster_.told(0).size(), 2U) << "the list that it has taken, and the reload";
  EXPECT_EQ(cluster_.told(0).back().problem, "");
}

TEST_F(OutdatedConf, ANodeThatReplacesAnotherIsAdmitted) {
  start(0, 1, {1, 2, 3});
  start(1, 2, {1, 2, 4});
  ASSERT_TRUE(agree());
  start(3, 2, {1, 2, 4});
  ASSERT_TRUE(agree()) << cluster_.describe();
  EXPECT_EQ(cluster_.quorum(0).expected_votes, 3U);
}

// The three nodes that the newer file has removed still run, and have quorum by the older one.
TEST_F(OutdatedConf, AShorterListIsNotTakenBecauseItCouldMakeASecondQuorum) {
  cluster_.partition({{0, 1}, {2, 3, 4}, {5, 6}});
  for (const std::size_t i : {0U, 2U, 3U, 4U}) start(i, 1, {1, 2, 3, 4, 5});
  start(1, 2, {1, 2, 6});
  world_.run_for(Seconds(10));
  EXPECT_TRUE(cluster_.quorum(2).quorate);
  EXPECT_FALSE(cluster_.quorum(0).quorate);
  EXPECT_FALSE(cluster_.quorum(1).quorate);
  EXPECT_EQ(others(1), "n1=1 ");
}

TEST_F(OutdatedConf, AListThatReplacesANodeIsNotTakenWhileAbsentNodesMayHaveQuorum) {
  cluster_.partition({{0, 1, 5}, {2, 3, 4}, {6}});
  for (const std::size_t i : {0U, 2U, 3U, 4U}) start(i, 1, {1, 2, 3, 4, 5});
  for (const std::size_t i : {1U, 5U}) start(i, 2, {1, 2, 3, 4, 6});
  world_.run_for(Seconds(10));
  EXPECT_TRUE(cluster_.quorum(2).quorate);
  for (const std::size_t i : {0U, 1U, 5U}) EXPECT_FALSE(cluster_.quorum(i).quorate) << i;
}

TEST_F(OutdatedConf, ALongerListIsTakenOnlyOnceAbsentNodesCannotHaveQuorum) {
  cluster_.partition({{0, 1, 5, 6}, {2, 3, 4}});
  for (const std::size_t i : {0U, 2U, 3U, 4U}) start(i, 1, {1, 2, 3, 4, 5});
  for (const std::size_t i : {1U, 5U, 6U}) start(i, 2, {1, 2, 3, 4, 5, 6, 7});
  world_.run_for(Seconds(10));
  EXPECT_TRUE(cluster_.quorum(2).quorate);
  for (const std::size_t i : {0U, 1U, 5U, 6U}) EXPECT_FALSE(cluster_.quorum(i).quorate) << i;

  // If the absent nodes took the newer list before n1 has joined them, n1 would stay out until a reload.
  world_.heal();
  cluster_.partition({{0, 2, 3, 4}, {1, 5, 6}});
  world_.run_for(Seconds(10));
  world_.heal();
  world_.run_for(Seconds(20));
  ASSERT_TRUE(agree()) << cluster_.describe();
  EXPECT_EQ(cluster_.quorum(0).votes, 7U);
}

TEST_F(OutdatedConf, WithEqualVersionsTheDifferenceIsReportedAndNothingIsTaken) {
  start(0, 0, {1, 2});
  start(1, 0, {1, 2, 3});
  world_.run_for(Seconds(10));
  EXPECT_EQ(others(0), "n2=0 ");
  EXPECT_EQ(others(1), "n1=0 ");
  EXPECT_EQ(cluster_.ring(0).status().peers.size(), 1U);
}

}  // namespace
}  // namespace systole::sim
