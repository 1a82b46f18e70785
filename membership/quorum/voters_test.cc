#include "membership/quorum/voters.h"

#include <gmock/gmock.h>

#include <map>

#include "membership/config/config.h"

namespace systole::membership {
namespace {

Voters three_voters(std::uint32_t device_votes = 0) {
  return {{{NodeId{1}, 1, "a"}, {NodeId{2}, 1, "b"}, {NodeId{3}, 1, "c"}}, device_votes, {5, NodeId{1}}, 1};
}

struct VotingNode {
  VotingNode(std::uint32_t own_id, const std::map<std::uint32_t, std::string>& listed,
             std::optional<Voters> stored, std::optional<unsigned> device_votes = {})
      : id{own_id}, memory(id, std::move(stored)) {
    ClusterConfig config;
    for (const auto& [number, name] : listed) config.nodes.push_back({NodeId{number}, name, {}});
    config.quorum.device_votes = device_votes;
    memory.configure(config);
  }
  NodeId id;
  VoterMemory memory;
  bool had_quorum = false;
};

void form_voting_view(const std::vector<VotingNode*>& members) {
  ViewVoters told;
  std::vector<NodeId> ids;
  for (const VotingNode* member : members) {
    told.add(member->memory.facts(), member->had_quorum);
    ids.push_back(member->id);
  }
  for (VotingNode* member : members) member->memory.enter({9, ids.front()}, ids, &told);
}

TEST(VoterMemory, NodesThatHaveNewIdsCountByTheirNames) {
  const std::map<std::uint32_t, std::string> listed{{3, "c"}, {11, "a"}, {12, "b"}};
  VotingNode a(11, listed, {}), c(3, listed, three_voters());
  form_voting_view({&c});
  EXPECT_THAT(c.memory.shortfall(false, 1).value().absent, testing::ElementsAre("a", "b"));
  form_voting_view({&c, &a});
  EXPECT_FALSE(c.memory.shortfall(false, 2));
}

TEST(VoterMemory, TheRecordOfMembersWithQuorumCountsBeforeANewerOne) {
  Voters foreign{{{NodeId{1}, 1, "a"}, {NodeId{7}, 5, "z"}}, 0, {500, NodeId{1}}, 1};
  VotingNode a(1, {{1, "a"}, {2, "b"}}, foreign), b(2, {{1, "a"}, {2, "b"}, {3, "c"}}, three_voters());
  b.had_quorum = true;
  form_voting_view({&a, &b});
  EXPECT_FALSE(a.memory.shortfall(false, 2) || b.memory.shortfall(false, 2));
  a.memory.note_quorum();
  EXPECT_EQ(a.memory.record(), three_voters());
}

TEST(VoterMemory, MoreVotesOfTheArbitratorCountOnlyWhenTheyWereAgreed) {
  VotingNode a(1, {{1, "a"}, {2, "b"}, {3, "c"}}, three_voters(1), 3);
  form_voting_view({&a});
  EXPECT_TRUE(a.memory.shortfall(true, 4));
}

TEST(VoterMemory, ANodeThatReturnsWithAnOldFileTakesNoQuorumAndLeavesNoRecord) {
  Voters five = three_voters();
  five.nodes.append_range(std::vector<Voters::Node>{{NodeId{4}, 1, "d"}, {NodeId{5}, 1, "e"}});
  VotingNode a(1, {{1, "a"}, {2, "b"}, {3, "c"}, {4, "d"}, {5, "e"}}, five), b(2, {{1, "a"}, {2, "b"}}, {});
  form_voting_view({&a, &b});
  EXPECT_FALSE(b.memory.shortfall(false, 2));
  EXPECT_TRUE(b.memory.shortfall(false, 4)) << "its file gives it more votes";
  b.memory.forget();
  b.memory.note_quorum();
  EXPECT_EQ(b.memory.record(), five);
}

TEST(VoterMemory, ItRequiresNothingBesideThePreviousRelease) {
  VotingNode a(1, {{1, "a"}, {4, "d"}}, three_voters());
  a.memory.enter({9, NodeId{1}}, {NodeId{1}, NodeId{4}}, nullptr);
  EXPECT_FALSE(a.memory.shortfall(false, 2));
}

}  // namespace
}  // namespace systole::membership
