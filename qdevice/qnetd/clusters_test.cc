// What an arbitrator does with connections that err, lie, flood or fall silent.
#include "qdevice/qnetd/clusters.h"

#include <gmock/gmock.h>

#include "qdevice/qdevice.pb.h"
#include "qdevice/wire.h"

namespace systole::qdevice {
namespace {

using Connection = Clusters::Connection;

class Served : public ::testing::Test {
 protected:
  Served()
      : clusters_(
            now_ - Seconds(1000),
            Logger([this](Level level, auto, auto text) { errors_ += level == Level::kError ? text : ""; },
                   "qnetd"),
            {[this](Connection c, const wire::FromArbiter& m) { said_[c].push_back(m); },
             [this](Connection c) { dropped_.insert(c); }}) {}

  static wire::ToArbiter hello(const std::string& cluster, std::uint32_t node, std::uint64_t life = 1,
                               std::vector<NodeId> nodelist = {NodeId{1}, NodeId{2}},
                               std::uint64_t config_version = 0) {
    Greeting g{cluster, {NodeId{node}, Incarnation{life}}, {}};
    g.settings.lease = Seconds(10);
    g.settings.rules.nodes = std::move(nodelist);
    g.settings.config_version = config_version;
    wire::ToArbiter message;
    write(g, *message.mutable_hello());
    return message;
  }
  static wire::ToArbiter report(std::uint32_t node, std::uint64_t ring, const std::vector<NodeId>& members) {
    wire::ToArbiter message;
    write(Report{NodeId{node}, {ring, members.front()}, members, Heuristics::kNone, false},
          *message.mutable_report());
    return message;
  }
  void open(Connection c, const std::string& certified = "") { clusters_.opened(now_, c, "here", certified); }
  void send(Connection c, const wire::ToArbiter& message) {
    clusters_.received(now_, c, message.SerializeAsString());
  }
  std::string refusal(Connection c) {
    return said_[c].empty() || !said_[c].back().has_refused() ? "" : said_[c].back().refused();
  }

  Time now_{Seconds(5000)};
  std::map<Connection, std::vector<wire::FromArbiter>> said_;
  std::set<Connection> dropped_;
  std::string errors_;
  Clusters clusters_;
};

TEST_F(Served, ANodeIsWelcomedHeardAndTold) {
  open(1);
  send(1, hello("c", 1));
  send(1, report(1, 5, {NodeId{1}, NodeId{2}}));
  wire::ToArbiter beat;
  beat.mutable_beat()->set_number(9);
  send(1, beat);
  ASSERT_EQ(said_[1].size(), 3U);
  EXPECT_TRUE(said_[1][0].has_welcome());
  EXPECT_TRUE(said_[1][1].vote().casts());
  EXPECT_EQ(said_[1][2].beat().number(), 9U);
  const std::string list = clusters_.list(now_, "", true);
  EXPECT_NE(list.find("Cluster \"c\":\n    Algorithm:\t\tFifty-Fifty split (KAP Tie-breaker)"),
            std::string::npos)
      << list;
  EXPECT_NE(list.find("Vote:\t\t\tACK (ACK)"), std::string::npos) << list;
  EXPECT_EQ(clusters_.list(now_, "other", false), "");
}

TEST_F(Served, PartitionsThatHaveTheVoteInTurnHaveLaterAndLaterRings) {
  const NodeId one{1}, two{2};
  const auto told = [&](Connection c) { return said_[c].back().vote(); };
  for (const std::uint32_t node : {1U, 2U}) {
    open(node);
    send(node, hello("c", node));
    send(node, report(node, 5, {one, two}));
  }
  send(1, report(1, 200, {one}));
  send(2, report(2, 6, {two}));
  EXPECT_TRUE(told(1).casts());
  clusters_.closed(now_, 1);
  for (int i = 0; i < 12; ++i) {  // Its lease.
    now_ += Seconds(1);
    wire::ToArbiter beat;
    beat.mutable_beat();
    send(2, beat);
    clusters_.advance(now_);
  }
  const auto& last = said_[2][said_[2].size() - 2];
  EXPECT_FALSE(last.vote().casts());
  send(2, report(2, 201, {two}));
  EXPECT_TRUE(told(2).casts());
  EXPECT_EQ(told(2).rival(), 200U);
}

TEST_F(Served, AnArbitratorThatHasForgottenWantsARingFarAboveAllThatItHearsOf) {
  open(1);
  send(1, hello("c", 1));
  send(1, report(1, 5, {NodeId{1}}));
  const std::uint64_t after = said_[1].back().vote().after();
  EXPECT_FALSE(said_[1].back().vote().casts());
  EXPECT_GT(after, 1000U);
  send(1, report(1, after + 1, {NodeId{1}}));
  EXPECT_TRUE(said_[1].back().vote().casts());
}

TEST_F(Served, AnArbitratorThatHasForgottenBelievesWhoCountsItsVoteStill) {
  open(1);
  send(1, hello("c", 1));
  wire::ToArbiter message = report(1, 5, {NodeId{1}});
  message.mutable_report()->set_counts(true);
  send(1, message);
  send(1, report(1, 6, {NodeId{1}}));
  EXPECT_TRUE(said_[1].back().vote().casts());
  EXPECT_EQ(said_[1].back().vote().rival(), 5U);
}

TEST_F(Served, WhoWasAwayInGoodOrderKnowsWhomItVotedForLast) {
  const std::vector<NodeId> both{NodeId{1}, NodeId{2}};
  const LastVote other{{9, NodeId{1}}, 4, both};
  clusters_.remember({{"c", {{5, NodeId{2}}, 0, both}}, {"other", other}});
  open(1);
  send(1, hello("c", 1));
  send(1, report(1, 6, {NodeId{1}}));
  EXPECT_TRUE(said_[1].back().vote().casts());
  EXPECT_EQ(said_[1].back().vote().rival(), 5U);
  EXPECT_EQ(clusters_.last_votes(), (LastVotes{{"c", {{6, NodeId{1}}, 0, both}}, {"other", other}}));
}

// Who was left out of a change of the nodelist is half of a cluster that is no more.
TEST_F(Served, TheNewestNodelistOutlivesTheNodesThatHaveIt) {
  const NodeId one{1}, two{2}, three{3}, four{4};
  for (const std::uint32_t node : {2U, 3U, 4U}) {
    open(node);
    send(node, hello("c", node, 1, {one, two, three, four}, 2));
    send(node, report(node, 5, {two, three, four}));
  }
  for (const Connection c : {2U, 3U, 4U}) clusters_.closed(now_, c);
  for (int i = 0; i < 20; ++i) clusters_.advance(now_ += Seconds(1));  // Their leases.
  open(1);
  send(1, hello("c", 1, 1, {one, two}, 1));
  send(1, report(1, 9000, {one}));
  ASSERT_TRUE(said_[1].back().has_vote());
  EXPECT_FALSE(said_[1].back().vote().casts());
  EXPECT_EQ(said_[1].back().vote().after(), 0U);
}

TEST_F(Served, TheNewestNodelistIsKnownAfterACrashToo) {
  const NodeId one{1}, two{2}, three{3}, four{4};
  clusters_.remember({{"c", {{}, 2, {one, two, three, four}}}});
  open(1);
  send(1, hello("c", 1, 1, {one, two}, 1));
  send(1, report(1, 9000, {one}));
  EXPECT_EQ(said_[1].back().vote().after(), 0U);
  EXPECT_FALSE(said_[1].back().vote().casts());
  EXPECT_NE(clusters_.list(now_, "c", false).find("not the newest"), std::string::npos);
}

// Nodes 3, 4 and 5 are cut off from the others, which have changed the nodelist. Nobody reaches the
// arbitrator for a while, and those that missed the change are the first.
TEST_F(Served, WhichNodelistTheClusterChangedToIsKnownWhenNobodyWasHereForLong) {
  const std::vector<NodeId> before{NodeId{1}, NodeId{2}, NodeId{3}, NodeId{4}, NodeId{5}},
      after{NodeId{1}, NodeId{2}, NodeId{3}, NodeId{6}};
  now_ += Seconds(1000);
  for (const std::uint32_t node : {1U, 2U, 6U}) {
    open(node);
    wire::ToArbiter message = hello("c", node, 1, after);
    message.mutable_hello()->set_changed(70000);
    send(node, message);
  }
  for (const Connection c : {1U, 2U, 6U}) clusters_.closed(now_, c);
  now_ += Seconds(60);
  clusters_.advance(now_);
  for (const std::uint32_t node : {3U, 4U, 5U}) {
    open(node);
    send(node, hello("c", node, 1, before));
    send(node, report(node, 9000, {NodeId{3}, NodeId{4}, NodeId{5}}));
  }
  EXPECT_FALSE(said_[3].back().vote().casts());
  EXPECT_EQ(said_[3].back().vote().after(), 0U);
}

TEST_F(Served, ALiarSpeaksForNoClusterButItsOwn) {
  open(1, "mine");
  send(1, hello("theirs", 1));
  EXPECT_NE(refusal(1).find("its certificate is for cluster mine"), std::string::npos);
  EXPECT_TRUE(dropped_.contains(1));
}

TEST_F(Served, WhatIsNoMessageEndsTheConnection) {
  for (const Connection c : {1U, 2U, 3U, 4U}) open(c);
  clusters_.received(now_, 1, "\xff\xff\xff");
  send(2, report(1, 5, {NodeId{1}}));  // Before a greeting.
  send(3, hello("c", 1));
  send(3, hello("c", 1));
  send(4, hello("c", 2));
  send(4, report(2, 5, {NodeId{1}}));  // A ring without itself.
  EXPECT_EQ(dropped_, (std::set<Connection>{1, 2, 3, 4}));
  for (const Connection c : {1U, 2U, 3U, 4U}) EXPECT_NE(refusal(c), "") << c;
}

TEST_F(Served, GreetingsThatCannotBeAreRefused) {
  std::vector<wire::ToArbiter> bad(6, hello("c", 1));
  bad[0].mutable_hello()->set_version(2);
  bad[1].mutable_hello()->set_cluster("");
  bad[2].mutable_hello()->set_node(7);
  bad[3].mutable_hello()->set_lease_ms(1);
  bad[4].mutable_hello()->set_algorithm(9);
  bad[5].mutable_hello()->add_nodes(1);
  for (Connection c = 0; c < bad.size(); ++c) {
    open(c);
    send(c, bad[c]);
    EXPECT_NE(refusal(c), "") << c;
  }
}

// A cluster that is kept without nodes would be none in the file, and the others' nodelists lost with it.
TEST_F(Served, WhoIsRefusedLeavesNothingToRemember) {
  now_ += Seconds(1000);
  open(1);
  send(1, hello("c", 7));
  EXPECT_NE(refusal(1), "");
  EXPECT_EQ(clusters_.last_votes(), LastVotes{});
}

TEST_F(Served, AFloodIsCutOff) {
  open(1);
  send(1, hello("c", 1));
  wire::ToArbiter beat;
  beat.mutable_beat();
  for (int i = 0; i < 1000 && !dropped_.contains(1); ++i) send(1, beat);
  EXPECT_TRUE(dropped_.contains(1));
  EXPECT_LT(said_[1].size(), 410U);
  open(2);
  send(2, hello("c", 1));
  for (int i = 0; i < 1000; ++i) {  // What a node has reason to.
    now_ += Milliseconds(100);
    send(2, beat);
  }
  EXPECT_FALSE(dropped_.contains(2));
}

TEST_F(Served, TheSilentAreForgotten) {
  open(1);
  open(2);
  send(2, hello("c", 1));
  now_ += Seconds(9);
  clusters_.advance(now_);
  EXPECT_TRUE(dropped_.empty());
  now_ += Seconds(1);
  clusters_.advance(now_);
  EXPECT_EQ(dropped_, (std::set<Connection>{1, 2}));
  EXPECT_EQ(clusters_.clients(), 0U);
}

TEST_F(Served, AHalfOpenConnectionGivesWayToTheNodesNewOne) {
  open(1);
  send(1, hello("c", 1));
  open(2);
  send(2, hello("c", 1));
  EXPECT_EQ(dropped_, std::set<Connection>{1});
  clusters_.closed(now_, 1);  // Late.
  EXPECT_NE(clusters_.list(now_, "c", false), "");
  open(3);
  send(3, hello("c", 1, 0));
  EXPECT_NE(refusal(3).find("newer incarnation"), std::string::npos);
}

TEST_F(Served, TwoHostsThatSpeakAsOneNodeAreNamed) {
  open(1);
  send(1, hello("c", 1, 1));
  now_ += Seconds(5);
  open(2);
  send(2, hello("c", 1, 2));
  EXPECT_EQ(errors_, "") << "it was started anew";
  now_ += Seconds(1);
  open(3);
  send(3, hello("c", 1, 3));
  EXPECT_NE(errors_.find("Two hosts claim to be node 1 of cluster c"), std::string::npos) << errors_;
}

TEST_F(Served, AThousandClusters) {
  for (Connection c = 0; c < 2000; ++c) {
    const auto node = static_cast<std::uint32_t>(c % 2 + 1);
    open(c);
    send(c, hello(fmt::format("c{}", c / 2), node));
    send(c, report(node, 5, {NodeId{1}, NodeId{2}}));
  }
  EXPECT_EQ(clusters_.clusters(), 1000U);
  EXPECT_TRUE(dropped_.empty());
  for (const auto& [c, messages] : said_) EXPECT_TRUE(messages.back().vote().casts()) << c;
}

}  // namespace
}  // namespace systole::qdevice
