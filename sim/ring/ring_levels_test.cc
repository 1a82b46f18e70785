// Nodes of several releases: a view has the highest level that all its members speak. A node that shares no
// level with the others is kept out, disturbs nobody and is logged once.
#include <gtest/gtest.h>

#include "sim/ring/ring_cluster.h"

namespace systole::sim {
namespace {

using membership::Levels;

constexpr Levels kTooOld{3, 3}, kOld{3, 4}, kNew{4, 5}, kNewest{6, 6};

class RingLevels : public ::testing::Test {
 protected:
  void build(const std::vector<Levels>& levels) {
    const Logger log(
        [this](Level level, std::string_view, std::string_view line) {
          if (level >= Level::kError) errors.emplace_back(line);
        },
        "ring");
    cluster =
        std::make_unique<RingCluster>(world, levels.size(), RingCluster::make_config(levels.size()), log);
    for (std::size_t i = 0; i < levels.size(); ++i) {
      cluster->disk(i).levels = levels[i];
      ASSERT_TRUE(cluster->start(i));
    }
  }
  void expect_level(unsigned level) {
    ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(5))) << cluster->describe();
    for (std::size_t i = 0; i < cluster->size(); ++i) {
      if (!cluster->running(i)) continue;
      EXPECT_EQ(cluster->view(i)->level, level) << i;
    }
  }
  void install(std::size_t i, Levels levels) {
    if (cluster->running(i)) cluster->leave(i);
    cluster->disk(i).levels = levels;
  }
  std::size_t said(std::string_view part) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        errors, [&](const std::string& line) { return line.find(part) != std::string::npos; }));
  }

  World world{11};
  std::unique_ptr<RingCluster> cluster;
  std::vector<std::string> errors;
};

TEST_F(RingLevels, FollowTheMembersThroughAnUpgradeAndADowngrade) {
  build({kOld, kOld, kOld});
  expect_level(4);
  for (std::size_t i = 0; i < 3; ++i) {
    install(i, kNew);
    expect_level(i == 2 ? 5 : 4);
    ASSERT_TRUE(cluster->start(i));
    expect_level(i == 2 ? 5 : 4);
  }
  for (std::size_t i = 0; i < 3; ++i) {
    install(i, kOld);
    expect_level(i == 0 ? 5 : 4);
    ASSERT_TRUE(cluster->start(i));
    expect_level(4);
  }
  EXPECT_TRUE(errors.empty()) << errors[0];
}

// A new host, or one whose disk was replaced, does not know what level its peers have.
TEST_F(RingLevels, WhoSharesNoneIsKeptOutDisturbsNobodyAndIsToldOfOnce) {
  build({kNew, kNew, kNew, kNew});
  expect_level(5);
  for (const Levels levels : {kTooOld, kNewest}) {
    install(3, levels);
    ASSERT_TRUE(cluster->run_until([&] { return cluster->view(0)->members.size() == 3; }, Seconds(3)));
    const membership::View view = *cluster->view(0);
    errors.clear();
    for (int lives = 0; lives < 3; ++lives) {
      (void)cluster->host(3).ports().files->remove("/state/ring-4");
      ASSERT_TRUE(cluster->start(3));
      world.run_for(Seconds(10));
      EXPECT_EQ(cluster->view(3)->members.size(), 1U);
      EXPECT_FALSE(cluster->quorum(3).quorate);
      cluster->leave(3);
    }
    for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(*cluster->view(i), view);
    EXPECT_EQ(cluster->ring(0).status().peers[2].levels, levels);
    const bool old = levels == kTooOld;
    EXPECT_EQ(said(old ? "Node 4 supports protocol levels up to 3, but this node needs at least 4"
                       : "Node 4 needs protocol level 6, but this node supports at most 5"),
              3U);
    EXPECT_EQ(said(old ? "Node 1 needs protocol level 4, but this node supports at most 3"
                       : "Node 1 supports protocol levels up to 5, but this node needs at least 6"),
              3U);  // Once in each of its lives.
  }
}

// Somebody has left out a version: one node can talk to all others, which cannot all talk to each other.
TEST_F(RingLevels, NodesOfThreeVersionsSettleAndTheMostGoOn) {
  build({{5, 6}, kNew, kNewest, kNew, kNew});
  world.run_for(Seconds(5));
  std::vector<membership::View> views;
  for (std::size_t i = 0; i < 5; ++i) views.push_back(*cluster->view(i));
  world.run_for(Seconds(20));
  for (std::size_t i = 0; i < 5; ++i) EXPECT_EQ(*cluster->view(i), views[i]) << cluster->describe();
  for (const std::size_t i : {1U, 3U, 4U}) EXPECT_TRUE(cluster->quorum(i).quorate) << cluster->describe();
  EXPECT_FALSE(cluster->quorum(2).quorate);
}

}  // namespace
}  // namespace systole::sim
