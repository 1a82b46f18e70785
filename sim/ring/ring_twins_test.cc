// A second host that runs as one of the nodes, and the restarts that must not be taken for one.
#include "sim/ring/ring_cluster.h"

#include <gtest/gtest.h>

namespace systole::sim {
namespace {

using membership::Dismissal;

constexpr const char* kTwinAddress = "10.0.0.99";
constexpr Duration kHour = std::chrono::hours(1);

// The last node is the original. The world gives an address to one host only, so the twin has another one,
// and its datagrams are carried to and from the original's address here.
class RingTwins : public ::testing::Test {
 protected:
  struct Datagram {
    Time sent;
    Endpoint from, to;
    Bytes bytes;
  };

  void build(std::size_t nodes, bool two_node = false) {
    config = RingCluster::make_config(nodes);
    config.quorum.two_node = two_node;
    if (two_node) config.quorum.wait_for_all = false;
    original = nodes - 1;
    cluster = std::make_unique<RingCluster>(world, nodes, config, Logger());
    for (std::size_t i = 0; i < nodes; ++i) ASSERT_TRUE(cluster->start(i));
    ASSERT_TRUE(agree_within(Seconds(3))) << cluster->describe();
    world.run_for(Seconds(1));
    view = cluster->view(0);
  }
  bool agree_within(Duration limit) {
    return cluster->run_until([&] { return cluster->agreed(); }, limit);
  }

  void start_twin(Duration clock_ahead = {}) {
    Host& host = world.add_host("twin", {kTwinAddress});
    host.wall_offset = clock_ahead;
    host.boot();
    for (const auto& node : config.nodes) world.cut("twin", node.name);
    world.tap = [this, shared = cluster->address(original, 0)](const Endpoint& from, const Endpoint& to,
                                                               ByteView d) {
      if (from.address == kTwinAddress) world.inject({shared, from.port}, to, Bytes(d.begin(), d.end()));
      if (to.address == shared && twin_receives)
        world.inject(from, {kTwinAddress, to.port}, Bytes(d.begin(), d.end()));
    };
    membership::ClusterConfig own = config;
    own.nodes[original].addresses = {kTwinAddress};
    const Ports ports = host.ring_ports();
    auto state =
        membership::RingState::begin_life(*ports.files, *ports.clock, "/state", own.nodes[original].id, {});
    twin = std::move(
        *membership::RingNode::create({ports, {}, own, *state, cluster->disk(0).key, {}, nullptr, {}}));
    membership::Membership::Handler handler;
    handler.view = [this](const membership::View& v, const membership::Quorum&) { twin_views.push_back(v); };
    handler.dismissed = [this](Dismissal why) { dismissal = why; };
    twin->start(std::move(handler));
  }
  // As when the other hosts have learned the twin's hardware address.
  void twin_takes_the_address() {
    for (std::size_t i = 0; i < original; ++i) cluster->cut(i, original);
  }
  bool names_twin(std::size_t i) {
    return std::ranges::any_of(cluster->ring(i).status().refused, [&](const auto& each) {
      return each.reason == "has-twin" && each.sender == fmt::format("node {}", original + 1);
    });
  }
  bool twin_is_member() const { return std::ranges::count(cluster->view(0)->members, twin->self()) > 0; }
  void expect_twin_named() {
    EXPECT_EQ(dismissal, Dismissal::kTwin);
    EXPECT_EQ(twin->status().refused.front().reason, "is-twin");
    EXPECT_TRUE(twin_views.empty());
    for (std::size_t i = 0; i < original; ++i) EXPECT_TRUE(names_twin(i)) << i;
  }
  // What the original sends in this time.
  std::vector<Datagram> record(Duration span) {
    std::vector<Datagram> sent;
    world.tap = [&](const Endpoint& from, const Endpoint& to, ByteView d) {
      if (from.address == cluster->address(original, 0))
        sent.push_back({world.now(), from, to, Bytes(d.begin(), d.end())});
    };
    world.run_for(span);
    world.tap = nullptr;
    return sent;
  }
  void play(const std::vector<Datagram>& sent, Duration delay) {
    for (const Datagram& d : sent)
      world.at(d.sent + delay, [this, d] { world.inject(d.from, d.to, d.bytes); });
  }

  World world{7};
  membership::ClusterConfig config;
  std::unique_ptr<RingCluster> cluster;
  std::size_t original = 0;
  std::optional<membership::View> view;
  std::unique_ptr<membership::RingNode> twin;
  bool twin_receives = true;
  std::vector<membership::View> twin_views;
  std::optional<Dismissal> dismissal;
};

TEST_F(RingTwins, ATwinWithAHigherIncarnationIsNamedAndChangesNothing) {
  build(3);
  start_twin();
  world.run_for(Seconds(10));
  expect_twin_named();
  EXPECT_TRUE(names_twin(original));
  for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(cluster->view(i), view);
  world.run_for(membership::Twins::kReported);
  EXPECT_FALSE(names_twin(0));
}

TEST_F(RingTwins, ATwinWithALowerIncarnationIsNotRaised) {
  build(3);
  start_twin(-kHour);
  world.run_for(Seconds(10));
  expect_twin_named();
  EXPECT_EQ(cluster->view(0), view);
}

TEST_F(RingTwins, ATwinThatWouldHaveQuorumAloneHasNoView) {
  build(2, true);
  start_twin();
  world.run_for(Seconds(10));
  expect_twin_named();
  EXPECT_EQ(cluster->view(0), view);
}

TEST_F(RingTwins, ATwinThatStopsHearingVerdictsGoesOnWaiting) {
  build(2, true);
  start_twin();
  world.run_for(Seconds(1));
  twin_receives = false;
  world.run_for(Seconds(45));
  EXPECT_FALSE(dismissal);
  twin_receives = true;
  world.run_for(Seconds(5));
  expect_twin_named();
}

TEST_F(RingTwins, ALongPauseOfTheOriginalDoesNotDelayTheProofAsLong) {
  build(3);
  cluster->host(original).pause(Seconds(120));
  world.run_for(Seconds(121));
  ASSERT_TRUE(agree_within(Seconds(30))) << cluster->describe();
  start_twin();
  world.run_for(Seconds(25));
  expect_twin_named();
}

TEST_F(RingTwins, ATwinThatTakesTheAddressDoesNotTakeThePlace) {
  build(3);
  twin_takes_the_address();
  start_twin();
  world.run_for(Seconds(10));
  expect_twin_named();
  EXPECT_EQ(cluster->view(0)->members.size(), 2U);
  EXPECT_TRUE(cluster->ring(0).status().crashed.empty()) << "the original is fenced without a wait";
}

// A daemon of release 0.3.0 does not understand that it is told, and goes on sending.
TEST_F(RingTwins, ATwinThatIsNotToldStaysOutWhenTheOriginalDiesAndReturns) {
  build(3);
  twin_receives = false;
  start_twin(kHour);
  world.run_for(Seconds(5));
  EXPECT_TRUE(names_twin(0));
  cluster->power_off(original);
  world.run_for(Seconds(30));
  EXPECT_EQ(cluster->view(0)->members.size(), 2U);
  ASSERT_TRUE(cluster->start(original));
  EXPECT_TRUE(agree_within(Milliseconds(200))) << cluster->describe();
  world.run_for(Seconds(5));
  EXPECT_TRUE(cluster->agreed()) << cluster->describe();
}

TEST_F(RingTwins, APauseOfAMemberDoesNotAdmitATwin) {
  build(3);
  start_twin();
  world.run_for(Milliseconds(500));
  cluster->host(0).pause(Milliseconds(700));
  world.run_for(Seconds(10));
  EXPECT_EQ(dismissal, Dismissal::kTwin);
  EXPECT_TRUE(twin_views.empty());
  EXPECT_EQ(cluster->view(0), view);
}

// Nothing tells this clone from a restart, so it is admitted.
TEST_F(RingTwins, AnOriginalThatComesBackAfterItWasReplacedIsTheTwin) {
  build(3);
  cluster->host(original).pause(Seconds(5));
  world.run_for(Seconds(2));
  start_twin();
  world.run_for(Seconds(10));
  EXPECT_TRUE(twin_is_member());
  EXPECT_FALSE(dismissal);
  EXPECT_EQ(cluster->ring(original).status().dismissal, Dismissal::kTwin);
  EXPECT_TRUE(names_twin(0));
}

TEST_F(RingTwins, ARestartDoesNotWait) {
  build(3);
  const std::pair<std::function<void()>, Duration> ends[] = {
      {[&] { cluster->leave(original); }, Milliseconds(1)},
      {[&] { cluster->kill(original); }, Milliseconds(150)},
      {[&] { cluster->power_off(original); }, Milliseconds(500)}};
  for (const auto& [end, down_for] : ends) {
    end();
    world.run_for(down_for);
    ASSERT_TRUE(cluster->start(original));
    EXPECT_TRUE(agree_within(Milliseconds(100))) << to_ms(down_for) << "\n" << cluster->describe();
    world.run_for(Seconds(1));
  }
  EXPECT_FALSE(names_twin(0));
}

TEST_F(RingTwins, CopiesOfOldDatagramsDoNotDelayARestart) {
  build(3);
  play(record(Seconds(10)), Seconds(10));
  cluster->power_off(original);
  world.run_for(Milliseconds(500));
  ASSERT_TRUE(cluster->start(original));
  EXPECT_TRUE(agree_within(Milliseconds(100))) << cluster->describe();
  view = cluster->view(0);
  world.run_for(Seconds(12));
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(cluster->view(i), view);
    EXPECT_FALSE(names_twin(i)) << i;
  }
}

TEST_F(RingTwins, DelayedDatagramsDoNotKeepARestartedNodeOut) {
  build(3);
  for (const Duration delay :
       {Milliseconds(100), Milliseconds(900), Milliseconds(1800), Milliseconds(8000)}) {
    for (std::size_t i = 0; i < original; ++i) cluster->cut(original, i);
    play(record(delay), delay);
    world.heal();
    cluster->power_off(original);
    world.run_for(Milliseconds(50));
    ASSERT_TRUE(cluster->start(original));
    // The old incarnation must fall silent, and the next link heartbeat must correct the round-trip time.
    EXPECT_TRUE(agree_within(delay + Seconds(2))) << to_ms(delay) << "\n" << cluster->describe();
    world.run_for(Seconds(70));  // The departure is forgotten.
    EXPECT_TRUE(cluster->agreed()) << to_ms(delay) << "\n" << cluster->describe();
  }
}

TEST_F(RingTwins, ANodeThatHasLostItsStateJoinsWithItsNextDaemon) {
  build(3);
  cluster->leave(original);
  cluster->host(original).wall_offset = 2 * kHour;
  ASSERT_TRUE(cluster->start(original));
  ASSERT_TRUE(agree_within(Seconds(1)));
  const NodeLife ahead = cluster->life(original);
  cluster->power_off(original);
  cluster->host(original).wall_offset = {};
  ASSERT_TRUE(cluster->host(original).files().remove("/state/ring-3"));
  world.run_for(Seconds(5));
  ASSERT_TRUE(cluster->start(original));
  world.run_for(Milliseconds(200));
  EXPECT_EQ(cluster->ring(original).status().dismissal, Dismissal::kOutdated);
  cluster->kill(original);
  ASSERT_TRUE(cluster->start(original));
  EXPECT_GT(cluster->life(original), ahead);
  EXPECT_TRUE(agree_within(Milliseconds(200))) << cluster->describe();
}

}  // namespace
}  // namespace systole::sim
