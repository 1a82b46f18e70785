// The arbitrator's promise, and its patience: the cases a person would ask about, as stories.
#include "qdevice/votes/arbiter.h"

#include <gmock/gmock.h>

#include "membership/wire.h"

namespace systole::qdevice {
namespace {

using std::chrono::seconds;

class Story : public ::testing::Test {
 protected:
  Story() {
    settings_.lease = seconds(10);
    settings_.rules.nodes = {NodeId{1}, NodeId{2}};
    arbiter_.emplace(settings_, now_);
  }
  void join(std::uint32_t node, std::uint64_t life = 1) {
    ASSERT_TRUE(arbiter_->join(now_, {NodeId{node}, Incarnation{life}}, settings_));
  }
  // With this nodelist, of this config_version.
  void join(std::uint32_t node, const std::vector<std::uint32_t>& configured, std::uint64_t version = 0,
            std::uint64_t life = 1) {
    settings_.rules.nodes.clear();
    for (const std::uint32_t id : configured) settings_.rules.nodes.push_back(NodeId{id});
    settings_.config_version = version;
    join(node, life);
  }
  // All of them beat.
  void live(const std::vector<std::uint32_t>& nodes, int time) {
    for (int i = 0; i < time; ++i) {
      pass(seconds(1));
      for (const std::uint32_t node : nodes) arbiter_->heard(now_, NodeId{node});
    }
  }
  void report(std::uint32_t node, std::uint64_t ring, std::vector<std::uint32_t> members,
              bool counts = false) {
    Report r{NodeId{node}, {ring, NodeId{members.front()}}, {}, Heuristics::kNone, counts};
    for (const std::uint32_t m : members) r.members.push_back(NodeId{m});
    arbiter_->report(now_, r);
  }
  void both(std::uint64_t ring) {
    join(1);
    join(2);
    report(1, ring, {1, 2});
    report(2, ring, {1, 2});
  }
  void pass(seconds time) {
    now_ += time;
    arbiter_->advance(now_);
  }
  // "1+5": node 1 is told yes for ring 5; "2-6": no.
  std::string told() {
    std::string text;
    for (const Arbiter::Vote& v : arbiter_->take())
      text +=
          fmt::format("{}{}{}{}", text.empty() ? "" : " ", raw(v.to), v.casts ? '+' : '-', v.ring.sequence);
    return text;
  }
  Settings settings_;
  std::optional<Arbiter> arbiter_;
  Time now_{seconds(1000)};
};

TEST_F(Story, ASplitInTwoGivesItToOne) {
  both(5);
  EXPECT_EQ(told(), "1+5 2+5");
  report(1, 6, {1});
  EXPECT_EQ(told(), "");  // Node 2 still reports the ring that node 1 has left: its word is awaited.
  report(2, 7, {2});
  EXPECT_EQ(told(), "1+6 2-7");
}

TEST_F(Story, WhoComesBackIsToldThoughItsRingCountsTheVoteByTheOther) {
  both(5);
  (void)told();
  arbiter_->leave(now_, NodeId{2});
  join(2);
  report(2, 5, {1, 2}, true);
  EXPECT_EQ(told(), "2+5");
  report(2, 5, {1, 2}, true);
  EXPECT_EQ(told(), "");
}

// Who has just started and hears two does not hear all, if one of them was removed and does not know it.
TEST_F(Story, ANodeThatWasRemovedIsNoneOfAll) {
  arbiter_.emplace(settings_, now_ + seconds(11));
  join(1, {1, 2}, 2);
  join(3, {1, 2, 3}, 1);
  report(1, 6, {1});
  report(3, 4, {3});
  EXPECT_EQ(told(), "");
  pass(seconds(11));
  arbiter_->heard(now_, NodeId{1});
  EXPECT_NE(told(), "");
}

TEST_F(Story, AMemberThatInventsRingsTakesNoMemory) {
  settings_.breakup = seconds(7200);
  arbiter_.emplace(settings_, now_);
  join(1);
  for (std::uint64_t ring = 1; ring <= 10 * kMostGrants; ++ring) {
    if (arbiter_->has_room_for({ring, NodeId{1}})) report(1, ring, {1, 2});
    (void)told();
  }
  EXPECT_FALSE(arbiter_->has_room_for({1, NodeId{2}}));
}

TEST_F(Story, WhoDiesIsNotAwaitedForLong) {
  both(5);
  (void)told();
  report(2, 6, {2});
  EXPECT_EQ(told(), "");
  pass(seconds(3));
  EXPECT_EQ(told(), "1-5 2+6");  // Whatever node 1 is, its ring is breaking up.
}

TEST_F(Story, AVoteMovesToTheOtherSideOnlyWhenItCountsNoMore) {
  both(5);
  report(1, 6, {1});
  report(2, 7, {2});
  EXPECT_EQ(told(), "1+5 2+5 1+6 2-7");
  arbiter_->leave(now_, NodeId{1});  // The connection, not the node.
  pass(seconds(10));
  arbiter_->heard(now_, NodeId{2});
  EXPECT_EQ(told(), "");
  pass(seconds(1));
  EXPECT_EQ(told(), "2+7");  // Its lease is over.
}

TEST_F(Story, AWinnerThatConfirmsFreesTheVoteAtOnce) {
  settings_.rules.nodes = {NodeId{1}, NodeId{2}, NodeId{3}, NodeId{4}};
  settings_.rules.keep_active = false;
  arbiter_.emplace(settings_, now_);
  join(3);
  report(3, 5, {3, 4});
  EXPECT_EQ(told(), "3+5");
  join(1);
  report(1, 6, {1, 2});
  EXPECT_EQ(told(), "3-5");  // The tie is the lowest's, once 3 has given it up.
  arbiter_->released(now_, NodeId{3}, {5, NodeId{3}});
  EXPECT_EQ(told(), "");
  pass(seconds(3));  // Node 4 heard of it through node 3.
  arbiter_->heard(now_, NodeId{1});
  arbiter_->heard(now_, NodeId{3});
  EXPECT_EQ(told(), "");
  pass(seconds(1));
  EXPECT_EQ(told(), "1+6");
}

TEST_F(Story, ARingIsGivenTheTimeThatItsTokenTakes) {
  settings_.rules.nodes = {NodeId{1}, NodeId{2}, NodeId{3}, NodeId{4}};
  settings_.breakup = seconds(60);
  arbiter_.emplace(settings_, now_);
  join(1);
  report(1, 5, {1, 2});
  join(3);
  report(3, 5, {3, 4});
  EXPECT_EQ(told(), "1+5 3-5");
  arbiter_->leave(now_, NodeId{1});  // It dies; node 2, which heard of the vote from it, does not notice.
  for (int i = 0; i < 70; ++i) {
    pass(seconds(1));
    arbiter_->heard(now_, NodeId{3});
    EXPECT_EQ(told(), "") << i;
  }
  pass(seconds(1));
  arbiter_->heard(now_, NodeId{3});
  EXPECT_EQ(told(), "3+5");
}

TEST_F(Story, WhoHasAnOldNodelistHasNoVote) {
  for (const std::uint32_t node : {1U, 3U, 4U}) join(node, {1, 2, 3, 4});
  for (const std::uint32_t node : {1U, 3U, 4U}) report(node, 5, {1, 3, 4});
  (void)told();
  join(2, {1, 2});
  report(2, 6, {2});
  EXPECT_EQ(told(), "2-6");
  EXPECT_TRUE(arbiter_->outdated(NodeId{2}));
  for (const std::uint32_t node : {1U, 3U, 4U}) arbiter_->leave(now_, NodeId{node});
  arbiter_->leave(now_, NodeId{2});
  join(2, {1, 2});
  report(2, 6, {2});
  for (int i = 0; i < 40; ++i) {
    pass(seconds(1));
    arbiter_->heard(now_, NodeId{2});
  }
  EXPECT_EQ(told(), "2-6");
  join(2, {1, 2, 3, 4});
  EXPECT_FALSE(arbiter_->outdated(NodeId{2}));
}

TEST_F(Story, NodesThatReadANewNodelistOneAfterTheOtherKeepTheVote) {
  for (const auto& [grows, changed] : {std::pair(true, 0U), {false, 0U}, {true, 7U}, {false, 7U}}) {
    const std::vector<std::uint32_t> few = {1, 2}, many = {1, 2, 3};
    settings_.changed = 0;
    arbiter_.emplace(settings_, now_);
    for (const std::uint32_t node : {1U, 2U}) join(node, grows ? few : many);
    for (const std::uint32_t node : {1U, 2U}) report(node, 5, {1, 2});
    EXPECT_EQ(told(), "1+5 2+5");
    settings_.changed = changed;  // A device that was made after the change does not tell it.
    for (const std::uint32_t node : {1U, 2U}) {
      arbiter_->leave(now_, NodeId{node});
      join(node, grows ? many : few);
      arbiter_->report(now_, {NodeId{node}, {5, NodeId{1}}, {NodeId{1}, NodeId{2}}, Heuristics::kNone, true});
      EXPECT_NE(arbiter_->nodes()[0].told == Arbiter::NodeStatus::Told::kYes ||
                    arbiter_->nodes()[1].told == Arbiter::NodeStatus::Told::kYes,
                false);
    }
    EXPECT_FALSE(arbiter_->outdated(NodeId{1}) || arbiter_->outdated(NodeId{2}));
    for (const std::uint32_t node : {1U, 2U}) arbiter_->released(now_, NodeId{node}, {5, NodeId{1}});
    for (const Arbiter::NodeStatus& node : arbiter_->nodes())
      EXPECT_EQ(node.told, Arbiter::NodeStatus::Told::kYes);
    (void)told();
  }
}

// Node 2 was replaced by node 3 while its host was down.
TEST_F(Story, WhoWasReplacedHasNoVoteWhileTheOthersAreAway) {
  join(1, {1, 2});
  join(2, {1, 2});
  arbiter_->leave(now_, NodeId{2});
  join(1, {1, 3});
  join(3, {1, 3});
  for (const std::uint32_t node : {1U, 3U}) arbiter_->leave(now_, NodeId{node});
  pass(seconds(60));
  join(2, {1, 2});
  report(2, 9, {2});
  pass(seconds(1));
  EXPECT_EQ(told(), "2-9");
}

// The same where the list that it has once came by a reload, and the newer one by restarts.
TEST_F(Story, WhoWasReplacedHasNoVoteThoughItsNodelistWasOnceARunningRings) {
  settings_.changed = 7;
  join(1, {1, 2});
  join(2, {1, 2});
  for (const std::uint32_t node : {1U, 2U}) arbiter_->leave(now_, NodeId{node});
  settings_.changed = 0;
  join(1, {1, 3}, 0, 2);
  join(3, {1, 3});
  for (const std::uint32_t node : {1U, 3U}) report(node, 8, {1, 3});
  EXPECT_EQ(told(), "1+8 3+8");
  live({1, 3}, 2);
  join(2, {1, 2}, 0, 2);
  report(2, 9, {2});
  EXPECT_TRUE(arbiter_->outdated(NodeId{2}));
  EXPECT_FALSE(arbiter_->outdated(NodeId{1}));
  EXPECT_EQ(told(), "2-9");
}

// Nodes 3 and 4 were removed, and are started again while the others, a quorum by themselves, do not reach
// the arbitrator.
TEST_F(Story, RemovedNodesThatAreHeardAloneHaveNoVote) {
  for (const std::uint32_t node : {1U, 2U, 3U, 4U}) join(node, {1, 2, 3, 4});
  for (const std::uint32_t node : {3U, 4U}) arbiter_->leave(now_, NodeId{node});
  for (const std::uint32_t node : {1U, 2U}) join(node, {1, 2});
  for (const std::uint32_t node : {1U, 2U}) arbiter_->leave(now_, NodeId{node});
  pass(seconds(60));
  for (const std::uint32_t node : {3U, 4U}) join(node, {1, 2, 3, 4});
  for (const std::uint32_t node : {3U, 4U}) report(node, 9, {3, 4});
  EXPECT_EQ(told(), "3-9 4-9");
}

// The last node is cut off from the others, but not from the arbitrator.
TEST_F(Story, WhoIsRemovedWhileItRunsTakesNoVoteFromTheOthers) {
  using Nodes = std::vector<std::uint32_t>;
  for (const auto& [before, after] :
       {std::pair<Nodes, Nodes>{{1, 2}, {1}}, {{1, 2}, {1, 3}}, {{1, 2, 3, 4}, {1, 2, 3}}}) {
    for (const bool forgets : {false, true}) {
      arbiter_.emplace(settings_, now_);
      const auto half = std::ssize(before) / 2;
      const Nodes here(before.begin(), before.begin() + half), lost(before.begin() + half, before.end());
      settings_.changed = 0;
      for (const std::uint32_t node : before) join(node, before);
      for (const std::uint32_t node : here) report(node, 6, here);
      for (const std::uint32_t node : lost) report(node, 5, lost);
      ASSERT_NE(told().find("1+6"), std::string::npos);
      if (forgets) {
        arbiter_.emplace(settings_, now_);
        for (const std::uint32_t node : lost) join(node, before);
        for (const std::uint32_t node : lost) report(node, 5, lost);
      }
      settings_.changed = 7;
      for (const std::uint32_t node : here) {
        arbiter_->leave(now_, NodeId{node});
        join(node, after);
        report(node, 6, here, true);
        pass(seconds(1));
        EXPECT_FALSE(arbiter_->outdated(NodeId{node})) << after.size();
      }
      for (const std::uint32_t node : lost) EXPECT_TRUE(arbiter_->outdated(NodeId{node})) << after.size();
    }
  }
}

// Node 1 runs all services, and has not read yet that node 3 takes node 2's place.
TEST_F(Story, ANewNodeThatIsAheadOfTheClusterTakesNoVoteFromIt) {
  join(1, {1, 2}, 4);
  report(1, 5, {1});
  pass(seconds(1));
  EXPECT_EQ(told(), "1+5");
  join(3, {1, 3}, 5);
  report(3, 6, {3});
  pass(seconds(1));
  EXPECT_EQ(told(), "3-6");
}

// The same, after the arbitrator was cut off from both.
TEST_F(Story, ANewNodeThatIsAheadAndHeardFirstTakesNoVoteFromTheCluster) {
  join(1, {1, 2}, 4);
  report(1, 5, {1});
  EXPECT_EQ(told(), "1+5");
  arbiter_->leave(now_, NodeId{1});
  join(3, {1, 3}, 5);
  report(3, 6, {3});
  pass(seconds(1));
  EXPECT_EQ(arbiter_->in_force().config_version, 4U);
  join(1, {1, 2}, 4);
  report(1, 5, {1}, true);
  pass(seconds(1));
  EXPECT_EQ(told(), "3-6 1+5");
  // Node 1 is dead: now the vote is free.
  arbiter_->leave(now_, NodeId{1});
  for (int i = 0; i < 20; ++i) {
    pass(seconds(1));
    arbiter_->heard(now_, NodeId{3});
  }
  EXPECT_EQ(arbiter_->in_force().config_version, 4U);
}

// Node 3 has taken node 2's place, which does not know; and the arbitrator has lost its memory.
TEST_F(Story, WhoWasReplacedAndIsHeardFirstHasNoVote) {
  arbiter_.emplace(settings_, now_ + seconds(11));
  join(2, {1, 2}, 1);
  report(2, 6, {2});
  join(3, {1, 3}, 2);
  report(3, 7, {1, 3});
  for (int i = 0; i < 15; ++i) {
    pass(seconds(1));
    for (const std::uint32_t node : {2U, 3U}) arbiter_->heard(now_, NodeId{node});
  }
  EXPECT_EQ(told(), "2-6 3+7");
}

// Node 2 runs all services, node 1 was fenced and cannot reach it.
TEST_F(Story, ARestartedArbitratorLeavesTheVoteWhereItIs) {
  arbiter_.emplace(settings_, now_ + seconds(15));
  for (const std::uint32_t node : {1U, 2U}) join(node);
  report(1, 8, {1});
  report(2, 7, {2}, true);
  pass(seconds(1));
  EXPECT_EQ(told(), "1-8 2+7");
}

// A cluster whose corosync.conf was changed on disk, and that has not read it. Node 1 starts anew, with that,
// and does not reach the others.
TEST_F(Story, WhoRestartsWithANewerNodelistTakesNoVoteFromTheCluster) {
  using Nodes = std::vector<std::uint32_t>;
  for (const auto& [before, after] :
       {std::pair<Nodes, Nodes>{{1, 2}, {1, 2, 3}}, {{1, 2, 3}, {1, 2}}, {{1, 2, 3, 4}, {1, 2}}}) {
    for (const std::uint64_t version : {4U, 5U}) {
      arbiter_.emplace(settings_, now_);
      const Nodes others(before.begin() + 1, before.end());
      for (const std::uint32_t node : before) join(node, before, 4);
      for (const std::uint32_t node : before) report(node, 5, before);
      arbiter_->leave(now_, NodeId{1});
      for (const std::uint32_t node : others) report(node, 6, others);
      ASSERT_NE(told().find("2+6"), std::string::npos);
      join(1, after, version, 2);
      report(1, 9, {1});
      live(before, 20);
      EXPECT_EQ(told(), "1-9") << after.size();
      arbiter_->leave(now_, NodeId{2});  // The others of its ring still tell of it.
      EXPECT_FALSE(arbiter_->outdated(NodeId{before.back()}));
      join(2, before, 4);
      arbiter_->leave(now_, NodeId{1});
      report(2, 6, others, true);
      EXPECT_EQ(told(), "2+6") << after.size();
    }
  }
}

// The others are a quorum by themselves, and have fenced it.
TEST_F(Story, WhoRestartsWithANewerNodelistHasNoVoteWhileTheClusterMayGoOnUnheard) {
  for (const std::uint32_t node : {1U, 2U, 3U, 4U}) join(node, {1, 2, 3, 4}, 4);
  for (const std::uint32_t node : {1U, 2U, 3U, 4U}) report(node, 5, {1, 2, 3, 4});
  for (const std::uint32_t node : {1U, 2U, 3U, 4U}) arbiter_->leave(now_, NodeId{node});
  (void)told();
  join(1, {1, 2}, 5, 2);
  report(1, 9, {1});
  live({1}, 60);
  EXPECT_EQ(told(), "1-9");
  join(2, {1, 2}, 5, 2);
  live({1, 2}, 1);
  EXPECT_EQ(told(), "1+9") << "both have it: nodes 3 and 4 are no quorum";
}

TEST_F(Story, NodesThatRestartOneAfterTheOtherWithANewerNodelistKeepTheVote) {
  for (const std::uint32_t node : {1U, 2U, 3U}) join(node, {1, 2, 3, 4}, 4);
  for (const std::uint32_t node : {1U, 2U, 3U}) report(node, 5, {1, 2, 3});
  std::uint64_t ring = 5;
  for (const std::uint32_t node : {1U, 2U, 3U}) {
    std::vector<std::uint32_t> others;
    for (const std::uint32_t other : {1U, 2U, 3U}) {
      if (other != node) others.push_back(other);
    }
    ++ring;
    for (const std::uint32_t other : others) report(other, ring, others);
    arbiter_->leave(now_, NodeId{node});
    live(others, 15);
    const auto nodes = arbiter_->nodes();
    EXPECT_TRUE(std::ranges::any_of(nodes, [](const auto& other) {
      return other.told == Arbiter::NodeStatus::Told::kYes;
    })) << node;
    join(node, {1, 2, 3, 5}, 5, 2);
    ++ring;
    for (const std::uint32_t member : {1U, 2U, 3U}) report(member, ring, {1, 2, 3});
  }
  EXPECT_EQ(arbiter_->in_force().config_version, 5U);
}

// Node 2 missed that the cluster has grown while it was down, and is heard first.
TEST_F(Story, NodesThatAreAQuorumByANewerNodelistLeaveNoVoteToOthers) {
  join(2, {1, 2}, 4);
  report(2, 6, {2});
  EXPECT_EQ(told(), "2+6");
  for (const std::uint32_t node : {1U, 3U, 4U, 5U}) join(node, {1, 2, 3, 4, 5}, 5);
  for (const std::uint32_t node : {1U, 3U, 4U, 5U}) report(node, 7, {1, 3, 4, 5});
  EXPECT_TRUE(arbiter_->outdated(NodeId{2}));
  EXPECT_NE(told().find("2-6"), std::string::npos);
}

TEST_F(Story, AnotherClusterOfTheSameNameTakesNoVote) {
  for (const std::uint32_t node : {1U, 2U}) join(node, {1, 2}, 4);
  report(1, 5, {1});
  EXPECT_EQ(told(), "1+5");
  for (const std::uint32_t node : {3U, 4U}) join(node, {3, 4}, 9);
  for (const std::uint32_t node : {3U, 4U}) report(node, 6, {3, 4});
  live({1, 3, 4}, 20);
  EXPECT_EQ(told(), "3-6 4-6");
  for (const std::uint32_t node : {1U, 2U}) arbiter_->leave(now_, NodeId{node});
  live({3, 4}, 20);
  EXPECT_EQ(told(), "3+6 4+6") << "it has taken the other's place";
}

TEST_F(Story, TheGreaterConfigVersionIsTheNewerOne) {
  for (const std::uint32_t node : {1U, 2U, 3U}) join(node, {1, 2, 3}, 7);
  for (const std::uint32_t node : {1U, 4U}) join(node, {1, 4}, 8);
  EXPECT_TRUE(arbiter_->outdated(NodeId{2}));
  EXPECT_FALSE(arbiter_->outdated(NodeId{4}));
}

TEST_F(Story, AnArbitratorThatHasForgottenIsQuietFirst) {
  arbiter_.emplace(settings_, now_ + seconds(11));
  join(2);
  report(2, 7, {2});
  EXPECT_EQ(told(), "");
  pass(seconds(8));
  arbiter_->heard(now_, NodeId{2});
  EXPECT_EQ(told(), "");
  pass(seconds(3));
  EXPECT_EQ(told(), "2+7");
}

// A node may leave in order right after the arbitrator has started, as in a roll.
TEST_F(Story, OnceAllHaveBeenHereItIsQuietNoLonger) {
  arbiter_.emplace(settings_, now_ + seconds(11));
  both(5);
  EXPECT_EQ(told(), "1+5 2+5");
  arbiter_->released(now_, NodeId{2}, {5, NodeId{1}});
  arbiter_->leave(now_, NodeId{2});
  report(1, 6, {1});
  EXPECT_EQ(told(), "1+6");
}

TEST_F(Story, ButNotWhenAllAreHere) {
  arbiter_.emplace(settings_, now_ + seconds(11));
  both(5);
  EXPECT_EQ(told(), "1+5 2+5");
}

TEST_F(Story, ANewLifeHasForgottenWhatTheOldOneWasTold) {
  join(1);
  report(1, 5, {1});
  EXPECT_EQ(told(), "1+5");
  arbiter_->leave(now_, NodeId{1});
  join(2);
  report(2, 6, {2});
  EXPECT_EQ(told(), "");  // Node 1 may still count it.
  join(1, 2);
  EXPECT_EQ(told(), "2+6");
  report(1, 8, {1});
  EXPECT_EQ(told(), "1-8");
  EXPECT_FALSE(arbiter_->join(now_, {NodeId{1}, Incarnation{1}}, settings_));
}

TEST_F(Story, OtherSettingsAreRefusedWhileOthersAreHere) {
  join(1);
  Settings other = settings_;
  other.rules.tie_breaker = Rules::TieBreaker::kHighest;
  EXPECT_EQ(arbiter_->join(now_, {NodeId{2}, Incarnation{1}}, other).error().code, Errc::kInvalidConfig);
  EXPECT_TRUE(arbiter_->join(now_, {NodeId{1}, Incarnation{1}}, other));
  EXPECT_EQ(arbiter_->join(now_, {NodeId{9}, Incarnation{1}}, other).error().code, Errc::kDenied);
}

// A node may greet under any id that its own nodelist has.
TEST_F(Story, AClusterHasNoMoreNodesThanANodelist) {
  const auto greet = [&](std::uint32_t id) {
    settings_.rules.nodes = {NodeId{id}};
    return arbiter_->join(now_, {NodeId{id}, Incarnation{1}}, settings_).has_value();
  };
  for (std::uint32_t id = 1; id <= 1000; ++id) EXPECT_EQ(greet(id), id <= membership::kMaxNodes);
  EXPECT_EQ(arbiter_->nodes().size(), membership::kMaxNodes);
  for (std::uint32_t id = 1; id <= 1000; ++id) arbiter_->leave(now_, NodeId{id});
  for (std::uint32_t id = 1001; id <= 2000; ++id) {  // Who was here once takes no place.
    EXPECT_TRUE(greet(id)) << id;
    arbiter_->leave(now_, NodeId{id});
  }
}

TEST_F(Story, WhatIsOverIsTakenBackFromWhoComesToLifeAgain) {
  join(1);
  report(1, 5, {1});
  EXPECT_EQ(told(), "1+5");
  pass(seconds(12));
  EXPECT_EQ(told(), "1-5");
  arbiter_->heard(now_, NodeId{1});
  arbiter_->released(now_, NodeId{1}, {5, NodeId{1}});
  EXPECT_EQ(told(), "1+5");
}

// Else it could be taken for that of a later no.
TEST_F(Story, WhoHasNotConfirmedANoIsNotToldYes) {
  settings_.rules.nodes = {NodeId{1}, NodeId{2}, NodeId{3}};
  settings_.rules.algorithm = Rules::Algorithm::kLms;
  settings_.rules.keep_active = false;
  arbiter_.emplace(settings_, now_);
  join(2);
  report(2, 5, {2});
  EXPECT_EQ(told(), "2+5");
  join(1);
  report(1, 6, {1, 3});
  EXPECT_EQ(told(), "2-5");
  arbiter_->leave(now_, NodeId{1});
  EXPECT_EQ(told(), "");
  arbiter_->released(now_, NodeId{2}, {5, NodeId{2}});
  EXPECT_EQ(told(), "2+5");
}

}  // namespace
}  // namespace systole::qdevice
