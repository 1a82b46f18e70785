// Whole clusters of two nodes with a quorum device: who may go on, and as what.
#include <gtest/gtest.h>

#include "sim/cluster/cluster.h"
#include "sim/ring/ring_cluster.h"

namespace systole::sim {
namespace {

using Model = membership::DeviceOptions::Model;

constexpr const char* kDocument =
    R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>)"
    R"(<cluster_property_set id="p"><nvpair id="s" name="stonith-enabled" value="false"/></cluster_property_set>)"
    R"(</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>)";

class TwoNodes : public ::testing::TestWithParam<Model> {
 protected:
  TwoNodes() {
    ClusterShape shape;
    shape.nodes = 2;
    shape.cib = kDocument;
    shape.device_votes = 1;
    shape.device.model = GetParam();
    shape.device.timeout = Milliseconds(3000);
    shape.device.connect_timeout = Milliseconds(2400);
    shape.device.interval = Milliseconds(300);
    cluster_.emplace(world_, shape);
    EXPECT_TRUE(run_until([&] { return votes(one()) == 3 && votes(two()) == 3; }));
    world_.cut("n1", "n2");
    world_.cut("n2", "n1");
    EXPECT_TRUE(run_until([&] { return alone(one()) && alone(two()) && quorate(one()) != quorate(two()); }));
  }
  Cluster::Machine& one() { return *cluster_->machines()[0]; }
  Cluster::Machine& two() { return *cluster_->machines()[1]; }
  static unsigned votes(const Cluster::Machine& m) { return m.quorum.votes; }
  static bool alone(const Cluster::Machine& m) { return m.view.members.size() == 1; }
  static bool quorate(const Cluster::Machine& m) { return m.member() && m.quorum.quorate; }
  bool run_until(const std::function<bool()>& done) {
    for (int i = 0; i < 600 && !done(); ++i) world_.run_for(Milliseconds(100));
    return done();
  }
  World world_{7};
  std::optional<Cluster> cluster_;
};

TEST_P(TwoNodes, OneSideOfASplitGoesOnAndKeepsTheVote) {
  Cluster::Machine& winner = quorate(one()) ? one() : two();
  for (int i = 0; i < 300; ++i) {
    world_.run_for(Milliseconds(100));
    ASSERT_TRUE(quorate(winner));
    ASSERT_NE(quorate(one()), quorate(two()));
  }
}

// Else what the second one starts could not be told from what the first one left behind.
TEST_P(TwoNodes, WhoGoesOnInTheOthersPlaceHasTheLaterRing) {
  Cluster::Machine& first = quorate(one()) ? one() : two();
  Cluster::Machine& second = quorate(one()) ? two() : one();
  ASSERT_TRUE(first.ring->set_device_vote(first.view.id, {.after = 1000}));  // It is far ahead.
  ASSERT_TRUE(run_until([&] { return first.view.id.sequence > 1000 && quorate(first); }));
  world_.run_for(Seconds(1));
  const std::uint64_t before = first.view.id.sequence;
  cluster_->crash_host(first);
  ASSERT_TRUE(run_until([&] { return quorate(second); }));
  EXPECT_GT(second.view.id.sequence, before);
}

// Whatever sync_timeout is.
TEST(QuorumDisk, WhoOutlivesTheHolderKeepsItsQuorumUntilTheVoteIsFree) {
  World world(7);
  ClusterShape shape;
  shape.nodes = 2;
  shape.cib = kDocument;
  shape.device_votes = 1;
  shape.device.model = Model::kDisk;
  shape.device.timeout = Milliseconds(20000);
  shape.device.sync_timeout = Milliseconds(5000);
  Cluster cluster(world, shape);
  Cluster::Machine &holder = *cluster.machines()[0], &other = *cluster.machines()[1];
  for (int i = 0; i < 600 && other.quorum.votes < 3; ++i) world.run_for(Milliseconds(100));
  ASSERT_EQ(other.quorum.votes, 3U);
  cluster.crash_host(holder);
  for (int i = 0; i < 400; ++i) {
    world.run_for(Milliseconds(100));
    ASSERT_TRUE(other.quorum.quorate) << i;
  }
  EXPECT_EQ(other.view.members.size(), 1U);
}

// The arbitrator waits for the dead node's word before it votes for the two that are left, and node 1, which
// does not reach it, hears of that from node 2 alone.
TEST(Arbitrator, WhoDoesNotReachItKeepsItsQuorumUntilTheOthersHaveItsWord) {
  World world(7);
  ClusterShape shape;
  shape.nodes = 3;
  shape.cib = kDocument;
  shape.device_votes = 2;
  shape.device.model = Model::kNet;
  shape.device.algorithm = membership::DeviceOptions::Algorithm::kLms;
  shape.device.timeout = Milliseconds(20000);
  shape.device.connect_timeout = Milliseconds(2400);
  Cluster cluster(world, shape);
  Cluster::Machine &one = *cluster.machines()[0], &two = *cluster.machines()[1];
  for (int i = 0; i < 600 && one.quorum.votes < 5; ++i) world.run_for(Milliseconds(100));
  ASSERT_EQ(one.quorum.votes, 5U);
  cluster.device()->cut(*one.host);
  world.run_for(Seconds(30));
  ASSERT_EQ(one.quorum.votes, 5U);
  cluster.crash_host(*cluster.machines()[2]);
  for (int i = 0; i < 200; ++i) {
    world.run_for(Milliseconds(100));
    ASSERT_TRUE(one.quorum.quorate && two.quorum.quorate) << i;
  }
  EXPECT_EQ(one.view.members.size(), 2U);
}

// While a view waits for the device's word its members go by the last one, and others may have the vote.
class ThreeOfFour : public ::testing::Test {
 protected:
  ThreeOfFour() {
    auto config = RingCluster::make_config(4);
    config.quorum.device_votes = 3;
    cluster_.emplace(world_, 4, config, Logger());
    cluster_->ask_device = [this](std::size_t i, const membership::View& view) {
      if (!says_[i]) return;
      const auto [casts, when] = *says_[i];
      world_.after(when, [this, i, id = view.id, casts = casts] {
        (void)cluster_->ring(i).set_device_vote(id, {.casts = casts, .holds = Seconds(20)});
      });
    };
    for (std::size_t i = 0; i < 4; ++i) EXPECT_TRUE(cluster_->start(i));
    EXPECT_TRUE(cluster_->run_until([&] { return cluster_->agreed(); }, Seconds(5)));
    cluster_->power_off(3);
  }
  bool has_three(Duration limit) {
    return cluster_->run_until([&] { return cluster_->view(0)->members.size() == 3; }, limit);
  }
  using Word = std::pair<bool, Milliseconds>;  // What the device says, and how late.
  World world_{7};
  std::optional<RingCluster> cluster_;
  std::map<std::size_t, std::optional<Word>> says_;
};

TEST_F(ThreeOfFour, DoNotWaitForAMemberThatHangsOnceTheOthersHaveHeardNo) {
  says_ = {{0, Word(false, 100)}, {1, Word(false, 200)}};
  ASSERT_TRUE(has_three(Seconds(4)));
  EXPECT_FALSE(cluster_->quorum(0).quorate);
}

TEST_F(ThreeOfFour, WaitForAYesThatIsALittleLater) {
  says_ = {{0, Word(false, 100)}, {1, Word(true, 800)}};
  ASSERT_TRUE(has_three(Seconds(4)));
  EXPECT_TRUE(cluster_->quorum(0).quorate);
}

// The device had no time to speak of the view between: for those who go on nothing has changed.
TEST_F(ThreeOfFour, ThatLoseAnotherBeforeTheDeviceHasSpokenKeepTheirQuorumUntilItSpeaks) {
  says_ = {};
  world_.run_for(Seconds(2));  // The three of them have a ring, and wait.
  ASSERT_EQ(cluster_->ring(0).status().view.members.size(), 3U);
  ASSERT_EQ(cluster_->view(0)->members.size(), 4U);
  says_ = {{0, Word(true, 300)}};
  cluster_->power_off(2);
  const bool two = cluster_->run_until(
      [&] { return cluster_->view(0)->members.size() == 2 && cluster_->view(1)->members.size() == 2; },
      Seconds(5));
  EXPECT_TRUE(two);
  EXPECT_EQ(cluster_->quorum_losses(0) + cluster_->quorum_losses(1), 0U);
}

TEST_F(ThreeOfFour, CountTheVoteNoMoreWhenTheyWakeAndTheOthersHaveMovedOn) {
  says_ = {{1, Word(true, 100)}};
  ASSERT_TRUE(has_three(Seconds(4)));
  ASSERT_TRUE(cluster_->quorum(0).quorate);
  const membership::View last = *cluster_->view(0);
  cluster_->host(0).pause(Seconds(5));
  world_.run_for(Milliseconds(500));
  cluster_->partition({{0, 3}, {1, 2}});  // It will read their last words, and wait for more.
  world_.run_for(Milliseconds(4560));
  EXPECT_FALSE(cluster_->run_until(
      [&] { return cluster_->quorum(0).quorate && cluster_->ring(0).status().view == last; }, Seconds(2)));
}

// As machines whose host was suspended.
TEST_F(ThreeOfFour, KeepTheirQuorumWhenAllOfThemHaveSlept) {
  says_ = {{1, Word(true, 100)}};
  ASSERT_TRUE(has_three(Seconds(4)));
  for (std::size_t i = 0; i < 3; ++i) cluster_->host(i).pause(Seconds(5));
  const bool lost = cluster_->run_until([&] { return !cluster_->quorum(0).quorate; }, Seconds(15));
  EXPECT_FALSE(lost);
}

INSTANTIATE_TEST_SUITE_P(Devices, TwoNodes, ::testing::Values(Model::kNet, Model::kDisk),
                         [](const auto& model) {
                           return model.param == Model::kNet ? "Arbitrator" : "Disk";
                         });

}  // namespace
}  // namespace systole::sim
