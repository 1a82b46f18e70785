#include "membership/quorum/quorum_owner.h"

#include <gtest/gtest.h>

#include "membership/quorum/quorum_memory.h"
#include "membership/testing/memory_files.h"

namespace systole::membership {
namespace {

// Node 3 has become its cluster's last man standing.
class QuorumOwnerTest : public testing::Test {
 protected:
  QuorumOwnerTest() {
    config_.totem.cluster_name = "trial";
    for (const unsigned id : {1U, 2U, 3U}) config_.nodes.emplace_back().id = NodeId{id};
    alone_.electorates.seated = {{40, NodeId{3}}, 1, NodeId{}, {NodeId{3}}};
    (void)files_.write_atomic("/s/quorum-3", as_bytes(to_text(alone_)), 0640);
  }
  QuorumMemory at_start() {
    EXPECT_TRUE(claim_quorum_state(files_, "/s", NodeId{3}, config_, {}));
    return parse_quorum_memory(as_text(files_.files["/s/quorum-3"].content)).value();
  }

  MemoryFiles files_;
  ClusterConfig config_;
  QuorumMemory alone_;
};

TEST_F(QuorumOwnerTest, TheStateOfAnEarlierReleaseAndOfAReloadedClusterStays) {
  EXPECT_EQ(at_start(), alone_);
  config_.totem.cluster_uuid = "new";
  record_quorum_owner(files_, "/s", NodeId{3}, config_, {});
  EXPECT_EQ(at_start(), alone_);
}

TEST_F(QuorumOwnerTest, ThatOfAnotherNameIsSetAside) {
  at_start();
  config_.totem.cluster_name = "trial2";
  EXPECT_EQ(at_start(), QuorumMemory{});
  EXPECT_EQ(as_text(files_.files["/s/quorum-3.set-aside"].content), to_text(alone_));
}

TEST_F(QuorumOwnerTest, WithOtherNodesAMajorityOfThoseIsNeededToo) {
  at_start();
  config_.nodes.emplace_back().id = NodeId{4};
  const QuorumMemory doubted = at_start();
  EXPECT_EQ(doubted.electorates.seated, alone_.electorates.seated);
  ASSERT_EQ(doubted.electorates.proposed.size(), 1U);
  EXPECT_TRUE(doubted.electorates.proposed[0].electors.empty());
  EXPECT_EQ(at_start(), doubted);
}

}  // namespace
}  // namespace systole::membership
