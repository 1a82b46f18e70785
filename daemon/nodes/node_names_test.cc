#include "daemon/nodes/node_names.h"

#include <gmock/gmock.h>

namespace systole::daemon {
namespace {

using NameById = std::map<NodeId, std::string>;

cib::Document cib_with(const NameById& entered, const NameById& joined = {}) {
  cib::Document document = cib::Document::empty();
  const auto add = [](pugi::xml_node parent, const char* element, const NameById& names) {
    for (const auto& [id, name] : names) {
      pugi::xml_node node = parent.append_child(element);
      node.append_attribute("id") = raw(id);
      node.append_attribute("uname") = name.c_str();
      node.append_attribute("join") = "member";
    }
  };
  add(document.section("nodes"), "node", entered);
  add(document.section("status"), "node_state", joined);
  return document;
}

constexpr NodeId kOne{1}, kTwo{2};

membership::ClusterConfig started_as(const std::string& host, const NameById& entered) {
  auto config = membership::parse_corosync_conf(
                    "nodelist {\nnode {\nnodeid: 1\nring0_addr: 10.0.0.1\n}\n"
                    "node {\nnodeid: 2\nring0_addr: 10.0.0.2\n}\n}\n")
                    .value();
  name_at_start(config, kOne, host, cib_with(entered));
  return config;
}

TEST(NodeNames, ANodeTakesItsHostsNameUnlessTheCibCallsItByItsAddress) {
  EXPECT_EQ(started_as("n1", {}).nodes[0].name, "n1");
  EXPECT_EQ(started_as("n1", {{kOne, "10.0.0.1"}}).nodes[0].name, "10.0.0.1");
  EXPECT_EQ(started_as("N1", {{kOne, "n1"}}).nodes[0].name, "n1");
  EXPECT_EQ(started_as("n1", {{kOne, "other"}}).nodes[0].name, "n1");
  EXPECT_EQ(started_as("localhost.localdomain", {}).nodes[0].name, "10.0.0.1");
}

TEST(NodeNames, APeersJoinOutranksItsEntry) {
  const auto config = started_as("n1", {{kTwo, "old"}});
  EXPECT_EQ(config.nodes[1].name, "old");
  EXPECT_THAT(new_names(config, kOne, cib_with({{kTwo, "restored"}})), testing::IsEmpty());
  EXPECT_EQ(new_names(config, kOne, cib_with({{kTwo, "old"}}, {{kTwo, "n2"}})), (NameById{{kTwo, "n2"}}));
}

TEST(NodeNames, NoTwoNodesGetOneName) {
  const auto config = started_as("n1", {{kTwo, "N1"}});
  EXPECT_EQ(config.nodes[1].naming, membership::ConfiguredNode::Naming::kUnknown);
  EXPECT_THAT(new_names(config, kOne, cib_with({}, {{kTwo, "n1"}})), testing::IsEmpty());
  EXPECT_THAT(name_conflict(config, kOne, cib_with({}, {{kTwo, "n1"}})),
              testing::HasSubstr("is called n1 too"));
  EXPECT_EQ(name_conflict(config, kOne, cib_with({}, {{kOne, "n1"}, {kTwo, "n1"}})), "");
}

}  // namespace
}  // namespace systole::daemon
