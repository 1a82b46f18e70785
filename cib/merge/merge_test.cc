// The merge of three members' CIBs, for every combination of what they can state.
#include "cib/merge/merge.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>

namespace systole::cib {
namespace {

using Standing = Decision::Standing;
using Next = Decision::Next;
using Three = std::array<Statement, 3>;

Statements of_members(const Three& three) {
  return {{NodeId{1}, three[0]}, {NodeId{2}, three[1]}, {NodeId{3}, three[2]}};
}
RingId ring_number(std::uint64_t sequence) { return {sequence, NodeId{sequence == 0 ? 0U : 1U}}; }

// Stops at the first failure, so that it is not repeated a million times.
template <typename Check>
void for_each_three(const std::vector<Statement>& choices, bool ordered, Check holds) {
  for (std::size_t a = 0; a < choices.size(); ++a)
    for (std::size_t b = ordered ? 0 : a; b < choices.size(); ++b)
      for (std::size_t c = ordered ? 0 : b; c < choices.size(); ++c) {
        holds(Three{choices[a], choices[b], choices[c]});
        if (testing::Test::HasFailure()) FAIL() << "with the choices " << a << ", " << b << " and " << c;
      }
}

std::vector<Statement> cibs_of_one_cluster() {
  const std::vector<Stamp> stamps{
      {{0, 4, 0}, "a"}, {{0, 4, 0}, "b"}, {{0, 4, 7}, "a"}, {{0, 6, 0}, "a"}, {{1, 2, 0}, "a"}};
  const std::vector<MajorityMark> marks{{},
                                        {ring_number(4), 4},
                                        {ring_number(4), 6},
                                        {ring_number(8), 4},
                                        {ring_number(4), 6, Daemons::kEnough},
                                        {ring_number(8), 4, Daemons::kFew, {ring_number(2), 3}},
                                        {ring_number(8), 4, Daemons::kFew, {ring_number(6), 4}}};
  std::vector<Statement> all;
  for (const Stamp& stamp : stamps)
    for (const MajorityMark& mark : marks) all.push_back({stamp, mark});
  all.push_back({stamps[0], marks[1], ring_number(6)});
  return all;
}

// What a daemon of the previous release concludes in a view's first round.
struct Conclusion {
  NodeId source{};
  MajorityMark mark;
  MajorityMark::Place backing;
  bool second_round = false, status_outdated = false;
  bool operator==(const Conclusion&) const = default;
};

Conclusion conclusion_of_previous_release(const Three& three) {
  const auto rank = [&](const Statement& one) {
    MajorityMark mark;
    for (const Statement& other : three)
      if (other.stamp == one.stamp) mark = std::max(mark, other.mark);
    return std::tuple(one.stamp.version.admin_epoch, mark, one.stamp.version,
                      std::ranges::count(three, one.stamp, &Statement::stamp), one.stamp.digest);
  };
  const auto* const best = std::ranges::max_element(three, {}, rank);
  const Version& version = best->stamp.version;
  const MajorityMark mark = std::get<1>(rank(*best));
  Conclusion result{NodeId{static_cast<std::uint32_t>(best - three.begin() + 1)}, mark, mark.backed()};
  for (const Statement& one : three) {
    result.status_outdated |= one.missed_majority > mark.view;
    if (one.stamp.version.admin_epoch != version.admin_epoch) continue;
    if (one.mark.daemons != Daemons::kUncounted) result.backing = std::max(result.backing, one.mark.backed());
    result.second_round |= std::min(one.stamp.version.epoch, one.mark.epoch) > version.epoch;
  }
  result.second_round |= mark.daemons == Daemons::kFew && result.backing > mark.backed();
  result.second_round &= std::get<3>(rank(*best)) < 3;
  return result;
}

Conclusion conclusion_of(const Decision& decision) {
  return {decision.source, decision.mark, decision.backing, decision.next == Next::kAnswer,
          decision.status_outdated};
}

Allegiance allegiance_to(std::string id, bool running = false, bool label_matches = true,
                         bool lists_nodes = true) {
  return {{std::move(id), true, {"name", ""}},
          running,
          label_matches,
          lists_nodes,
          true,
          "new",
          std::nullopt,
          true,
          7};
}
Allegiance blank_allegiance(bool running = false) {
  return {{"fresh", false, {"name", ""}}, running, true, true, true, "new", std::nullopt, true, 7};
}

TEST(MergeOfThree, WithinOneClusterTheRankingIsThatOfThePreviousRelease) {
  for_each_three(cibs_of_one_cluster(), false, [](Three three) {
    const Conclusion expected = conclusion_of_previous_release(three);
    // A node that has been off still has the former cluster_uuid.
    three[0].allegiance = allegiance_to("x", false, false);
    three[1].allegiance = allegiance_to("x", true);
    three[2].allegiance = allegiance_to("x");
    const Decision decision = decide(of_members(three), {});
    EXPECT_EQ(conclusion_of(decision), expected);
    for (const auto& [node, member] : decision.members) EXPECT_EQ(member.standing, Standing::kOwn);
    EXPECT_EQ(decide(of_members(three), {.first_round = false}).next, Next::kAgree);
  });
}

// Two clusters with ids, one as release 0.3.0 stored it, and blank nodes, each early and late in its ring.
std::vector<Statement> cibs_of_several_clusters() {
  std::vector<Statement> all;
  for (const std::uint64_t view : {4U, 40U}) {
    for (const bool running : {false, true}) {
      all.push_back({{{0, 2, 0}, "blank"}, {ring_number(view + 1), 2}, {}, blank_allegiance(running)});
      for (const std::string id : {"x", "y", ""})
        for (const bool label_matches : {false, true})
          for (const bool lists_nodes : {false, true})
            all.push_back({{{0, view, 0}, "of " + id},
                           {ring_number(view), view},
                           {},
                           allegiance_to(id, running, label_matches, lists_nodes)});
    }
  }
  return all;
}

void check_choice_of_cluster(const Three& three) {
  const Statements statements = of_members(three);
  const Decision decision = decide(statements, {});
  const Statement& winner = statements.at(decision.source);
  const Allegiance& chosen = winner.allegiance.value();
  const auto any = [&](auto is) {
    return std::ranges::any_of(three, [&](const Statement& s) { return is(*s.allegiance); });
  };

  if (any([](const Allegiance& a) { return a.identity.counts && a.running; })) {
    EXPECT_TRUE(chosen.identity.counts && decision.running) << "a running cluster has lost its configuration";
  }
  if (any([](const Allegiance& a) { return a.identity.counts && a.label_matches; })) {
    EXPECT_TRUE(chosen.identity.counts) << "blank nodes have outranked a configuration of their name";
  }
  if (any([](const Allegiance& a) { return !a.identity.counts && a.running; }) &&
      !any([](const Allegiance& a) { return a.identity.counts && (a.label_matches || a.running); })) {
    EXPECT_FALSE(chosen.identity.counts) << "a blank cluster has taken the configuration of another name";
  }
  EXPECT_FALSE(decision.identity.value().id.empty()) << "a majority has given no id";
  for (const auto& [node, statement] : statements) {
    const ClusterIdentity& identity = statement.allegiance.value().identity;
    const Decision::Member& member = decision.members.at(node);
    const bool has_ids = !identity.id.empty() && !chosen.identity.id.empty();
    if (!identity.counts || (has_ids && identity.id == chosen.identity.id)) {
      if (identity.counts && !statement.allegiance->lists_nodes) continue;  // It may have run by itself.
      EXPECT_EQ(member.standing, Standing::kOwn) << "the cluster takes itself for foreign";
    } else if (has_ids || !chosen.identity.counts) {
      EXPECT_NE(member.standing, Standing::kOwn) << "another cluster's configuration is not set aside";
      EXPECT_FALSE(member.answers()) << "another cluster may win the second round";
    }
  }
  const Decision reversed = decide(of_members({three[2], three[0], three[1]}), {});
  EXPECT_EQ(reversed.stamp, decision.stamp) << "the nodes' ids decide";
}

TEST(MergeOfThree, TheChoiceOfAClusterKeepsItsPromises) {
  for_each_three(cibs_of_several_clusters(), false, check_choice_of_cluster);
}

Statement cib_of(const Allegiance& allegiance, std::uint64_t view) {
  return {{{0, 9, 0}, allegiance.identity.id + std::to_string(view)}, {ring_number(view), 9}, {}, allegiance};
}

TEST(MergeOfClusters, TheNameDecidesBeforeTheNumberOfNodesAndThatBeforeTheRanking) {
  const auto choose = [](const Three& three) { return decide(of_members(three), {}); };
  for (const bool running : {false, true}) {
    const Statement other_name = cib_of(allegiance_to("y", running, false, false), 40);
    const Decision by_name = choose({other_name, other_name, cib_of(allegiance_to("x", running), 4)});
    EXPECT_EQ(by_name.identity.value().id, "x");
    EXPECT_EQ(by_name.members.at(NodeId{1}).standing, Standing::kForeign);

    const Statement own = cib_of(allegiance_to("x", running), 4);
    const Decision by_nodes = choose({cib_of(allegiance_to("y", running, true, false), 40), own, own});
    EXPECT_EQ(by_nodes.identity.value().id, "x");
    EXPECT_EQ(by_nodes.members.at(NodeId{1}).standing, Standing::kForeign);

    const Decision tie =
        choose({cib_of(allegiance_to("x", running, true, false), 4),
                cib_of(allegiance_to("y", running, true, false), 40), cib_of(blank_allegiance(), 80)});
    EXPECT_EQ(tie.identity.value().id, "y");
    EXPECT_EQ(tie.members.at(NodeId{1}).standing, Standing::kRival);
  }
}

TEST(MergeOfClusters, NodesThatMissedTheUpgradeDoNotWinByTheirNumber) {
  const Statement outdated = cib_of(allegiance_to(""), 4);
  const Decision decision = decide(of_members({outdated, outdated, cib_of(allegiance_to("x"), 40)}), {});
  EXPECT_EQ(decision.source, NodeId{3});
  EXPECT_EQ(decision.members.at(NodeId{1}).standing, Standing::kOwn);
}

TEST(MergeOfThree, AFileIsLoadedOnlyAtAWholeStartIfAllHaveItOrItAloneHasTheHighestVersion) {
  const std::vector<std::optional<Stamp>> files{
      std::nullopt, Stamp{{0, 3, 0}, "older"}, Stamp{{0, 9, 0}, "edited"},
      Stamp{{0, 9, 0}, "edited otherwise"}, Stamp{{0, 12, 0}, "newer"}};
  std::vector<Statement> choices;
  for (const auto& file : files)
    for (const int situation : {0, 1, 2}) {
      Statement& statement = choices.emplace_back(cib_of(allegiance_to("x", situation == 1), 4));
      statement.allegiance->sees_majority = situation != 2;
      statement.allegiance->file = file;
    }
  for_each_three(choices, true, [](const Three& three) {
    const auto holders = [&](const char* digest) {
      return std::ranges::count_if(three, [&](const Statement& s) {
        return s.allegiance->file && s.allegiance->file->digest == digest;
      });
    };
    const bool starts = std::ranges::all_of(
        three, [](const Statement& s) { return !s.allegiance->running && s.allegiance->sees_majority; });
    std::string expected;
    if (holders("older") == 3) expected = "older";
    if ((holders("edited") > 0) != (holders("edited otherwise") > 0))
      expected = holders("edited") > 0 ? "edited" : "edited otherwise";
    if (holders("newer") > 0) expected = "newer";
    const Statements statements = of_members(three);
    const Decision decision = decide(statements, {});
    const bool loads = decision.next == Next::kLoadFile;
    EXPECT_EQ(loads ? statements.at(decision.file_holder).allegiance->file->digest : "",
              starts ? expected : "");
  });
}

}  // namespace
}  // namespace systole::cib
