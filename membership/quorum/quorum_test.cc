// Quorum as votequorum(5) describes it: the cases of its manual page as tables of views.
#include "membership/quorum/quorum.h"

#include <gmock/gmock.h>

namespace systole::membership {
namespace {

ClusterConfig config_of(unsigned nodes) {
  ClusterConfig config;
  for (std::uint32_t i = 1; i <= nodes; ++i)
    config.nodes.push_back({NodeId{i}, fmt::format("n{}", i), {"x"}, 1});
  return config;
}

View view_of(std::uint64_t sequence, const std::vector<std::uint32_t>& nodes) {
  View view{{sequence, NodeId{nodes.front()}}, {}};
  for (const std::uint32_t i : nodes) view.members.push_back({NodeId{i}, Incarnation{1}});
  return view;
}

std::vector<std::uint32_t> first(unsigned count) {
  std::vector<std::uint32_t> nodes;
  for (std::uint32_t i = 1; i <= count; ++i) nodes.push_back(i);
  return nodes;
}

ViewFacts seen_all(bool seen) {
  ViewFacts facts;
  facts.all.seen_all = seen;
  return facts;
}

// Elects what the judge's view wants, as if all its members had said yes.
void elect(QuorumJudge& judge) {
  while (const auto election = judge.election()) {
    ASSERT_TRUE(judge.propose(election->next));
    for (const NodeLife& life : judge.view().members) judge.accept(life.node, election->next.round);
    judge.again();
  }
}

struct Case {
  const char* what;
  unsigned nodes;
  bool two_node, wait_for_all, seen_all;
  unsigned members;
  bool quorate;
  unsigned threshold;
};
class OneView : public ::testing::TestWithParam<Case> {};

TEST_P(OneView, IsJudgedAsVotequorumDoes) {
  const Case& c = GetParam();
  ClusterConfig config = config_of(c.nodes);
  config.quorum.two_node = c.two_node;
  config.quorum.wait_for_all = c.wait_for_all;
  QuorumJudge judge(config);
  const Quorum q = judge.judge(view_of(1, first(c.members)), seen_all(c.seen_all));
  EXPECT_EQ(q.quorate, c.quorate) << c.what;
  EXPECT_EQ(q.threshold, c.threshold) << c.what;
  EXPECT_EQ(q.votes, c.members) << c.what;
}

INSTANTIATE_TEST_SUITE_P(Table, OneView,
                         ::testing::Values(Case{"one node", 1, false, false, false, 1, true, 1},
                                           Case{"half is too little", 4, false, false, false, 2, false, 3},
                                           Case{"more than half", 5, false, false, false, 3, true, 3},
                                           Case{"the manual's 8 nodes", 8, false, false, false, 5, true, 5},
                                           Case{"four of 8", 8, false, false, false, 4, false, 5},
                                           Case{"one of two", 2, false, false, false, 1, false, 2},
                                           Case{"two_node", 2, true, false, false, 1, true, 1},
                                           Case{"two_node waits", 2, true, true, false, 1, false, 1},
                                           Case{"two_node has seen all", 2, true, true, true, 1, true, 1},
                                           Case{"majority waits", 3, false, true, false, 2, false, 2},
                                           Case{"five of 8 wait", 8, false, true, false, 5, false, 5},
                                           Case{"five of 8 go on", 8, false, true, true, 5, true, 5},
                                           Case{"all are here", 3, false, true, false, 3, true, 2}));

TEST(Quorum, AllSeenOnceIsRememberedAndExpectedVotesRiseWithTheView) {
  ClusterConfig config = config_of(3);
  config.quorum.wait_for_all = true;
  QuorumJudge judge(config);
  EXPECT_FALSE(judge.judge(view_of(1, first(2)), {}).quorate);
  EXPECT_TRUE(judge.judge(view_of(2, first(3)), {}).quorate);
  EXPECT_TRUE(judge.judge(view_of(3, first(2)), {}).quorate);
  ASSERT_TRUE(judge.set_expected_votes(1));
  EXPECT_EQ(judge.again().expected_votes, 2U);  // Never below the votes that are here.
  EXPECT_FALSE(judge.set_expected_votes(0));
}

TEST(Quorum, TwoNodeIsOverOnceThreeAreHere) {
  ClusterConfig config = config_of(3);
  config.quorum.two_node = true;
  config.quorum.wait_for_all = false;
  config.quorum.expected_votes = 2;
  QuorumJudge judge(config);
  EXPECT_TRUE(judge.judge(view_of(1, {1}), {}).quorate);
  judge.judge(view_of(2, {1, 2, 3}), {});
  EXPECT_FALSE(judge.judge(view_of(3, {1}), {}).quorate);
}

TEST(Quorum, WhatAnAdministratorMaySet) {
  Quorum now;
  now.votes = 2;
  now.expected_votes = 5;
  EXPECT_TRUE(may_set_expected_votes(now, 3));
  EXPECT_TRUE(may_set_expected_votes(now, 1));
  EXPECT_FALSE(may_set_expected_votes(now, 4));
  EXPECT_FALSE(may_set_expected_votes(now, 0));
}

TEST(Quorum, CancelledWaitingMakesQuorateOnlyWhoHasTheVotes) {
  ClusterConfig config = config_of(5);
  config.quorum.wait_for_all = true;
  for (const unsigned members : {1U, 2U, 3U, 4U}) {
    QuorumJudge judge(config);
    EXPECT_TRUE(judge.judge(view_of(1, first(members)), {}).waiting_for_all);
    EXPECT_EQ(judge.cancel_wait_for_all(), members >= 3) << members;
    const Quorum q = judge.again();
    EXPECT_EQ(q.waiting_for_all, members < 3) << members;
    EXPECT_EQ(q.quorate, members >= 3) << members;
  }
}

TEST(Quorum, AQuorateMembersExpectedVotesOutrankOthers) {
  ViewFacts facts;
  facts.add({.expected_votes = 8});
  facts.add({.quorate = true, .expected_votes = 3, .last_quorate = {5, NodeId{1}}});
  facts.add({.seen_all = true, .quorate = true, .expected_votes = 4, .last_quorate = {3, NodeId{1}}});
  facts.add({.expected_votes = 9});
  EXPECT_EQ(facts.all.expected_votes, 4U);
  EXPECT_EQ(facts.all.last_quorate.sequence, 5U);
  EXPECT_TRUE(facts.all.seen_all);
}

// corosync.conf read again says the same of votes, or another thing only.
TEST(Quorum, AnotherConfigurationWithTheSameVotesChangesNothing) {
  ClusterConfig config = config_of(4);
  config.quorum.last_man_standing = true;
  QuorumJudge judge(config);
  for (const unsigned members : {4U, 3U, 2U}) {
    EXPECT_TRUE(judge.judge(view_of(9 - members, first(members)), {}).quorate);
    elect(judge);
  }
  config.totem.token = Milliseconds(3000);
  judge.set_config(config);
  EXPECT_TRUE(judge.again().quorate);
  EXPECT_EQ(judge.again().expected_votes, 2U);
  config.quorum.wait_for_all = true;
  judge.set_config(config);
  EXPECT_TRUE(judge.again().quorate) << "who is quorate need not begin to wait";
}

TEST(Quorum, OtherVotesAreCountedAtOnce) {
  ClusterConfig config = config_of(3);
  QuorumJudge judge(config);
  judge.judge(view_of(1, first(3)), {});
  config.nodes[0].votes = 3;
  judge.set_config(config);
  EXPECT_EQ(judge.again().threshold, 3U);
  ASSERT_TRUE(judge.set_expected_votes(8));
  config.nodes[0].votes = 1;
  judge.set_config(config);
  EXPECT_EQ(judge.again().expected_votes, 6U) << "what was set stays, but for the votes that went";
}

// Two nodes were added to the file, and one node restarted: the others have not read it yet.
TEST(Quorum, WhoCountsByALongerNodelistIsBelieved) {
  QuorumJudge old(config_of(3)), restarted(config_of(5));
  const auto meet = [](std::uint64_t sequence, QuorumJudge& judge, std::vector<std::uint32_t> nodes,
                       const std::vector<QuorumFacts>& known) {
    ViewFacts facts;
    for (const QuorumFacts& one : known) facts.add(one);
    return judge.judge(view_of(sequence, nodes), facts);
  };
  ASSERT_TRUE(meet(1, old, {1, 2}, {old.facts()}).quorate);
  // Also after an earlier reload, of which the restarted node does not know any more.
  std::vector<QuorumFacts> known{old.facts(), restarted.facts()};
  known[0].votes_changed = {{1, NodeId{1}}, 1};
  for (QuorumJudge* judge : {&old, &restarted})
    EXPECT_EQ(meet(2, *judge, {1, 2, 3}, known).expected_votes, 5U);
  EXPECT_FALSE(meet(3, old, {1, 2}, {old.facts()}).quorate) << "3, 4 and 5 may be";
  EXPECT_TRUE(meet(3, restarted, {3, 4, 5}, {restarted.facts(), QuorumJudge(config_of(5)).facts()}).quorate);
  // One that was removed by hand counts until the others read the file again.
  QuorumJudge shorter(config_of(4));
  EXPECT_EQ(meet(4, shorter, {1, 2, 3}, {shorter.facts(), old.facts()}).expected_votes, 5U);
  shorter.set_config(config_of(4));
  EXPECT_EQ(shorter.again().expected_votes, 4U);
}

// Three of six are dead, which an administrator has said, and one of them is repaired. A reload has moved
// votes long ago, of which only those know that have run since.
TEST(Quorum, WhatWasSetForThoseWhoAreHereDoesNotBindWhoStartsLater) {
  QuorumFacts one{.expected_votes = 3, .votes_changed = {{1, NodeId{1}}, 1}, .listed_votes = 6};
  const QuorumFacts started{.expected_votes = 6, .listed_votes = 6};
  for (const bool quorate : {false, true}) {
    one.quorate = quorate;
    ViewFacts facts;
    for (const QuorumFacts& each : {one, started}) facts.add(each);
    QuorumJudge judge(config_of(6));
    EXPECT_EQ(judge.judge(view_of(9, {3, 4}), facts).quorate, quorate);
  }
}

TEST(Quorum, WhoIsRemovedAndWasNotExpectedTakesNoVoteAlong) {
  QuorumJudge judge(config_of(6));
  judge.judge(view_of(1, first(4)), {});
  ASSERT_TRUE(judge.set_expected_votes(4));
  for (const unsigned listed : {5U, 4U}) {
    judge.set_config(config_of(listed));
    EXPECT_EQ(judge.again().expected_votes, 4U);
  }
}

// Whose votes were changed by a reload, and who has missed that.
TEST(Quorum, TheLatestChangeOfTheVotesCounts) {
  QuorumJudge four(config_of(5)), five(config_of(5));
  const auto meet = [](std::uint64_t sequence, QuorumJudge& judge, const std::vector<QuorumFacts>& known) {
    View view = view_of(sequence, first(3));
    ViewFacts facts;
    for (const QuorumFacts& one : known) facts.add(one);
    return judge.judge(view, facts).expected_votes;
  };
  for (QuorumJudge* judge : {&four, &five}) ASSERT_EQ(meet(1, *judge, {five.facts()}), 5U);
  const QuorumFacts before = four.facts();
  four.set_config(config_of(4));
  ASSERT_EQ(four.again().expected_votes, 4U);
  EXPECT_EQ(meet(2, four, {before, five.facts()}), 4U) << "they were given before the change";
  EXPECT_TRUE(four.ahead()) << "the others shall hear of it";
  EXPECT_EQ(meet(3, four, {four.facts(), five.facts()}), 5U) << "the other one may go with the fifth";
  EXPECT_FALSE(four.ahead());
  EXPECT_EQ(meet(3, five, {four.facts(), five.facts()}), 5U) << "it still counts the node that was removed";
  for (QuorumJudge* judge : {&four, &five}) {
    judge->set_config(config_of(4));
    EXPECT_EQ(judge->again().expected_votes, 4U);
  }
}

// The manual's chain of events: 8 nodes lose six, and one comes back.
TEST(LastManStanding, FollowsTheNodesDownAndUpAgain) {
  ClusterConfig config = config_of(8);
  config.quorum.last_man_standing = true;
  QuorumJudge judge(config);
  EXPECT_EQ(judge.judge(view_of(1, first(8)), {}).threshold, 5U);
  EXPECT_FALSE(judge.election());
  const struct {
    unsigned members;
    bool quorate;
    unsigned expected_after, threshold_after;
  } steps[] = {{5, true, 5, 3}, {3, true, 3, 2}, {2, true, 2, 2}, {1, false, 2, 2}};
  std::uint64_t sequence = 1;
  for (const auto& step : steps) {
    EXPECT_EQ(judge.judge(view_of(++sequence, first(step.members)), {}).quorate, step.quorate)
        << step.members;
    const auto election = judge.election();
    ASSERT_EQ(election.has_value(), step.quorate) << step.members;
    EXPECT_EQ(election ? election->after : Duration{},
              step.quorate ? Duration(config.quorum.last_man_standing_window) : Duration{});
    elect(judge);
    const Quorum q = judge.again();
    EXPECT_EQ(q.expected_votes, step.expected_after);
    EXPECT_EQ(q.threshold, step.threshold_after);
  }
  ViewFacts facts;
  QuorumFacts later{.seen_all = true, .quorate = true, .expected_votes = 8};
  later.electorates.seated = {{8, NodeId{1}}, 1, {}, {NodeId{1}, NodeId{2}, NodeId{3}, NodeId{7}}};
  facts.add(later);
  facts.add({.expected_votes = 8});
  const Quorum q = judge.judge(view_of(9, {1, 2, 3, 7}), facts);
  EXPECT_EQ(q.expected_votes, 4U);
  EXPECT_TRUE(q.quorate);
}

TEST(LastManStanding, WithATieBreakerOneNodeRemains) {
  ClusterConfig config = config_of(4);
  config.quorum.last_man_standing = true;
  config.quorum.auto_tie_breaker = true;
  QuorumJudge one(config), two(config);
  for (QuorumJudge* judge : {&one, &two}) {
    judge->judge(view_of(1, first(4)), {});
    EXPECT_TRUE(judge->judge(view_of(2, {1, 2}), {}).by_tie_breaker);
    elect(*judge);
    EXPECT_EQ(judge->again().expected_votes, 2U);
  }
  EXPECT_TRUE(one.judge(view_of(3, {1}), {}).by_tie_breaker);
  EXPECT_FALSE(two.judge(view_of(4, {2}), {}).quorate);
  elect(one);
  EXPECT_EQ(one.again().threshold, 1U);
}

// n1 and n2 were the last; n1 has won their tie and goes on. n3 starts with a nodelist without n1.
TEST(LastManStanding, AnElectorThatOnlyTheOthersKnowIsMissed) {
  ClusterConfig config = config_of(3);
  config.quorum.last_man_standing = config.quorum.auto_tie_breaker = true;
  QuorumJudge n2(config);
  n2.judge(view_of(1, {1, 2, 3}), {});
  n2.judge(view_of(2, {1, 2}), {});
  elect(n2);
  ASSERT_FALSE(n2.judge(view_of(3, {2}), {}).quorate);

  config.nodes.erase(config.nodes.begin());
  QuorumJudge n3(config);
  ViewFacts facts;
  facts.all = n2.facts();
  EXPECT_FALSE(n3.judge(view_of(4, {2, 3}), facts).quorate);
  EXPECT_TRUE(n3.judge(view_of(5, {1, 2, 3}), facts).quorate);
}

// Two of five leave, and meet three that were lost before.
TEST(LastManStanding, ThoseLostBeforeMakeNoQuorumWithThoseThatLeaveNow) {
  ClusterConfig config = config_of(8);
  config.quorum.last_man_standing = true;
  QuorumJudge five(config), three(config);
  for (QuorumJudge* judge : {&five, &three}) judge->judge(view_of(1, first(8)), {});
  five.judge(view_of(2, first(5)), {});
  three.judge(view_of(3, {6, 7, 8}), {});
  elect(five);
  EXPECT_EQ(five.again().threshold, 3U);
  ViewFacts facts;
  facts.add(five.facts());
  facts.add(three.facts());
  EXPECT_FALSE(three.judge(view_of(4, {4, 5, 6, 7, 8}), facts).quorate);
  QuorumJudge restarted(config, five.memory());
  EXPECT_FALSE(restarted.judge(view_of(4, {4, 5, 6, 7, 8}), {}).quorate) << "nor when it starts again";
}

// Until all members of the view know of the new electorate, some that do not could go on without it.
TEST(LastManStanding, WhatIsOnlyProposedTakesAQuorumOfBoth) {
  ClusterConfig config = config_of(8);
  config.quorum.last_man_standing = true;
  QuorumJudge judge(config);
  judge.judge(view_of(1, first(8)), {});
  judge.judge(view_of(2, first(5)), {});
  ASSERT_TRUE(judge.propose(judge.election()->next));
  EXPECT_TRUE(judge.again().quorate);
  EXPECT_FALSE(judge.election()) << "one at a time";
  for (std::uint32_t i = 1; i <= 4; ++i) EXPECT_FALSE(judge.accept(NodeId{i}, 1));
  EXPECT_FALSE(judge.judge(view_of(3, first(4)), {}).quorate) << "of eight";
  EXPECT_FALSE(judge.judge(view_of(4, {1, 2, 6, 7, 8}), {}).quorate) << "of the five";
  EXPECT_TRUE(judge.judge(view_of(5, {1, 2, 3, 6, 7}), {}).quorate);
  elect(judge);
  EXPECT_EQ(judge.again().threshold, 3U);
  EXPECT_TRUE(judge.facts().electorates.proposed.empty());
}

// Those whose disks refuse it may forget it: without them there must be a quorum of all that could decide.
TEST(LastManStanding, AQuorumOfEachElectorateThatHasItIsEnough) {
  ClusterConfig config = config_of(8);
  config.quorum.last_man_standing = true;
  QuorumJudge judge(config);
  judge.judge(view_of(1, first(8)), {});
  judge.judge(view_of(2, first(7)), {});
  ASSERT_TRUE(judge.propose(judge.election()->next));
  for (std::uint32_t i = 1; i <= 4; ++i) EXPECT_FALSE(judge.accept(NodeId{i}, 1)) << "a quorum of seven only";
  EXPECT_TRUE(judge.accept(NodeId{5}, 1));
  EXPECT_EQ(judge.again().threshold, 4U);
}

TEST(LastManStanding, WhatIsNeverSettledDoesNotPileUp) {
  ClusterConfig config = config_of(8);
  config.quorum.last_man_standing = true;
  QuorumJudge judge(config);
  judge.judge(view_of(1, first(8)), {});
  for (std::uint64_t sequence = 2; sequence < 100; ++sequence) {
    std::vector<std::uint32_t> here = first(8);
    here.erase(here.begin() + static_cast<std::ptrdiff_t>(sequence % 7));
    ASSERT_TRUE(judge.judge(view_of(sequence, here), {}).quorate) << sequence;
    ASSERT_TRUE(judge.propose(judge.election()->next));
    ASSERT_EQ(judge.facts().electorates.proposed.size(), 1U);
  }
}

struct TieCase {
  const char* what;
  QuorumOptions::TieBreaker kind;
  std::vector<NodeId> list;
  std::vector<std::uint32_t> before, half, other;
  bool half_wins, other_wins;
};
class Tie : public ::testing::TestWithParam<TieCase> {};

TEST_P(Tie, GoesToOneHalfAtMost) {
  const TieCase& c = GetParam();
  ClusterConfig config = config_of(4);
  config.quorum.auto_tie_breaker = true;
  config.quorum.tie_breaker = c.kind;
  config.quorum.tie_breaker_nodes = c.list;
  QuorumJudge one(config), two(config);
  for (QuorumJudge* judge : {&one, &two}) {
    judge->judge(view_of(1, c.before), {});
    elect(*judge);
  }
  EXPECT_EQ(one.judge(view_of(2, c.half), {}).quorate, c.half_wins) << c.what;
  EXPECT_EQ(two.judge(view_of(3, c.other), {}).quorate, c.other_wins) << c.what;
}

using TB = QuorumOptions::TieBreaker;
INSTANTIATE_TEST_SUITE_P(
    Table, Tie,
    ::testing::Values(
        TieCase{"lowest", TB::kLowest, {}, {1, 2, 3, 4}, {1, 4}, {2, 3}, true, false},
        TieCase{"highest", TB::kHighest, {}, {1, 2, 3, 4}, {1, 4}, {2, 3}, true, false},
        TieCase{"highest, the other", TB::kHighest, {}, {1, 2, 3, 4}, {1, 2}, {3, 4}, false, true},
        TieCase{"a list", TB::kList, {NodeId{3}, NodeId{1}}, {1, 2, 3, 4}, {1, 2}, {3, 4}, false, true},
        TieCase{"the list's second, the first was away",
                TB::kList,
                {NodeId{4}, NodeId{1}},
                {1, 2, 3},
                {1, 2},
                {3, 4},
                true,
                false},
        TieCase{
            "no one of the list was here", TB::kList, {NodeId{4}}, {1, 2, 3}, {1, 2}, {3, 4}, false, false},
        TieCase{"less than half", TB::kLowest, {}, {1, 2, 3, 4}, {1}, {2, 3, 4}, false, true}));

TEST(TieBreaker, NodesThatMerelyStartTogetherWinNoTie) {
  ClusterConfig config = config_of(4);
  config.quorum.auto_tie_breaker = true;
  QuorumJudge fresh(config);
  EXPECT_FALSE(fresh.judge(view_of(9, {1, 2}), {}).quorate);
  // A member has been in a quorate view.
  ViewFacts facts;
  facts.add({.expected_votes = 4, .last_quorate = {7, NodeId{2}}});
  EXPECT_TRUE(fresh.judge(view_of(10, {1, 2}), facts).by_tie_breaker);
}

// It has read a file without node 4, which the others go by, and would take node 3 for the tie breaker.
TEST(TieBreaker, WhoKnowsAnotherNodelistThanTheOthersWinsNoTie) {
  ClusterConfig config = config_of(3);
  config.quorum.auto_tie_breaker = true;
  config.quorum.tie_breaker = QuorumOptions::TieBreaker::kHighest;
  for (const unsigned others : {3U, 4U}) {
    QuorumJudge judge(config);
    ViewFacts facts;
    facts.add({.expected_votes = 4, .last_quorate = {7, NodeId{2}}, .listed_votes = others});
    View view = view_of(10, {2, 3});
    EXPECT_EQ(judge.judge(view, facts).by_tie_breaker, others == 3) << others;
  }
}

TEST(AllowDownscale, GoesDownWithOrderlyLeaversToWhatIsConfigured) {
  ClusterConfig config = config_of(6);
  config.quorum.allow_downscale = true;
  config.quorum.expected_votes = 3;
  QuorumJudge judge(config);
  std::uint64_t sequence = 0;
  const auto expected = [&](const std::vector<std::uint32_t>& here, const std::vector<NodeId>& left) {
    ViewFacts facts;
    facts.left_well = left;
    judge.judge(view_of(++sequence, here), facts);
    elect(judge);
    return judge.again().expected_votes;
  };
  EXPECT_EQ(expected(first(6), {}), 6U);
  EXPECT_EQ(expected(first(5), {NodeId{6}}), 5U);
  EXPECT_EQ(expected(first(4), {}), 5U) << "5 died";
  EXPECT_EQ(expected(first(5), {}), 5U);
  EXPECT_EQ(expected(first(4), {NodeId{5}}), 4U);
  EXPECT_EQ(expected(first(3), {NodeId{4}}), 3U);
  EXPECT_EQ(expected(first(2), {NodeId{3}}), 3U) << "not below what is configured";
  EXPECT_TRUE(judge.again().quorate);
  EXPECT_EQ(expected({1}, {NodeId{2}}), 3U) << "nor without quorum";
  EXPECT_FALSE(judge.again().quorate);
}

// corosync.conf expects fewer than there are: nodes that were cut off must not go on apart once they restart.
TEST(ExpectedVotesTracking, ARestartKnowsHowManyThereWere) {
  for (const bool downscale : {false, true}) {
    ClusterConfig config = config_of(5);
    config.quorum.expected_votes = 3;
    config.quorum.expected_votes_tracking = !downscale;
    config.quorum.allow_downscale = downscale;
    QuorumJudge judge(config);
    judge.judge(view_of(1, first(5)), {});
    const auto memory = parse_quorum_memory(to_text(judge.memory()));
    ASSERT_TRUE(memory);
    EXPECT_FALSE(QuorumJudge(config, *memory).judge(view_of(2, {4, 5}), {}).quorate);
    EXPECT_TRUE(QuorumJudge(config, *memory).judge(view_of(3, {1, 2, 3}), {}).quorate);
    judge.judge(view_of(4, {4, 5}), {});
    judge.set_config(config);
    EXPECT_FALSE(judge.again().quorate) << "corosync.conf was read again";
  }
}

// More nodes were seen than are configured; then others come and go.
TEST(ExpectedVotesTracking, FollowsTheNodelist) {
  ClusterConfig config = config_of(6);
  config.quorum.expected_votes = 3;
  config.quorum.expected_votes_tracking = true;
  QuorumJudge judge(config);
  judge.judge(view_of(1, first(6)), {});
  judge.judge(view_of(2, first(4)), {});
  const auto with = [&](unsigned nodes) {
    config.nodes = config_of(nodes).nodes;
    judge.set_config(config);
    return judge.again().expected_votes;
  };
  EXPECT_EQ(with(7), 7U);
  EXPECT_EQ(with(6), 6U);
  EXPECT_EQ(with(5), 5U);
  const auto memory = parse_quorum_memory(to_text(judge.memory()));
  EXPECT_EQ(QuorumJudge(config, *memory).judge(view_of(3, first(3)), {}).expected_votes, 5U);
  with(4);
  EXPECT_EQ(QuorumJudge(config, *memory).judge(view_of(3, first(3)), {}).expected_votes, 4U)
      << "one was removed while it was down";
}

TEST(QuorumMemoryTest, SurvivesItsFileAndDamageIsSeen) {
  QuorumMemory memory{7, {{{5, NodeId{1}}, 2, NodeId{3}, {NodeId{1}, NodeId{3}}}, {}}, 6};
  memory.electorates.proposed.push_back({{6, NodeId{1}}, 1, {}, {}});
  EXPECT_EQ(parse_quorum_memory(to_text(memory)), memory);
  EXPECT_EQ(parse_quorum_memory(to_text({})), QuorumMemory{});
  for (const char* text : {"", "systole-quorum 1 7", "systole-quorum 1\n", "systole-quorum 1 x\n",
                           "systole-quorum 1 7\nseated 1 2\n", "systole-quorum 1 7\nseats 1 2 3 4\n",
                           "systole-quorum 1 7\nproposed 1 2 3 4 -5\n", "systole-quorum 1 7\n\n"})
    EXPECT_FALSE(parse_quorum_memory(text)) << text;
}

TEST(QuorumDevice, ItsVoteCountsOnceAndForOneView) {
  ClusterConfig config = config_of(2);
  config.quorum.device_votes = 1;
  QuorumJudge judge(config);
  EXPECT_EQ(judge.judge(view_of(1, {1, 2}), {}).expected_votes, 3U);
  EXPECT_FALSE(judge.device_has_spoken());
  EXPECT_FALSE(judge.judge(view_of(2, {1}), {}).quorate);
  judge.set_device_vote(NodeId{1}, {true, false});
  EXPECT_TRUE(judge.device_has_spoken());
  Quorum q = judge.again();
  EXPECT_TRUE(q.quorate && q.device_casts);
  EXPECT_EQ(q.votes, 2U);
  q = judge.judge(view_of(3, {1, 2}), {});
  EXPECT_FALSE(q.device_casts);
  judge.set_device_vote(NodeId{1}, {true, false});
  judge.set_device_vote(NodeId{2}, {true, false});
  EXPECT_EQ(judge.again().votes, 3U);
  judge.judge(view_of(4, {1}), {});
  judge.set_device_vote(NodeId{1}, {false, false});
  EXPECT_TRUE(judge.device_has_spoken());
  EXPECT_FALSE(judge.again().quorate);
}

TEST(QuorumDevice, WhoHasTheVoteAfterAnotherPartitionKnowsThatItWasOvertaken) {
  ClusterConfig config = config_of(3);
  config.quorum.device_votes = 2;
  QuorumJudge judge(config);
  EXPECT_TRUE(judge.judge(view_of(4, {1, 2, 3}), {}).quorate);
  const auto alone = [&](std::uint64_t ring, std::uint64_t rival) {
    judge.judge(view_of(ring, {1}), {});
    judge.set_device_vote(NodeId{1}, {.casts = true, .rival = rival});
    return judge.again();
  };
  EXPECT_EQ(alone(5, 4).overtaken, 0U) << "it was there";
  EXPECT_EQ(alone(9, 8).overtaken, 9U) << "8 was the others'";
  EXPECT_EQ(alone(10, 9).overtaken, 9U);
  ViewFacts facts;
  facts.add(judge.facts());
  EXPECT_EQ(QuorumJudge(config).judge(view_of(11, {1, 2}), facts).overtaken, 9U) << "who joins hears of it";
}

TEST(QuorumDevice, EndsWhatWasElectedBeforeIt) {
  ClusterConfig config = config_of(5);
  config.quorum.device_votes = 1;
  config.quorum.device.host = "arbitrator";
  QuorumMemory stored;
  stored.electorates.seated = {{8, NodeId{1}}, 1, {}, {NodeId{1}, NodeId{2}}};
  const CountedDevice none{CountedDevice::kNone, 0}, device = device_of(config);
  QuorumJudge judge(config, stored, none);
  EXPECT_TRUE(judge.judge(view_of(9, {1, 2}), {}).quorate);

  judge.count_by(none.towards(device));
  QuorumJudge restarted(config, judge.memory(), judge.counted_device());
  for (QuorumJudge* between : {&judge, &restarted}) {
    EXPECT_FALSE(between->judge(view_of(10, {1, 2}), {}).quorate);
    EXPECT_FALSE(between->judge(view_of(11, {2, 3, 4, 5}), {}).quorate);
    EXPECT_TRUE(between->judge(view_of(12, first(5)), {}).quorate);
  }

  judge.count_by(device);
  EXPECT_EQ(judge.memory(), QuorumMemory{});
  EXPECT_FALSE(judge.judge(view_of(13, {1, 2}), {}).quorate);
  judge.judge(view_of(14, {3, 4, 5}), {});
  judge.set_device_vote(NodeId{3}, {.casts = true});
  EXPECT_TRUE(judge.again().quorate);
}

TEST(QuorumDevice, AMasterWinsWithoutAMajority) {
  ClusterConfig config = config_of(5);
  config.quorum.device_votes = 1;
  QuorumJudge judge(config);
  judge.judge(view_of(1, {1}), {});
  judge.set_device_vote(NodeId{1}, {true, true});
  EXPECT_TRUE(judge.again().quorate);
  judge.set_device_vote(NodeId{1}, {false, true});
  EXPECT_FALSE(judge.again().quorate);
}

}  // namespace
}  // namespace systole::membership
