#include "membership/config/roster.h"

#include <gmock/gmock.h>

#include "membership/quorum/quorum.h"
#include "tests/fixtures/fixtures.h"

namespace systole::membership {
namespace {

// "124": the nodes 1, 2 and 4.
Roster roster_of(std::string_view ids) {
  Roster roster;
  for (const char id : ids)
    roster.nodes[NodeId{static_cast<std::uint32_t>(id - '0')}] = {fmt::format("10.0.0.{}", id)};
  return roster;
}

// Each of `own` and `heard` is the roster of its first node.
std::string grown(std::string_view own, const std::vector<std::string_view>& heard,
                  RosterSituation situation) {
  std::map<NodeId, Roster> rosters;
  for (const std::string_view ids : heard)
    rosters[roster_of(ids.substr(0, 1)).nodes.begin()->first] = roster_of(ids);
  situation.self = roster_of(own.substr(0, 1)).nodes.begin()->first;
  const NextRoster next = next_roster(roster_of(own), rosters, situation);
  std::string ids;
  for (const auto& node : next.roster.nodes) ids += std::to_string(raw(node.first));
  return ids + (next.strangers.empty() ? "" : " and strangers");
}

TEST(Roster, OnlyTheLowestIdFoundsACluster) {
  EXPECT_EQ(grown("1", {"2", "3"}, {}), "1");
  EXPECT_EQ(grown("1", {"2", "3"}, {.has_listened = true}), "123");
  EXPECT_EQ(grown("2", {"1", "3"}, {.has_listened = true}), "2");
  EXPECT_EQ(grown("1", {"2", "34"}, {.has_listened = true}), "1");
  EXPECT_EQ(grown("2", {"123"}, {}), "123");
}

TEST(Roster, BeyondTheExpectedVotesOneNodeIsAddedAtATimeAndWithQuorum) {
  EXPECT_EQ(grown("12", {"3", "4"}, {.members = 2, .quorate = true}), "123");
  EXPECT_EQ(grown("123", {"4", "5"}, {.members = 1}), "123");
  EXPECT_EQ(grown("123", {"4"}, {.members = 2, .quorate = true}), "123");
  EXPECT_EQ(grown("12", {"3"}, {.members = 1, .quorate = true}), "12");
  EXPECT_EQ(grown("12", {"3", "4", "5", "6"}, {.least_votes = 5}), "12345");
}

TEST(Roster, SeparateClustersMergeOnlyWithinTheExpectedVotes) {
  EXPECT_EQ(grown("12", {"34"}, {.members = 2, .quorate = true}), "12 and strangers");
  EXPECT_EQ(grown("12", {"34"}, {.least_votes = 4, .members = 2}), "1234");
  EXPECT_EQ(grown("12", {"3124"}, {}), "1234");
}

TEST(Roster, TextIsVersionedAndChecked) {
  Roster roster = roster_of("12");
  roster.cib_votes = 3;
  roster.nodes[NodeId{2}] = {"10.0.0.2", "", "fd00::2"};
  EXPECT_EQ(parse_roster(to_text(roster), "f").value(), roster);
  EXPECT_EQ(parse_roster("systole-nodes 2\n", "f").error().code, Errc::kUnsupported);
  for (const char* text :
       {"", "systole-nodes 1\n", "systole-nodes 1\nnode 1\n", "systole-nodes 1\nnode 1 n1\n"})
    EXPECT_EQ(parse_roster(text, "f").error().code, Errc::kParse) << text;
}

TEST(Roster, FindingAnExpectedNodeLeavesTheExpectedVotes) {
  for (const unsigned stated : {0U, 4U}) {
    ClusterConfig config;
    config.discovery = Discovery{stated};
    apply_roster(config, roster_of("1"));
    QuorumJudge judge(config);
    EXPECT_FALSE(judge.judge(View{{}, {{NodeId{1}}}}, {}).quorate);
    for (const std::string_view ids : {"12", "123", "1234", "12345"}) {
      const ClusterConfig before = config;
      apply_roster(config, roster_of(ids));
      EXPECT_TRUE(only_discovers(before, config));
      EXPECT_FALSE(only_discovers(config, before));
      judge.set_config(config);
      EXPECT_EQ(judge.again().expected_votes, std::max<std::size_t>(stated, ids.size()));
    }
  }
}

ClusterConfig discovering_pair(std::string_view options) {
  return parse_corosync_conf(
             fmt::format("totem {{\ninterface {{\nbindnetaddr: 10.0.0.0\n}}\n}}\nquorum {{\nprovider: "
                         "corosync_votequorum\ntwo_node: 1\n{}\n}}\n",
                         options))
      .value();
}

// A reload applies the stored roster first, and then the longer one.
TEST(Roster, TwoNodeOutlastsTheTimeAlone) {
  for (const char* options : {"", "expected_votes: 1", "expected_votes: 2"}) {
    ClusterConfig config = discovering_pair(options);
    apply_roster(config, roster_of("1"));
    QuorumJudge judge(config);
    const View alone{{}, {{NodeId{1}}}}, both{{}, {{NodeId{1}}, {NodeId{2}}}};
    EXPECT_FALSE(judge.judge(alone, {}).quorate) << options;
    apply_roster(config, roster_of("12"));
    judge.set_config(config);
    EXPECT_TRUE(judge.judge(both, {}).quorate) << options;
    EXPECT_TRUE(judge.judge(alone, {}).quorate) << options;
  }
}

TEST(Roster, TurningTwoNodeOffIsAWarning) {
  Roster raised = roster_of("12");
  raised.cib_votes = 3;
  for (const Roster& roster : {roster_of("123"), raised}) {
    ClusterConfig config = discovering_pair("");
    apply_roster(config, roster);
    apply_roster(config, roster);
    EXPECT_FALSE(config.quorum.two_node);
    EXPECT_THAT(config.warnings,
                testing::ElementsAre(testing::ContainsRegex("two_node is off.* 3 expected")));
  }
}

TEST(StoredRoster, ThatOfRelease030OpensWhole) {
  const std::string stored = fixtures::of_release_030("nodes");
  const auto roster = parse_roster(stored, "nodes");
  ASSERT_TRUE(roster);
  EXPECT_EQ(roster->nodes.size(), 2U);
  EXPECT_EQ(to_text(*roster), stored);
}

TEST(StoredRoster, ThatOfRelease020OpensWhole) {
  const std::string stored = fixtures::content("../893dac9d/nodes");
  const auto roster = parse_roster(stored, "nodes");
  ASSERT_TRUE(roster);
  EXPECT_EQ(roster->nodes.size(), 2U);
  EXPECT_EQ(to_text(*roster), stored);
}

}  // namespace
}  // namespace systole::membership
