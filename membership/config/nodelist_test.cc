#include "membership/config/nodelist.h"

#include <gtest/gtest.h>

namespace systole::membership {
namespace {

ClusterConfig listing(const std::vector<unsigned>& ids) {
  ClusterConfig config;
  for (const unsigned id : ids)
    config.nodes.push_back({NodeId{id}, fmt::format("n{}", id), {fmt::format("10.0.0.{}", id)}, 1});
  return config;
}

std::optional<Nodelist> as_received(const ClusterConfig& config) {
  Bytes bytes;
  encode_nodelist(bytes, config);
  return decode_nodelist(bytes);
}

// What nodes 1 and 2, which are members and list 1 to 3, make of it.
std::string taken_from(const ClusterConfig& newer) {
  const auto next = with_newer_nodes(listing({1, 2, 3}), as_received(newer).value(),
                                     {{NodeId{1}, Incarnation{1}}, {NodeId{2}, Incarnation{1}}});
  std::string text;
  for (const ConfiguredNode& node : next.value_or(ClusterConfig()).nodes)
    text += fmt::format("{}={} ", node.name, fmt::join(node.addresses, ","));
  return text;
}

TEST(Nodelist, NodesThatAreNewOrHaveMovedAreTakenAndMembersStay) {
  EXPECT_EQ(taken_from(listing({1, 2, 4})), "n1=10.0.0.1 n2=10.0.0.2 n4=10.0.0.4 ");
  ClusterConfig moved = listing({1, 2, 3});
  for (ConfiguredNode& node : moved.nodes)
    node.addresses = {fmt::format("10.9.0.{}", raw(node.id)), "10.8.0.1"};
  EXPECT_EQ(taken_from(moved), "n1=10.0.0.1 n2=10.0.0.2 n3=10.9.0.3 ");
}

TEST(Nodelist, NothingIsTakenThatAdmitsNobodyOrContradictsAMember) {
  EXPECT_EQ(taken_from(listing({1, 2, 3})), "");
  EXPECT_EQ(taken_from(listing({1, 2})), "");
  EXPECT_EQ(taken_from(listing({1, 3, 4})), "");
  ClusterConfig twins = listing({1, 2, 4});
  twins.nodes[1].name = "renamed";
  twins.nodes[2].name = "n2";
  EXPECT_EQ(taken_from(twins), "");
}

TEST(Nodelist, AMalformedOneIsRefused) {
  EXPECT_FALSE(as_received(listing({2, 1})));
  EXPECT_FALSE(as_received(listing({0, 1})));
  ClusterConfig config = listing({1, 2});
  Bytes bytes;
  encode_nodelist(bytes, config);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(decode_nodelist(ByteView(bytes).first(size)));
  config.nodes[1].name = "n2\n";
  EXPECT_FALSE(as_received(config));
}

}  // namespace
}  // namespace systole::membership
