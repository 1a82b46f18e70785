#include "membership/config/conf_tree.h"

#include <gmock/gmock.h>

#include "membership/config/config.h"

namespace systole::membership {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(ConfTree, EntriesKnowTheirLines) {
  const ConfTree tree("# ours\nnodelist {\n  node {\n\n    name: a\n  }\n  node {\n    name: b\n  }\n}\n");
  const std::vector<const ConfEntry*> nodes = tree.sections("nodelist.node");
  ASSERT_EQ(nodes.size(), 2U);
  EXPECT_EQ(nodes[0]->line, 3U);
  EXPECT_EQ(nodes[0]->entries.at(0).line, 5U);
  EXPECT_EQ(nodes[0]->closing_line, 6U);
  EXPECT_THAT(tree.values("nodelist.node.name"), ElementsAre("a", "b"));
  EXPECT_THAT(tree.values("nodelist.node"), testing::IsEmpty());
}

// crm report must find the key to hide also in a file with which the daemon does not start.
TEST(ConfTree, ABrokenFileIsReadAsFarAsItCanBe) {
  const ConfTree tree("totem: {\n  nonsense\n  key: secret\n");
  EXPECT_THAT(tree.syntax().error().message, HasSubstr("line 1: \"totem:\" is not a section's name"));
  EXPECT_THAT(tree.values("totem.key"), ElementsAre("secret"));
}

// Members of all releases must read the same names: the cluster's is in every frame, and a node's in the CIB.
TEST(ConfTree, AHashIsPartOfANodesNameAndOfTheClusters) {
  const auto config = parse_corosync_conf(
      "totem {\ncluster_name: web # live\n}\nnodelist {\nnode {\nname: n1 # rack 4\nring0_addr: 10.0.0.1\n}\n"
      "node {\nname: n#2\nring0_addr: 10.0.0.2\n}\n}\nquorum {\ntwo_node: 1\n}\n");
  ASSERT_TRUE(config) << config.error().message;
  EXPECT_EQ(config->nodes[0].name, "n1 # rack 4");
  EXPECT_EQ(config->nodes[1].name, "n#2");
  EXPECT_EQ(config->totem.cluster_name, "web # live");
  EXPECT_THAT(config->warnings,
              ElementsAre(HasSubstr("line 2: the # and what follows it are part of the value"),
                          HasSubstr("line 6: the # and what follows it are part of the value of name")));
}

TEST(ConfTree, EditsFollowTheLayoutOfTheFile) {
  ConfTree tree("totem {\r\n\ttoken:  1000\t# ms\r\n\tjoin: # unset\r\n}\r\nnodelist {\r\n}");
  tree.set("totem.token", "30000");
  tree.set("totem.join", "60");
  tree.append("nodelist", {.name = "node", .entries = {{"name", "a"}}});
  tree.set("quorum.two_node", "1");
  EXPECT_EQ(tree.text(),
            "totem {\r\n\ttoken:  30000\t# ms\r\n\tjoin: 60 # unset\r\n}\r\n"
            "nodelist {\r\n\tnode {\r\n\t\tname: a\r\n\t}\r\n}\r\n"
            "\r\nquorum {\r\n\ttwo_node: 1\r\n}\r\n");
}

}  // namespace
}  // namespace systole::membership
