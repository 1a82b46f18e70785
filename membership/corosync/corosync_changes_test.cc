#include "membership/corosync/corosync_changes.h"

#include <gtest/gtest.h>

namespace systole::membership {
namespace {

ClusterConfig config_of(const std::vector<std::uint32_t>& ids) {
  ClusterConfig config;
  config.provider = Provider::kCorosync;
  for (const std::uint32_t id : ids) {
    ConfiguredNode node;
    node.id = NodeId{id};
    node.name = fmt::format("n{}", id);
    config.nodes.push_back(node);
  }
  return config;
}

View view_of(const std::vector<std::uint32_t>& ids) {
  View view{{1, NodeId{1}}, {}};
  for (const std::uint32_t id : ids) view.members.push_back({NodeId{id}, Incarnation{1}});
  return view;
}

std::string refusal(const ClusterConfig& next, const std::set<NodeId>& in_use, const View& view) {
  const auto may = may_follow(config_of({1, 2, 3}), next, in_use, view, NodeId{1});
  return may ? "" : may.error().message;
}

TEST(CorosyncChanges, ARunningNodeFollowsWhereItCan) {
  const View two = view_of({1, 2});
  EXPECT_EQ(refusal(config_of({1, 2, 3, 4}), node_ids(config_of({1, 2, 3, 4})), two), "");
  EXPECT_EQ(refusal(config_of({1, 2}), {}, two), "");  // Corosync tells no list.
  EXPECT_NE(refusal(config_of({1, 2, 3, 4}), node_ids(config_of({1, 2, 3})), two).find("uses 1 2 3:"),
            std::string::npos);
  EXPECT_NE(refusal(config_of({1, 3}), {}, two).find("n2 is removed"), std::string::npos);
  EXPECT_NE(refusal(config_of({2, 3}), {}, two).find("this node is removed"), std::string::npos);
  ClusterConfig other = config_of({1, 2, 3});
  other.totem.cluster_name = "other";
  EXPECT_NE(refusal(other, {}, two).find("cluster_name"), std::string::npos);
}

// Reads that come while one is under way make one more afterwards; only who asked here is the proposer.
TEST(CorosyncChanges, OneAfterTheOther) {
  CorosyncChanges changes(Logger(), NodeId{1});
  ClusterConfig now = config_of({1});
  const ClusterConfig next = config_of({1, 2});
  std::vector<RingChange> prepare;
  std::vector<std::pair<NodeId, bool>> changed;
  Membership::Handler handler;
  handler.prepare = [&](const RingChange& change) { prepare.push_back(change); };
  handler.changed = [&](const RingChange& change, const Result<void>& outcome) {
    changed.emplace_back(change.proposer, outcome.has_value());
  };
  changes.begin(handler);
  changes.asked_here();
  changes.begin(handler);
  changes.begin(handler);
  ASSERT_EQ(prepare.size(), 1U);
  changes.end(prepare[0].id + 7, {}, &next, now, handler);  // Of another change.
  EXPECT_EQ(now.nodes.size(), 1U);
  changes.end(prepare[0].id, fail(Errc::kInvalidConfig, "no"), nullptr, now, handler);
  EXPECT_EQ(now.nodes.size(), 1U);
  ASSERT_EQ(prepare.size(), 2U);
  changes.end(prepare[1].id, {}, &next, now, handler);
  EXPECT_EQ(now.nodes.size(), 2U);
  EXPECT_EQ(prepare.size(), 2U);
  EXPECT_EQ(changed, (std::vector<std::pair<NodeId, bool>>{{NodeId{}, false}, {NodeId{1}, true}}));
}

}  // namespace
}  // namespace systole::membership
