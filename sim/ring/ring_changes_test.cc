// Changes of the running ring, in simulated clusters: corosync.conf read again, the key rotated.
#include <gmock/gmock.h>

#include "sim/ring/working_ring.h"
#include "sim/testing/seeds.h"

namespace systole::sim {
namespace {

using membership::ClusterConfig;
using membership::RingChange;

class RingChanges : public WorkingRing {
 protected:
  // Proposes at node 0 while all work. What its node was told last: empty when the change was made.
  std::string change(RingChange::Kind kind, Bytes payload = {1, 2, 3}) {
    const std::size_t before = cluster->told(0).size();
    if (const auto proposed = cluster->ring(0).propose(kind, std::move(payload)); !proposed)
      return proposed.error().message;
    work(Seconds(1));
    return cluster->told(0).size() > before ? cluster->told(0).back().problem : "nothing was told";
  }
  std::string reload(const ClusterConfig& config) {
    cluster->set_config(config);
    return change(RingChange::Kind::kConfiguration);
  }
};

TEST_F(RingChanges, TimersChangeWithoutLosingTheRing) {
  ClusterConfig config = RingCluster::make_config(3);
  build(config, config);
  const auto view = cluster->view(0);
  config.totem.token = Milliseconds(3000);
  EXPECT_EQ(reload(config), "");
  expect_undisturbed(view);
  EXPECT_EQ(cluster->ring(0).status().patience, Milliseconds(3000 + 3600));
  cluster->power_off(1);
  world->run_for(Milliseconds(2000));
  EXPECT_EQ(cluster->view(0), view);  // It waits as long as it now should.
  EXPECT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3)));
}

TEST_F(RingChanges, LinksAreAddedAndRemoved) {
  const ClusterConfig two = RingCluster::make_config(3, 2);
  ClusterConfig one = RingCluster::make_config(3, 1);
  build(two, one);
  const auto view = cluster->view(0);
  EXPECT_EQ(reload(two), "");
  world->run_for(Seconds(1));
  EXPECT_EQ(cluster->ring(0).status().links.size(), 4U);
  cluster->cut_network(0);
  work(Seconds(2));
  expect_undisturbed(view);
  cluster->mend_network(0);
  work(Seconds(2));
  EXPECT_EQ(reload(one), "");
  work(Seconds(1));
  EXPECT_EQ(cluster->ring(0).status().links.size(), 2U);
  expect_undisturbed(view);
}

TEST_F(RingChanges, NodesAreAddedAndRemoved) {
  const ClusterConfig four = RingCluster::make_config(4), three = RingCluster::make_config(3);
  build(four, three);
  const auto view = cluster->view(0);
  EXPECT_EQ(reload(four), "");
  expect_undisturbed(view);
  EXPECT_EQ(cluster->quorum(0).expected_votes, 4U);
  ASSERT_TRUE(cluster->start(3));
  ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3)));
  work(Seconds(1));
  EXPECT_NE(reload(three).find("still running"), std::string::npos);
  EXPECT_EQ(cluster->quorum(0).expected_votes, 4U);
  cluster->leave(3);
  ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3)));
  EXPECT_EQ(reload(three), "");
  EXPECT_EQ(cluster->quorum(0).expected_votes, 3U);
  EXPECT_EQ(cluster->quorum(0).threshold, 2U);
  expect_promises();
}

TEST_F(RingChanges, AllWhoAskForTheSameFileAtOnceAreAnsweredByOneChange) {
  ClusterConfig config = RingCluster::make_config(3);
  build(config, config);
  const auto view = cluster->view(0);
  config.totem.token = Milliseconds(3000);
  cluster->set_config(config);
  for (std::size_t i = 0; i < 3; ++i)
    ASSERT_TRUE(cluster->ring(i).propose(RingChange::Kind::kConfiguration, {1, 2, 3}));
  work(Seconds(1));
  for (std::size_t i = 0; i < 3; ++i) {
    std::size_t own = 0;
    for (const auto& told : cluster->told(i)) {
      EXPECT_EQ(told.problem, "");
      own += told.change.proposer == cluster->life(i).node ? 1 : 0;
    }
    EXPECT_EQ(own, 1U) << "n" << i + 1;
  }
  expect_undisturbed(view);
}

// Lives that begin in the same millisecond have the same number.
TEST_F(RingChanges, AnAnswerToAChangeThatAViewEndedIsNoneToTheNextNodesChange) {
  ClusterConfig config = RingCluster::make_config(2);
  build(config, config);
  ASSERT_EQ(cluster->life(0).incarnation, cluster->life(1).incarnation);
  ASSERT_TRUE(cluster->ring(0).propose(RingChange::Kind::kConfiguration, {1}));
  world->run_for(Milliseconds(1));  // They begin to prepare it.
  cluster->power_off(0);
  ASSERT_TRUE(cluster->ring(1).propose(RingChange::Kind::kConfiguration, {2}));
  work(Seconds(3));
  ASSERT_EQ(cluster->told(1).size(), 2U);
  EXPECT_NE(cluster->told(1)[0].problem.find("view changed"), std::string::npos);
  EXPECT_EQ(cluster->told(1)[1].problem, "");
}

TEST_F(RingChanges, OfTwoFilesAskedForAtOnceTheSecondIsRefused) {
  const ClusterConfig config = RingCluster::make_config(3);
  build(config, config);
  ASSERT_TRUE(cluster->ring(0).propose(RingChange::Kind::kConfiguration, {1}));
  ASSERT_TRUE(cluster->ring(1).propose(RingChange::Kind::kConfiguration, {2}));
  work(Seconds(1));
  std::size_t refused = 0;
  for (std::size_t i = 0; i < 2; ++i) {
    EXPECT_EQ(cluster->told(i).back().problem, "");
    for (const auto& told : cluster->told(i)) refused += told.problem.empty() ? 0 : 1;
  }
  EXPECT_EQ(refused, 1U);
  expect_promises();
}

// It was restarted with a nodelist that the others have not read, and misses a node.
TEST_F(RingChanges, AMemberThatRefusesAloneSaysSoAtOnce) {
  const ClusterConfig four = RingCluster::make_config(4), three = RingCluster::make_config(3);
  build(four, three);
  cluster->disk(1).config = four;
  cluster->kill(1);
  ASSERT_TRUE(cluster->start(1));
  ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(5)));
  const std::string why = change(RingChange::Kind::kKey, Bytes(128, 9));
  EXPECT_EQ(why.find("n2: only 3 of 4 nodes are in the ring"), 0U) << why;
  expect_promises();
}

TEST_F(RingChanges, ANewAddressMustBeThereAndOneThatWasUsedNeedNot) {
  ClusterConfig two = RingCluster::make_config(3, 2);
  const ClusterConfig one = RingCluster::make_config(3, 1);
  build(two, one);
  two.local[1] = {};  // As a host finds that has no such interface.
  EXPECT_NE(reload(two).find("does not have the address 10.1.0."), std::string::npos);
  EXPECT_EQ(cluster->ring(0).status().links.size(), 2U);
  two.local.clear();
  EXPECT_EQ(reload(two), "");
  two.local[1] = {};
  EXPECT_EQ(reload(two), "");
  expect_promises();
}

// Who misses the change hears the others still.
TEST_F(RingChanges, OneLinkThatWorksStaysAsItIs) {
  const ClusterConfig both = RingCluster::make_config(2, 2), old = RingCluster::make_config(2, 1);
  ClusterConfig moved = old, port = old, transport = old, next = both;
  port.totem.port = 6000;
  transport.totem.transport = "udp";
  for (std::size_t i = 0; i < 2; ++i) {
    moved.nodes[i].addresses = {both.nodes[i].addresses[1]};
    next.nodes[i].addresses[0].clear();
  }
  build(both, old);
  const auto view = cluster->view(0);
  for (const ClusterConfig* config : {&moved, &port, &transport})
    EXPECT_NE(reload(*config).find("as a second link"), std::string::npos);
  EXPECT_EQ(reload(both), "");
  cluster->cut_network(1);
  work(Seconds(1));
  EXPECT_NE(reload(next).find("as a second link"), std::string::npos);
  cluster->mend_network(1);
  work(Seconds(2));
  EXPECT_EQ(reload(next), "");
  expect_undisturbed(view);
}

TEST_F(RingChanges, TheKeysPathDoesNotChange) {
  ClusterConfig config = RingCluster::make_config(2);
  build(config, config);
  config.totem.keyfile = "/elsewhere/authkey";
  EXPECT_NE(reload(config).find("keyfile cannot change"), std::string::npos);
}

TEST_F(RingChanges, AMinorityCannotMakeItselfAMajority) {
  const ClusterConfig five = RingCluster::make_config(5), two = RingCluster::make_config(2);
  build(five, five);
  cluster->partition({{0, 1}, {2, 3, 4}});
  world->run_for(Seconds(3));
  ASSERT_FALSE(cluster->quorum(0).quorate);
  EXPECT_NE(reload(two).find("quorum"), std::string::npos);
  EXPECT_FALSE(cluster->quorum(0).quorate);
}

// Whatever would let nodes that are cut off go on beside the others.
TEST_F(RingChanges, WithoutQuorumNobodyChangesWhoHasIt) {
  const ClusterConfig five = RingCluster::make_config(5);
  build(five, five);
  cluster->partition({{0, 1}, {2, 3, 4}});
  world->run_for(Seconds(3));
  ClusterConfig votes = five, fewer = five, more = RingCluster::make_config(8);
  votes.nodes[0].votes = 5;
  fewer.quorum.expected_votes = 2;
  for (const ClusterConfig* config : {&votes, &fewer, &more}) {
    const std::string why = reload(*config);
    EXPECT_NE(why.find("without quorum"), std::string::npos) << why;
    EXPECT_NE(why.find("corosync-quorumtool -e"), std::string::npos) << why;
    EXPECT_FALSE(cluster->quorum(0).quorate);
  }
  ASSERT_TRUE(cluster->ring(0).set_expected_votes(2));  // The administrator knows that the others are down.
  world->run_for(Milliseconds(100));
  EXPECT_EQ(reload(RingCluster::make_config(2)), "");
  EXPECT_TRUE(cluster->quorum(0).quorate);
}

// Nodes that are cut off count by the votes that they know, and with one that goes over to them they could
// have a quorum beside the others.
TEST_F(RingChanges, VotesChangeOnlyWhileAllNodesAreHere) {
  const ClusterConfig five = RingCluster::make_config(5);
  build(five, five);
  cluster->partition({{0, 1, 2}, {3, 4}});
  world->run_for(Seconds(3));
  ASSERT_TRUE(cluster->quorum(0).quorate);
  ClusterConfig votes = five, fewer = five;
  votes.nodes[3].votes = 0;
  fewer.quorum.expected_votes = 3;
  for (const ClusterConfig* config : {&votes, &fewer}) {
    const std::string why = reload(*config);
    EXPECT_NE(why.find("cannot change while n4 is not a member"), std::string::npos) << why;
  }
  world->heal();
  cluster->partition({{0, 1}, {2, 3, 4}});
  world->run_for(Seconds(3));
  EXPECT_FALSE(cluster->quorum(0).quorate);
  EXPECT_TRUE(cluster->quorum(4).quorate);
  world->heal();
  world->run_for(Seconds(3));
  EXPECT_EQ(reload(votes), "");
  EXPECT_EQ(cluster->quorum(0).expected_votes, 4U);
}

// A change that the ring's end overtakes may be made by some only: each side then has its own nodelist.
TEST_F(RingChanges, OneVoteAtATime) {
  const ClusterConfig five = RingCluster::make_config(5), three = RingCluster::make_config(3);
  build(five, three);
  EXPECT_NE(reload(five).find("one node after the other"), std::string::npos);
  EXPECT_EQ(reload(RingCluster::make_config(4)), "");
  ASSERT_TRUE(cluster->start(3));
  work(Seconds(1));
  EXPECT_EQ(reload(five), "");
  EXPECT_EQ(cluster->quorum(0).expected_votes, 5U);
}

TEST_F(RingChanges, OneReloadRemovesSeveralStoppedNodes) {
  for (const unsigned seed : {1U, 2U, 3U, 4U}) {
    begin(seed);
    ClusterConfig seven = RingCluster::make_config(7), four = RingCluster::make_config(4);
    seven.quorum.auto_tie_breaker = four.quorum.auto_tie_breaker = seed == 2;
    seven.quorum.last_man_standing = four.quorum.last_man_standing = seed == 3;
    if (seed == 4) std::tie(seven.quorum.expected_votes, four.quorum.expected_votes) = std::pair(7U, 4U);
    build(seven, seven);
    for (const std::size_t i : {4U, 5U, 6U}) cluster->leave(i);
    work(Seconds(2));
    const auto view = cluster->view(0);
    ClusterConfig refused = four;  // Only its last step is refused, and yet none is made.
    refused.totem.cluster_name = "other";
    EXPECT_NE(reload(refused).find("cluster_name"), std::string::npos) << seed;
    EXPECT_EQ(cluster->quorum(0).expected_votes, 7U) << seed;
    EXPECT_EQ(reload(four), "") << seed;
    for (const std::size_t i : {0U, 1U, 2U, 3U}) EXPECT_EQ(cluster->quorum(i).expected_votes, 4U) << seed;
    const auto is_success = [&](const RingCluster::Told& told) {
      return told.change.kind == RingChange::Kind::kConfiguration && told.problem.empty() &&
             told.change.proposer == cluster->life(0).node;
    };
    EXPECT_EQ(std::ranges::count_if(cluster->told(0), is_success), 1) << seed;
    expect_undisturbed(view);
  }
}

TEST_F(RingChanges, ANodeThatHasMissedARemovalTakesNoSteps) {
  const ClusterConfig five = RingCluster::make_config(5), three = RingCluster::make_config(3);
  build(five, five);
  for (const std::size_t i : {2U, 4U}) cluster->leave(i);
  work(Seconds(2));
  ASSERT_EQ(reload(RingCluster::make_config(4)), "");
  cluster->disk(2).config = five;
  ASSERT_TRUE(cluster->start(2));
  work(Seconds(3));
  cluster->leave(3);
  work(Seconds(2));
  EXPECT_NE(reload(three).find("has missed an earlier removal"), std::string::npos);
  EXPECT_EQ(cluster->quorum(2).expected_votes, 5U);
  EXPECT_EQ(reload(RingCluster::make_config(4)), "");
  EXPECT_EQ(reload(three), "");
}

// The worst case: n3 misses the end of a change, and the removed nodes come back to it with their old file.
// If both went in one change, n3 would have three votes of five with them, and the others two of three.
TEST_F(RingChanges, RemovingTwoNodesLeavesNoTwoQuorumsWhereverItIsCutOff) {
  const ClusterConfig five = RingCluster::make_config(5), three = RingCluster::make_config(3);
  constexpr Duration kStep = std::chrono::microseconds(25);
  const auto expected = [&](std::size_t i) { return cluster->quorum(i).expected_votes; };
  const auto begin_change = [&](std::uint64_t seed) {
    begin(seed);
    build(five, five);
    for (const std::size_t i : {3U, 4U}) cluster->leave(i);
    work(Seconds(1));
    for (const std::size_t i : {0U, 1U, 2U}) cluster->disk(i).config = three;
    ASSERT_TRUE(cluster->ring(0).propose(RingChange::Kind::kConfiguration, {1}));
  };
  unsigned uneven = 0;
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    for (const unsigned votes : {4U, 3U}) {
      begin_change(seed);
      int steps = 0;  // Until n1 or n2 has made this change.
      for (; steps < 40000 && std::min(expected(0), expected(1)) > votes; ++steps) world->run_for(kStep);
      for (const int before : {1, 3}) {
        begin_change(seed);
        for (int i = 0; i < steps - before; ++i) world->run_for(kStep);
        cluster->partition({{0, 1}, {2, 3, 4}});
        ASSERT_TRUE(cluster->start(3) && cluster->start(4));
        work(Seconds(3));
        uneven += expected(0) != expected(2) ? 1 : 0;
        EXPECT_FALSE(cluster->quorum(0).quorate && cluster->quorum(2).quorate) << seed << cluster->describe();
      }
    }
  }
  EXPECT_GT(uneven, 0U);
}

// Wherever the ring breaks up while n5 is removed or added. Who has missed the change takes it by the next
// reload.
TEST_F(RingChanges, AReloadThatIsCutOffLeavesNoTwoQuorums) {
  const auto quorate = [&](std::size_t i) { return cluster->running(i) && cluster->quorum(i).quorate; };
  unsigned made = 0, missed = 0;
  const std::uint64_t seeds = seed_count(40, 7, 40);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    begin(seed);
    const ClusterConfig before = RingCluster::make_config(seed % 2 == 0 ? 5 : 4);
    ClusterConfig after = RingCluster::make_config(seed % 2 == 0 ? 4 : 5);
    after.totem.config_version = 1;  // Otherwise a side that lacks n5 cannot rejoin one that has admitted it.
    build(RingCluster::make_config(5), before);
    if (seed % 2 == 0) cluster->power_off(4);
    work(Seconds(2));
    cluster->set_config(after);
    ASSERT_TRUE(cluster->ring(0).propose(RingChange::Kind::kConfiguration, {1}));
    work(world->random().between(Milliseconds(5), Milliseconds(25)));
    cluster->partition({{0, 1}, {2, 3, 4}});
    if (after.nodes.size() == 5) {
      ASSERT_TRUE(cluster->start(4));
    }
    work(Seconds(3));
    EXPECT_FALSE(quorate(0) && quorate(2)) << seed << cluster->describe();
    const auto told = cluster->told(0);
    ++(!told.empty() && told.back().problem.empty() ? made : missed);
    world->heal();
    work(Seconds(3));
    EXPECT_EQ(change(RingChange::Kind::kConfiguration, {1}), "") << seed << cluster->describe();
    for (const std::size_t i : {0U, 1U})
      EXPECT_EQ(cluster->quorum(i).expected_votes, after.nodes.size()) << seed;
  }
  EXPECT_GT(made, seeds / 8);
  EXPECT_GT(missed, seeds / 8);
}

// The half with the tie breaker goes by four nodes, and others, who have heard all that was said before the
// cut, by five.
TEST_F(RingChanges, NobodyWinsATieWhileVotesAreAdded) {
  ClusterConfig four = RingCluster::make_config(4), five = RingCluster::make_config(5);
  four.quorum.auto_tie_breaker = five.quorum.auto_tie_breaker = true;
  const auto quorate = [&](std::size_t i) { return cluster->quorum(i).quorate; };
  const auto made_it = [&] {
    return std::ranges::any_of(std::array{0U, 1U, 2U, 3U},
                               [&](std::size_t i) { return !cluster->told(i).empty(); });
  };
  constexpr Duration kStep = std::chrono::microseconds(25);
  const auto begin_change = [&](std::uint64_t seed) {
    begin(seed);
    build(five, four);
    cluster->set_config(five);
    ASSERT_TRUE(cluster->ring(2).propose(RingChange::Kind::kConfiguration, {1}));
  };
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    begin_change(seed);
    int steps = 0;  // Until somebody has made the change.
    for (; !made_it(); ++steps) world->run_for(kStep);
    for (int before = 1; before <= 12; ++before) {
      begin_change(seed);
      for (int i = 0; i < steps - before; ++i) world->run_for(kStep);
      cluster->partition({{0, 1}, {2, 3, 4}});
      ASSERT_TRUE(cluster->start(4));
      world->run_for(Seconds(3));
      EXPECT_FALSE(quorate(0) && quorate(2)) << seed << " " << before << cluster->describe();
    }
  }
}

TEST_F(RingChanges, AHalfThatWonTheTieKeepsItsQuorumAndIsToldHowToRemoveNodes) {
  ClusterConfig four = RingCluster::make_config(4), three = RingCluster::make_config(3);
  four.quorum.auto_tie_breaker = three.quorum.auto_tie_breaker = true;
  build(four, four);
  for (const std::size_t i : {2U, 3U}) cluster->power_off(i);
  world->run_for(Seconds(3));
  ASSERT_TRUE(cluster->quorum(0).quorate);
  EXPECT_NE(reload(three).find("only half of the votes are present"), std::string::npos);
  EXPECT_TRUE(cluster->quorum(0).quorate);
  ASSERT_TRUE(cluster->ring(0).set_expected_votes(2));
  world->run_for(Milliseconds(200));
  EXPECT_EQ(reload(three), "");
  EXPECT_TRUE(cluster->quorum(0).quorate);
}

TEST_F(RingChanges, WhoWaitsForAllInVainCanBeToldNotTo) {
  ClusterConfig config = RingCluster::make_config(3);
  config.quorum.wait_for_all = true;
  cluster = std::make_unique<RingCluster>(*world, 3, config, Logger());
  for (const std::size_t i : {0U, 1U}) ASSERT_TRUE(cluster->start(i));
  world->run_for(Seconds(3));
  ASSERT_TRUE(cluster->quorum(0).waiting_for_all);
  ClusterConfig four = RingCluster::make_config(4);
  four.quorum.wait_for_all = true;
  EXPECT_NE(reload(four).find("quorum.cancel_wait_for_all"), std::string::npos);
  config.quorum.wait_for_all = false;
  EXPECT_NE(reload(config).find("quorum.cancel_wait_for_all"), std::string::npos);
  EXPECT_FALSE(cluster->quorum(0).quorate);
  ASSERT_TRUE(cluster->ring(0).cancel_wait_for_all());
  world->run_for(Milliseconds(100));
  EXPECT_EQ(reload(config), "");
  EXPECT_TRUE(cluster->quorum(0).quorate);
  config.quorum.wait_for_all = true;
  EXPECT_EQ(reload(config), "");
  EXPECT_TRUE(cluster->quorum(0).quorate) << "it need not begin to wait";
}

// As automation does, which copies a file to both and has both read it.
TEST_F(RingChanges, WhoWaitsBesideAnotherThatRunsGoesOnWaiting) {
  ClusterConfig config = RingCluster::make_config(2);
  config.quorum.two_node = true;
  build(config, config);
  cluster->partition({{0}, {1}});
  cluster->kill(0);
  ASSERT_TRUE(cluster->start(0));
  world->run_for(Seconds(3));
  config.quorum.wait_for_all = false;
  EXPECT_NE(reload(config), "");
  EXPECT_FALSE(cluster->quorum(0).quorate);
  EXPECT_TRUE(cluster->quorum(1).quorate);
}

// It would have quorum beside the other.
TEST_F(RingChanges, WhoHearsAnotherIsNotToldToWaitNoMore) {
  ClusterConfig config = RingCluster::make_config(2);
  config.quorum.two_node = true;
  build(RingCluster::make_config(3), config);
  cluster->kill(0);
  cluster->cut(0, 1);
  ASSERT_TRUE(cluster->start(0));
  world->run_for(Seconds(3));
  ASSERT_TRUE(cluster->quorum(0).waiting_for_all);
  const std::string why = reload(RingCluster::make_config(3));
  EXPECT_NE(why.find("other nodes run"), std::string::npos) << why;
  EXPECT_EQ(why.find("cancel_wait_for_all"), std::string::npos) << why;
}

// Its nodelist is the old one, and the others do not take it in for that.
TEST_F(RingChanges, WhoWasCutOffWhileANodeWasAddedIsToldToRestart) {
  const ClusterConfig four = RingCluster::make_config(4), five = RingCluster::make_config(5);
  build(five, four);
  cluster->partition({{0}, {1, 2, 3, 4}});
  world->run_for(Seconds(3));
  cluster->set_config(five);
  ASSERT_TRUE(cluster->ring(1).propose(RingChange::Kind::kConfiguration, {1}));
  world->run_for(Seconds(1));
  ASSERT_TRUE(cluster->start(4));
  world->run_for(Seconds(3));
  world->heal();
  world->run_for(Seconds(5));
  ASSERT_FALSE(cluster->quorum(0).quorate);
  const std::string why = reload(five);
  EXPECT_NE(why.find("restart this node's daemon"), std::string::npos) << why;
  EXPECT_EQ(why.find("corosync-quorumtool"), std::string::npos) << why;
  cluster->kill(0);
  ASSERT_TRUE(cluster->start(0));
  EXPECT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(5))) << cluster->describe();
}

// It was away while the others read a new one.
TEST(ConfigVersion, AnOlderOneIsToldOfOnceUntilItIsTheSame) {
  World world(5);
  std::vector<std::string> said;
  const Logger log(
      [&](Level, std::string_view, std::string_view text) {
        if (text.find("config_version") != std::string_view::npos) said.emplace_back(text.substr(0, 22));
      },
      "");
  ClusterConfig config = RingCluster::make_config(3);
  config.totem.config_version = 4;
  RingCluster cluster(world, 3, config, log);
  const auto start = [&](std::size_t i) {
    ASSERT_TRUE(cluster.start(i));
    ASSERT_TRUE(cluster.run_until([&] { return cluster.agreed(); }, Seconds(3)));
    world.run_for(Seconds(1));
  };
  start(2);
  config.totem.config_version = 5;
  cluster.set_config(config);
  start(0);
  EXPECT_THAT(said, ::testing::UnorderedElementsAre("n3 runs with an older ", "n1 runs with a newer c"));
  start(1);
  EXPECT_EQ(said.size(), 4U) << "n2 and n3 of each other";
  cluster.kill(2);
  start(2);
  EXPECT_EQ(said.size(), 4U);
}

TEST_F(RingChanges, NoneTakesAwayTheQuorumOfThoseWhoMakeIt) {
  ClusterConfig config = RingCluster::make_config(3);
  build(RingCluster::make_config(4), config);
  config.quorum.expected_votes = 7;
  EXPECT_NE(reload(config).find("4 votes would be needed, and they have 3"), std::string::npos)
      << reload(config);
  cluster->power_off(2);
  world->run_for(Seconds(3));
  EXPECT_NE(reload(RingCluster::make_config(4)).find("would lose their quorum"), std::string::npos);
  EXPECT_TRUE(cluster->quorum(0).quorate);
  cluster->power_off(1);
  world->run_for(Seconds(3));
  ASSERT_TRUE(cluster->ring(0).set_expected_votes(1));
  world->run_for(Seconds(1));
  ASSERT_TRUE(cluster->quorum(0).quorate);
  EXPECT_NE(reload(RingCluster::make_config(4)).find("would lose their quorum"), std::string::npos);
}

TEST_F(RingChanges, ALoneNodeWaitsForThoseThatItAdds) {
  build(RingCluster::make_config(3), RingCluster::make_config(1));
  EXPECT_EQ(reload(RingCluster::make_config(3)), "");
  EXPECT_FALSE(cluster->quorum(0).quorate);
  ASSERT_TRUE(cluster->start(1));
  ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3)));
  EXPECT_TRUE(cluster->quorum(0).quorate);
}

TEST_F(RingChanges, WhatWasRecalculatedOutlivesAReload) {
  ClusterConfig config = RingCluster::make_config(4);
  config.quorum.last_man_standing = true;
  config.quorum.last_man_standing_window = Milliseconds(500);
  build(config, config);
  for (const std::size_t i : {3U, 2U}) {
    cluster->power_off(i);
    work(Seconds(3));
  }
  ASSERT_EQ(cluster->quorum(0).expected_votes, 2U);
  config.totem.token = Milliseconds(1500);
  EXPECT_EQ(reload(config), "");
  EXPECT_EQ(cluster->quorum(0).expected_votes, 2U);
  EXPECT_TRUE(cluster->quorum(0).quorate);
  config.quorum.last_man_standing = false;
  EXPECT_NE(reload(config).find("last_man_standing cannot change"), std::string::npos);
}

TEST_F(RingChanges, OneThatIsNotReadyOrAnotherViewEndsAChangeWithNothingChanged) {
  ClusterConfig config = RingCluster::make_config(3);
  build(config, config);
  cluster->disk(2).full = true;
  config.totem.token = Milliseconds(5000);
  EXPECT_EQ(reload(config), "n3: the disk is full");
  EXPECT_EQ(cluster->told(1).back().problem, "n3: the disk is full");
  cluster->disk(2).full = false;
  cluster->disk(1).hangs = true;
  EXPECT_EQ(reload(config), "nothing was told");
  cluster->power_off(1);
  work(Seconds(2));
  EXPECT_NE(cluster->told(0).back().problem.find("view changed"), std::string::npos);
  EXPECT_EQ(reload(config), "");
  expect_promises();
}

TEST_F(RingChanges, TheKeyIsRotatedWithoutAMissedToken) {
  const ClusterConfig config = RingCluster::make_config(3, 2);
  build(config, config);
  const auto view = cluster->view(0);
  const std::uint32_t old = cluster->ring(0).status().key.fingerprint;
  std::vector<std::tuple<Endpoint, Endpoint, Bytes>> recorded;
  world->tap = [&](const Endpoint& from, const Endpoint& to, ByteView d) {
    if (recorded.size() < 20) recorded.emplace_back(from, to, Bytes(d.begin(), d.end()));
  };
  EXPECT_EQ(change(RingChange::Kind::kKey, Bytes(128, 9)), "");
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(cluster->disk(i).key, Bytes(128, 9));
    EXPECT_EQ(cluster->ring(i).status().key.fingerprint, cluster->ring(0).status().key.fingerprint);
    EXPECT_EQ(cluster->ring(i).status().key.phase, "both");
  }
  EXPECT_NE(cluster->ring(0).status().key.fingerprint, old);
  work(Seconds(15));
  EXPECT_EQ(cluster->ring(0).status().key.phase, "settled");
  for (auto& [from, to, bytes] : recorded) world->inject(from, to, bytes);
  work(Seconds(1));
  std::uint64_t refused = 0;
  for (std::size_t i = 0; i < 3; ++i) {
    for (const auto& each : cluster->ring(i).status().refused)
      refused += each.reason == "key" ? each.frames : 0;
  }
  EXPECT_EQ(refused, recorded.size());
  expect_undisturbed(view);
}

TEST_F(RingChanges, AKeyIsNotRotatedWhileANodeIsAwayAndNotIfOneCannotStoreIt) {
  const ClusterConfig config = RingCluster::make_config(3);
  build(config, config);
  cluster->disk(1).full = true;
  EXPECT_EQ(change(RingChange::Kind::kKey, Bytes(128, 9)), "n2: the disk is full");
  cluster->disk(1).full = false;
  cluster->power_off(1);
  world->run_for(Seconds(2));
  EXPECT_NE(change(RingChange::Kind::kKey, Bytes(128, 9)).find("2 of 3"), std::string::npos);
  ASSERT_TRUE(cluster->start(1));
  ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3)));
  EXPECT_EQ(change(RingChange::Kind::kKey, Bytes(128, 7)), "");
  EXPECT_EQ(cluster->disk(1).key, Bytes(128, 7));
}

// What it asked for waits until it has a view, which is then its own.
TEST_F(RingChanges, WhoIsCutOffAsItAsksForAKeyDoesNotTakeItAlone) {
  const ClusterConfig config = RingCluster::make_config(3);
  build(config, config);
  ASSERT_TRUE(cluster->send(1, 10, false));
  world->run_for(Milliseconds(100));  // There the token rests.
  cluster->partition({{0}, {1, 2}});
  ASSERT_TRUE(cluster->ring(0).propose(RingChange::Kind::kKey, Bytes(128, 9)));  // It does not know yet.
  work(Seconds(3));
  ASSERT_FALSE(cluster->told(0).empty());
  EXPECT_NE(cluster->told(0).back().problem.find("1 of 3 nodes"), std::string::npos);
  world->heal();
  EXPECT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(8))) << cluster->describe();
  expect_promises();
}

// Wherever a rotation is cut off, by a crash or a split of the network, in the end all are together again.
TEST_F(RingChanges, ARotationThatIsCutOffLeavesNobodyOut) {
  const std::uint64_t kSeeds = seed_count(60, 12, 6);
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    begin(seed);
    const ClusterConfig config = RingCluster::make_config(3);
    build(config, config);
    SeededRandom& random = world->random();
    if (seed % 4 == 0) {  // The last one's key is forgotten meanwhile.
      ASSERT_TRUE(cluster->ring(0).propose(RingChange::Kind::kKey, Bytes(128, 8)));
      work(random.between(Milliseconds(9980), Milliseconds(10020)));
    }
    ASSERT_TRUE(cluster->ring(0).propose(RingChange::Kind::kKey, Bytes(128, 9)));
    work(random.between({}, Milliseconds(30)));
    const std::size_t victim = random.below(3);
    const bool split = random.chance(0.5);
    if (split) {
      cluster->partition({{victim}, {(victim + 1) % 3, (victim + 2) % 3}});
    } else {
      cluster->power_off(victim);
    }
    world->run_for(random.chance(0.5) ? Seconds(30) : Milliseconds(300));
    world->heal();
    if (!cluster->running(victim)) {
      ASSERT_TRUE(cluster->start(victim));
    }
    EXPECT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(8)))
        << "seed " << seed << (split ? " split" : " crash") << " of n" << victim + 1 << cluster->describe();
    work(Seconds(1));
    expect_promises();
    if (HasFailure()) return;
  }
}

}  // namespace
}  // namespace systole::sim
