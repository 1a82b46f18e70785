#include "controller/fencing/sbd_rules.h"

#include <gtest/gtest.h>

namespace systole::controller {
namespace {

membership::ClusterConfig sbd_config(unsigned nodes,
                                     membership::Provider provider = membership::Provider::kRing) {
  membership::ClusterConfig config;
  config.nodes.resize(nodes);
  config.provider = provider;
  return config;
}

TEST(SbdRules, WithOneQuorumNoTwoPartitionsBothHaveTheirWay) {
  for (unsigned nodes = 2; nodes <= 7; ++nodes) {
    const auto part = [nodes](unsigned votes) {
      return membership::Quorum{.quorate = 2 * votes > nodes, .votes = votes, .expected_votes = nodes};
    };
    for (unsigned votes = 1; votes < nodes; ++votes) {
      const bool lives = may_live_without_disks(sbd_config(nodes), part(votes), Absentees::kShutDownCleanly);
      EXPECT_EQ(lives, 2 * votes > nodes);
      EXPECT_EQ(is_conclusive(sbd_config(nodes), part(nodes - votes)), !lives) << votes << " of " << nodes;
    }
  }
}

TEST(SbdRules, HalfOfTheVotesIsNotConclusiveIfTheOtherHalfCanWinTheTie) {
  const membership::Quorum loser{.votes = 2, .expected_votes = 4, .auto_tie_breaker = true};
  membership::Quorum winner = loser;
  winner.quorate = winner.by_tie_breaker = true;
  EXPECT_FALSE(is_conclusive(sbd_config(4), loser));
  EXPECT_TRUE(is_conclusive(sbd_config(4), winner));
  EXPECT_TRUE(may_live_without_disks(sbd_config(4), winner, Absentees::kOthers));
}

TEST(SbdRules, WithTwoQuorumsANodeNeedsAllThatCanFenceIt) {
  using enum Absentees;
  using enum membership::Provider;
  const std::tuple<membership::Provider, bool, Absentees, bool> table[] = {
      {kRing, true, kNone, true},     {kRing, true, kShutDownCleanly, true},
      {kRing, true, kOthers, false},  {kRing, false, kShutDownCleanly, false},
      {kCorosync, true, kNone, true}, {kCorosync, true, kShutDownCleanly, false}};
  for (const auto& [provider, waits, absent, lives] : table) {
    const membership::Quorum quorum{.quorate = true,
                                    .votes = absent == kNone ? 2U : 1U,
                                    .expected_votes = 2,
                                    .two_node = true,
                                    .wait_for_all = waits};
    EXPECT_EQ(may_live_without_disks(sbd_config(2, provider), quorum, absent), lives);
    EXPECT_TRUE(is_conclusive(sbd_config(2, provider), quorum));
  }
  const membership::Quorum waiting{.votes = 1, .expected_votes = 2, .two_node = true, .wait_for_all = true};
  EXPECT_FALSE(is_conclusive(sbd_config(2), waiting)) << "the other node may have excused this one";
  const membership::Quorum undiscovered{.quorate = true, .votes = 1, .expected_votes = 2, .two_node = true};
  EXPECT_FALSE(may_live_without_disks(sbd_config(1), undiscovered, kNone));
}

}  // namespace
}  // namespace systole::controller
