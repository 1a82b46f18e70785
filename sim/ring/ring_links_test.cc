// Several links per node, in simulated clusters: what happens to one of them must not be seen above.
#include <gtest/gtest.h>

#include <set>

#include "sim/ring/ring_cluster.h"
#include "sim/testing/seeds.h"

namespace systole::sim {
namespace {

using membership::ClusterConfig;
using membership::LinkMode;
using membership::RingStatus;

class RingLinks : public ::testing::Test {
 protected:
  void build(ClusterConfig config) {
    const std::size_t nodes = config.nodes.size();
    cluster = std::make_unique<RingCluster>(*world, nodes, std::move(config), Logger());
    for (std::size_t i = 0; i < nodes; ++i) ASSERT_TRUE(cluster->start(i));
    ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3))) << cluster->describe();
    ASSERT_TRUE(cluster->run_until([&] { return up() == nodes * (nodes - 1) * links(); }, Seconds(2)));
    world->run_for(Seconds(1));
    view = cluster->view(0);
  }
  static ClusterConfig config(std::size_t nodes, std::size_t links, LinkMode mode = LinkMode::kPassive) {
    ClusterConfig config = RingCluster::make_config(nodes, links);
    config.totem.link_mode = mode;
    return config;
  }
  std::size_t links() const {
    std::set<int> numbers;
    for (const auto& link : cluster->ring(0).status().links) numbers.insert(link.link);
    return numbers.size();
  }
  std::size_t up() const {
    std::size_t n = 0;
    for (std::size_t i = 0; i < cluster->size(); ++i) {
      for (const auto& link : cluster->ring(i).status().links) n += link.up ? 1 : 0;
    }
    return n;
  }
  RingStatus::Link link(std::size_t from, std::size_t to, int number) const {
    for (const auto& each : cluster->ring(from).status().links) {
      if (each.peer == cluster->life(to).node && each.link == number) return each;
    }
    ADD_FAILURE() << "no such link";
    return {};
  }
  // Every node sends all the time. The longest that one waited for a message of its own.
  Duration run_with_traffic(Duration span, std::size_t size = 200) {
    Duration longest{};
    std::vector<Time> progress(cluster->size(), world->now());
    std::vector<std::uint64_t> seen(cluster->size());
    for (const Time end = world->now() + span; world->now() < end; world->run_for(Milliseconds(1))) {
      for (std::size_t i = 0; i < cluster->size(); ++i) {
        if (cluster->self_delivered(i) != seen[i] || cluster->sent(i) == cluster->self_delivered(i))
          progress[i] = world->now();
        seen[i] = cluster->self_delivered(i);
        longest = std::max(longest, world->now() - progress[i]);
        cluster->send(i, size, world->random().chance(0.3));
      }
    }
    return longest;
  }
  // No view came or went, no token was lost, and everything sent is delivered once, in one order, everywhere.
  void expect_undisturbed() {
    world->run_for(Milliseconds(500));
    std::uint64_t sent = 0;
    for (std::size_t i = 0; i < cluster->size(); ++i) {
      EXPECT_EQ(cluster->view(i), view);
      EXPECT_EQ(cluster->ring(i).status().counters.token_losses, 0U);
      sent += cluster->sent(i);
    }
    EXPECT_EQ(cluster->checker().deliveries(), sent * cluster->size());
    cluster->checker().finish();
    for (const std::string& violation : cluster->checker().violations()) ADD_FAILURE() << violation;
  }
  void begin(std::uint64_t seed) {
    cluster.reset();
    world = std::make_unique<World>(seed);
  }
  std::unique_ptr<World> world = std::make_unique<World>(7);
  std::unique_ptr<RingCluster> cluster;
  std::optional<membership::View> view;
};

class RingLinkModes : public RingLinks, public ::testing::WithParamInterface<LinkMode> {};
INSTANTIATE_TEST_SUITE_P(Modes, RingLinkModes,
                         ::testing::Values(LinkMode::kPassive, LinkMode::kActive, LinkMode::kRoundRobin),
                         [](const auto& mode) {
                           return mode.param == LinkMode::kPassive  ? "passive"
                                  : mode.param == LinkMode::kActive ? "active"
                                                                    : "rr";
                         });

TEST_P(RingLinkModes, TheLossAndReturnOfANetworkIsNotSeenAbove) {
  build(config(3, 2, GetParam()));
  for (const std::size_t network : {0U, 1U, 0U}) {
    cluster->cut_network(network);
    EXPECT_LT(run_with_traffic(Seconds(2)), Milliseconds(60)) << "without network " << network;
    EXPECT_FALSE(link(0, 1, static_cast<int>(network)).up);
    EXPECT_TRUE(link(0, 1, 1 - static_cast<int>(network)).up);
    cluster->mend_network(network);
    EXPECT_LT(run_with_traffic(Seconds(2)), Milliseconds(60)) << "with network " << network << " again";
    EXPECT_TRUE(link(0, 1, static_cast<int>(network)).up);
  }
  expect_undisturbed();
}

TEST_P(RingLinkModes, AnIdleRingSurvivesTheLossOfANetworkToo) {
  build(config(3, 2, GetParam()));
  cluster->cut_network(0);
  world->run_for(Seconds(10));
  cluster->mend_network(0);
  world->run_for(Seconds(3));
  cluster->cut_network(1);
  world->run_for(Seconds(10));
  expect_undisturbed();
}

TEST_P(RingLinkModes, ACutOfOneDirectionTakesTheLinkDownAtBothEnds) {
  build(config(2, 2, GetParam()));
  cluster->cut_link(0, 1, 0);
  EXPECT_LT(run_with_traffic(Seconds(2)), Milliseconds(100));
  EXPECT_FALSE(link(0, 1, 0).up);
  EXPECT_FALSE(link(1, 0, 0).up);
  expect_undisturbed();
}

TEST_P(RingLinkModes, EachNodeMayHaveLostAnotherNetwork) {
  build(config(4, 3, GetParam()));
  cluster->cut_link(0, 1, 0), cluster->cut_link(1, 0, 0);
  cluster->cut_link(1, 2, 1), cluster->cut_link(2, 1, 1);
  cluster->cut_link(2, 3, 2), cluster->cut_link(3, 2, 2);
  cluster->cut_link(0, 3, 0), cluster->cut_link(3, 0, 1);
  EXPECT_LT(run_with_traffic(Seconds(3)), Milliseconds(60));
  expect_undisturbed();
}

// Whatever links do, as long as one between any two nodes has worked both ways for a while.
TEST_P(RingLinkModes, RandomTroubleOfLinksIsNotSeenAbove) {
  const std::uint64_t kSeeds = seed_count(4, 1, 1);
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    SeededRandom random(seed);
    const std::size_t nodes = 2 + random.below(4), networks = 2 + random.below(3);
    begin(seed);
    build(config(nodes, networks, GetParam()));
    world->network.loss = random.chance(0.5) ? 0.02 : 0;
    if (random.chance(0.3)) world->network.spike = 0.02, world->network.spike_most = Milliseconds(5);
    for (int round = 0; round < 8; ++round) {
      world->heal();
      const std::size_t spared = random.below(networks);
      run_with_traffic(Milliseconds(500));
      for (std::size_t n = 0; n < 2 * nodes * networks; ++n) {
        const std::size_t cut = random.below(networks);
        if (cut == spared) continue;
        if (random.chance(0.1)) cluster->cut_network(cut);
        cluster->cut_link(random.below(nodes), random.below(nodes), cut);
        run_with_traffic(Milliseconds(static_cast<std::int64_t>(random.below(50))));
      }
    }
    world->heal();
    world->network = {};
    expect_undisturbed();
    if (HasFailure()) FAIL() << "seed " << seed;
  }
}

class RingRefusals : public RingLinks {
 protected:
  Endpoint endpoint(std::size_t node, unsigned link) const {
    return {cluster->address(node, link), static_cast<std::uint16_t>(5405 + link)};
  }
  // Every millisecond somebody tells everybody that the victim's port is closed, on the links named.
  void forge(std::size_t victim, std::vector<unsigned> numbers) {
    for (std::size_t i = 0; i < cluster->size(); ++i) {
      for (const unsigned link : numbers) {
        if (i != victim) world->inject_refusal(endpoint(i, link), endpoint(victim, link));
      }
    }
    world->after(Milliseconds(1), [this, victim, numbers] { forge(victim, numbers); });
  }
};

TEST_F(RingRefusals, AKilledProcessIsOutOfTheViewWithinAHundredMilliseconds) {
  for (const std::size_t nodes : {2U, 3U, 5U, 16U}) {
    for (const std::size_t links : {1U, 2U}) {
      begin(nodes);
      build(config(nodes, links));
      for (std::size_t victim = 0; victim < 2; ++victim) {
        if (victim == 1) run_with_traffic(Milliseconds(300));
        cluster->kill(victim);
        const Time before = world->now();
        EXPECT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(2)));
        EXPECT_LT(world->now() - before, Milliseconds(90))
            << nodes << " nodes, " << links << " links, idle: " << !victim;
        ASSERT_TRUE(cluster->start(victim));
        ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3)));
        world->run_for(Seconds(1));
      }
    }
  }
}

TEST_F(RingRefusals, ForgedRefusalsOfALivingPeerChangeNothing) {
  build(config(3, 2));
  forge(1, {0, 1});
  run_with_traffic(Seconds(3));
  world->network.loss = 0.1;
  run_with_traffic(Seconds(3));
  world->network.loss = 0;
  world->run_for(Seconds(2));
  expect_undisturbed();
}

TEST_F(RingRefusals, AProcessThatIsStoppedIsNotTakenForOneThatHasEnded) {
  build(config(3, 1));
  for (int i = 0; i < 5; ++i) {
    cluster->host(1).pause(Milliseconds(400));
    world->run_for(Milliseconds(800));
    cluster->host(2).pause(Milliseconds(400));
    run_with_traffic(Milliseconds(800));
  }
  expect_undisturbed();
}

TEST_F(RingRefusals, RefusalsOnOneOfTwoLinksAreNoVerdictOnAStoppedProcess) {
  build(config(3, 2));
  forge(1, {0});
  for (int i = 0; i < 5; ++i) {
    cluster->host(1).pause(Milliseconds(250));  // Less than ping_timeout.
    world->run_for(Milliseconds(800));
  }
  expect_undisturbed();
}

TEST_F(RingLinks, EachLinkHasItsOwnLatencyAndLoss) {
  ClusterConfig c = config(2, 3);
  for (const std::size_t i : {0U, 1U}) {
    NetworkFaults slow;
    slow.least = slow.most = Milliseconds(10);
    world->network_to[c.nodes[i].addresses[1]] = slow;
    NetworkFaults lossy;
    lossy.loss = 0.25;
    world->network_to[c.nodes[i].addresses[2]] = lossy;
  }
  build(c);
  world->run_for(Seconds(20));
  EXPECT_LT(link(0, 1, 0).latency, Milliseconds(1));
  EXPECT_EQ(to_ms(link(0, 1, 1).latency), 20);
  EXPECT_EQ(link(0, 1, 0).loss, 0);
  EXPECT_EQ(link(0, 1, 1).loss, 0);
  EXPECT_GT(link(0, 1, 2).loss, 0.1);
  EXPECT_LT(link(0, 1, 2).loss, 0.5);
  EXPECT_TRUE(link(0, 1, 0).used);
  EXPECT_FALSE(link(0, 1, 1).used);
  expect_undisturbed();
}

// What the health check judges, in an idle ring with one link.
TEST_F(RingLinks, NoFigureOutlastsItsFaultByAMinute) {
  build(config(2, 1));
  world->network.loss = 1;
  world->run_for(Seconds(15));
  world->network.loss = 0;
  world->run_for(Seconds(5));
  EXPECT_TRUE(link(0, 1, 0).up);
  EXPECT_EQ(link(0, 1, 0).loss, 0);
  EXPECT_EQ(link(1, 0, 0).loss, 0);

  const NetworkFaults good = world->network;
  world->network.loss = 0.2;
  world->run_for(Seconds(70));
  EXPECT_GT(link(0, 1, 0).loss, 0.1);
  world->network = good;
  world->run_for(Seconds(50));
  EXPECT_EQ(link(0, 1, 0).loss, 0);

  world->network.least = world->network.most = Milliseconds(300);
  run_with_traffic(Seconds(30));
  ASSERT_GT(cluster->ring(0).status().token_rotation, Milliseconds(500));
  world->run_for(Seconds(10));
  world->network = good;
  world->run_for(Seconds(50));
  EXPECT_LT(cluster->ring(0).status().token_rotation, Milliseconds(300));
  EXPECT_LT(link(0, 1, 0).latency, Milliseconds(100));
}

TEST_F(RingLinks, PassivePrefersTheHighestPriorityAndReturnsToIt) {
  ClusterConfig c = config(3, 2);
  c.totem.links[1].priority = 10;
  world->network.most = world->network.least;  // What overtakes is asked for again, by two links.
  build(c);
  std::map<std::string, std::uint64_t> datagrams;
  world->tap = [&](const Endpoint& from, const Endpoint&, ByteView d) {
    if (d.size() > 250) ++datagrams[from.address.substr(0, 5)];
  };
  run_with_traffic(Seconds(1));
  EXPECT_EQ(datagrams["10.0."], 0U);
  EXPECT_GT(datagrams["10.1."], 1000U);
  cluster->cut_network(1);
  run_with_traffic(Seconds(1));
  EXPECT_GT(datagrams["10.0."], 1000U);
  cluster->mend_network(1);
  run_with_traffic(Seconds(1));
  datagrams.clear();
  run_with_traffic(Seconds(1));
  EXPECT_EQ(datagrams["10.0."], 0U);
  world->tap = nullptr;
  expect_undisturbed();
}

TEST_F(RingLinks, APathsSizeIsFoundAndFollowsTheNetwork) {
  ClusterConfig c = config(3, 1);
  world->network.mtu = 9000;
  world->network_to["10.0.0.3"].mtu = 1400;
  build(c);
  world->run_for(Seconds(2));
  EXPECT_EQ(link(0, 1, 0).mtu, 9000U);
  EXPECT_EQ(link(0, 2, 0).mtu, 1400U);
  run_with_traffic(Seconds(1), 5000);
  world->network.mtu = 1300;  // Larger packets vanish from now on, and nobody says so.
  world->network_to["10.0.0.3"].mtu = 700;
  EXPECT_LT(run_with_traffic(Seconds(3), 5000), Milliseconds(400));
  EXPECT_EQ(link(0, 1, 0).mtu, 1280U);
  EXPECT_EQ(link(0, 2, 0).mtu, 576U);
  EXPECT_LT(run_with_traffic(Seconds(1)), Milliseconds(60));
  expect_undisturbed();
}

// What members tell each other about the new view is larger than the way carries by now.
TEST_F(RingLinks, ALargeRingFormsThoughItsWaysHaveJustBecomeNarrower) {
  world->network.mtu = 9000;
  build(config(20, 1));
  world->network.mtu = 1500;
  cluster->power_off(5);
  EXPECT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(5))) << cluster->describe();
}

TEST_F(RingLinks, GroupsCarryWhatGoesToAllAsOneDatagram) {
  for (const bool broadcast : {false, true}) {
    ClusterConfig c = config(4, 1);
    c.totem.transport = "udp";
    c.totem.links[0].broadcast = broadcast;
    if (broadcast) c.local[0].broadcast = "10.0.255.255";
    begin(7);
    build(c);
    std::uint64_t sent = 0, large = 0;
    const std::string group = c.group_address(0);
    world->tap = [&](const Endpoint&, const Endpoint& to, ByteView d) {
      if (d.size() < 250) return;
      ++large;
      if (to.address == group) ++sent;
    };
    run_with_traffic(Seconds(1));
    EXPECT_GT(sent, 500U);
    EXPECT_LT(large - sent, 100U);  // Probes of the size go to each.
    world->tap = nullptr;
    EXPECT_EQ(link(0, 1, 0).transport, broadcast ? "broadcast" : "multicast");
    expect_undisturbed();
  }
}

}  // namespace
}  // namespace systole::sim
