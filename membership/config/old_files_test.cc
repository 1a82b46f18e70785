// corosync.conf as Corosync 1 and 2 have it, and as it arrives from editors and web pages.
#include <gmock/gmock.h>

#include "membership/config/conf_tree.h"
#include "membership/config/config.h"

namespace systole::membership {
namespace {

ClusterConfig accepted(const std::string& text) {
  auto config = parse_corosync_conf(text);
  EXPECT_TRUE(config) << config.error().message;
  return config.value_or(ClusterConfig());
}

ClusterConfig with_quorum(unsigned count, const std::string& options, const std::string& of_each_node = "") {
  std::string text = "quorum {\n" + options + "\n}\nnodelist {\n";
  for (unsigned i = 1; i <= count; ++i)
    text +=
        fmt::format("node {{\nnodeid: {0}\nname: N{0}\nring0_addr: 10.0.0.{0}\n{1}\n}}\n", i, of_each_node);
  return accepted(text + "}\n");
}

TEST(OldCorosyncConf, PastedTextIsRead) {
  for (const std::string end : {"\r\n", "\r", " \u200b\n"}) {
    std::string text = "\xef\xbb\xbf";
    for (const char* line :
         {"totem\u00a0{ # the ring", "\u00a0\u3000token:\u00a05000 # ms", "}", "nodelist {", "node {",
          "ring0_addr: 10.0.0.1\t# eth1", "name: n1", "} # first", "}"})
      text += line + end;
    const ClusterConfig config = accepted(text);
    EXPECT_EQ(config.totem.token, Milliseconds(5000));
    EXPECT_EQ(config.nodes.at(0).name, "n1");
    EXPECT_THAT(config.warnings, testing::IsEmpty());
  }
}

TEST(OldCorosyncConf, Utf16IsReadEvenWithAStrayLastByte) {
  std::string text = "\xff\xfe";
  for (const char c : std::string_view("totem {\r\ncluster_name: caf\xe9\r\n}\r\nnodelist {\r\nnode {\r\n"
                                       "ring0_addr: 10.0.0.1\r\nname: n1\r\n}\r\n}\r\n"))
    text += {c, '\0'};
  for (const char* stray : {"", "\n"}) {
    const ConfTree tree(text + stray);
    EXPECT_TRUE(tree.syntax());
    EXPECT_THAT(tree.values("totem.cluster_name"), testing::ElementsAre("caf\u00e9"));
  }
}

TEST(OldCorosyncConf, MemberSectionsAreTheNodeList) {
  const ClusterConfig config = accepted(
      "compatibility: whitetank\ntotem {\nvsftype: none\nrrp_mode: active\ntransport: udpu\n"
      "interface {\nmember {\nmemberaddr: 10.0.0.2\n}\nmember {\nmemberaddr: 10.0.0.1\n}\nringnumber: 0\n}\n"
      "interface {\nringnumber: 1\nmember {\nmemberaddr: 10.1.0.2\n}\nmember {\nmemberaddr: "
      "10.1.0.1\n}\n}\n}\n"
      "amf {\nmode: disabled\n}\nservice {\nver: 0\nname: pacemaker\n}\naisexec {\nuser: root\n}\n");
  ASSERT_EQ(config.nodes.size(), 2U);
  EXPECT_EQ(config.nodes[0].id, NodeId{0x0a000001});
  EXPECT_THAT(config.nodes[0].addresses, testing::ElementsAre("10.0.0.1", "10.1.0.1"));
  EXPECT_EQ(config.nodes[0].naming, ConfiguredNode::Naming::kUnknown);
  EXPECT_THAT(config.warnings,
              testing::AllOf(testing::SizeIs(6), testing::Each(testing::HasSubstr("has no effect: "))));
}

TEST(OldCorosyncConf, WithoutNodesTheyAreDiscoveredOnlyByMulticast) {
  const std::string interface = "interface {\nbindnetaddr: 10.0.0.0\nmcastaddr: 239.1.1.1\n}\n}\n";
  const ClusterConfig config =
      accepted("totem {\n" + interface + "quorum {\nexpected_votes: 2\ntwo_node: 1\n}\n");
  EXPECT_EQ(config.discovery.value().stated_votes, 2U);
  EXPECT_TRUE(config.quorum.two_node);
  EXPECT_THAT(config.warnings, testing::IsEmpty());
  EXPECT_FALSE(parse_corosync_conf("totem {\ntransport: udpu\n" + interface));
}

TEST(OldCorosyncConf, IdsAreMadeOfResolvedNames) {
  const auto ids = [](const std::string& address_of_a) {
    ClusterConfig config = accepted("nodelist {\nnode {\nring0_addr: a\n}\nnode {\nring0_addr: b\n}\n}\n");
    const auto done = resolve_addresses(config, [&](const std::string& name) -> Result<std::string> {
      return name == "a" ? address_of_a : "10.0.0.1";
    });
    return done ? fmt::format("{}={:x}", config.nodes[0].name, raw(config.nodes[0].id))
                : done.error().message;
  };
  EXPECT_EQ(ids("10.0.0.2"), "b=a000001");
  EXPECT_THAT(ids("127.0.1.1"), testing::HasSubstr("line 2: node a has no nodeid"));
}

TEST(OldCorosyncConf, NamesMatchInAnyLetterCase) {
  EXPECT_EQ(find_self(with_quorum(2, ""), "n2.example.org", {}).value(), NodeId{2});
}

TEST(OldCorosyncConf, TwoNodeGivesWayAndKeepsWaitingForAll) {
  for (const ClusterConfig& config : {with_quorum(1, "two_node: 1"), with_quorum(3, "two_node: 1"),
                                      with_quorum(2, "two_node: 1\nexpected_votes: 3"),
                                      with_quorum(2, "two_node: 1\nauto_tie_breaker: 1")}) {
    EXPECT_FALSE(config.quorum.two_node);
    EXPECT_EQ(config.quorum.wait_for_all, true);
    EXPECT_THAT(config.warnings,
                testing::ElementsAre(testing::HasSubstr("line 2: option two_node has no effect")));
  }
  EXPECT_EQ(with_quorum(2, "two_node: 1\nexpected_votes: 1").quorum.expected_votes, 2U);
}

TEST(OldCorosyncConf, TwoNodeWithMoreThanTwoVotesIsAWarning) {
  EXPECT_THAT(with_quorum(2, "two_node: 1", "quorum_votes: 2").warnings,
              testing::ElementsAre(testing::HasSubstr("line 2: option two_node has no effect")));
}

TEST(OldCorosyncConf, AGroupBesideUnicastIsNamed) {
  for (const std::string line : {"mcastaddr: 239.1.1.1", "broadcast: yes"}) {
    EXPECT_THAT(
        accepted("totem {\ntransport: udpu\ninterface {\n" + line +
                 "\n}\n}\nnodelist {\nnode {\nring0_addr: 10.0.0.1\n}\n}\n")
            .warnings,
        testing::ElementsAre("line 4: option " + line.substr(0, line.find(':')) +
                             " has no effect: transport udpu uses unicast, so the line can be removed"));
  }
}

TEST(OldCorosyncConf, OtherQuorumOptionsThatCorosyncStartsWith) {
  EXPECT_FALSE(with_quorum(3, "last_man_standing: 1", "quorum_votes: 2").quorum.last_man_standing);
  EXPECT_FALSE(with_quorum(2, "expected_votes: 0").quorum.expected_votes);
  EXPECT_THAT(with_quorum(4, "auto_tie_breaker: 1\nauto_tie_breaker_node: 9 2").warnings,
              testing::ElementsAre(testing::HasSubstr("node 9 is not in the nodelist")));
}

}  // namespace
}  // namespace systole::membership
