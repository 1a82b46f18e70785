#include "membership/config/config.h"

#include <gtest/gtest.h>

#include <random>

namespace systole::membership {
namespace {

constexpr std::string_view kGood = R"(# Two nodes
totem {
    version: 2
    cluster_name: web
    transport: udpu
    token: 2000
    interface {
        linknumber: 0
        mcastport: 5407
    }
}
nodelist {
    node {
        ring0_addr: 192.0.2.2
        ring1_addr: 198.51.100.2
        name: node2
        nodeid: 2
    }
    node {
        ring0_addr: 192.0.2.1
        ring1_addr: 198.51.100.1
        nodeid: 1
        quorum_votes: 3
    }
}
quorum {
    provider: corosync_votequorum
    expected_votes: 4
    wait_for_all: 1
}
logging {
    to_logfile: yes
    logfile: /var/log/cluster/corosync.log
    debug: on
}
)";

std::string nodes(const std::string& extra = "") {
  return "nodelist {\nnode {\nnodeid: 1\nring0_addr: 10.0.0.1\n}\n}\n" + extra;
}

TEST(CorosyncConf, ReadsWhatACorosyncAdministratorWrites) {
  const auto config = parse_corosync_conf(kGood);
  ASSERT_TRUE(config) << config.error().message;
  EXPECT_EQ(config->totem.cluster_name, "web");
  EXPECT_EQ(config->totem.token, Milliseconds(2000));
  EXPECT_EQ(config->port_of(0), 5407);
  EXPECT_EQ(config->port_of(1), 5408);
  EXPECT_EQ(config->links(), 2U);
  ASSERT_EQ(config->nodes.size(), 2U);
  EXPECT_EQ(config->nodes[0].id, NodeId{1});
  EXPECT_EQ(config->nodes[0].name, "192.0.2.1");
  EXPECT_EQ(config->nodes[0].votes, 3U);
  EXPECT_EQ(config->nodes[1].name, "node2");
  EXPECT_EQ(config->nodes[1].addresses[1], "198.51.100.2");
  EXPECT_EQ(config->quorum.expected_votes, 4U);
  EXPECT_EQ(config->quorum.wait_for_all, true);
  EXPECT_EQ(config->log_file, "/var/log/cluster/corosync.log");
  EXPECT_TRUE(config->debug);
  EXPECT_TRUE(config->warnings.empty()) << config->warnings[0];
  EXPECT_NE(config->find("node2"), nullptr);
  EXPECT_EQ(config->find(NodeId{7}), nullptr);
}

TEST(CorosyncConf, UnknownOptionsAreWarningsWithTheirLine) {
  const auto config = parse_corosync_conf(nodes("totem {\ntokn: 5\n}\nfoo {\n}\nquorum {\nvotes: 1\n}\n"));
  ASSERT_TRUE(config) << config.error().message;
  ASSERT_EQ(config->warnings.size(), 3U);
  EXPECT_NE(config->warnings[0].find("line 8"), std::string::npos) << config->warnings[0];
  EXPECT_NE(config->warnings[0].find("tokn"), std::string::npos);
  EXPECT_NE(config->warnings[1].find("foo"), std::string::npos);
  EXPECT_NE(config->warnings[2].find("votes"), std::string::npos);
}

TEST(CorosyncConf, DebiansFileHasNoUnknownOptions) {
  const auto config = parse_corosync_conf(
      nodes("totem {\ncrypto_cipher: aes256\ncrypto_hash: sha256\ncrypto_model: openssl\n}\n"
            "logging {\nfileline: off\nto_stderr: yes\nto_logfile: yes\nlogfile: /var/log/c.log\n"
            "to_syslog: yes\ndebug: off\nlogger_subsys {\nsubsys: QUORUM\ndebug: off\n}\n}\n"));
  ASSERT_TRUE(config) << config.error().message;
  EXPECT_TRUE(config->warnings.empty()) << config->warnings[0];
  EXPECT_EQ(config->totem.transport, "knet");
}

TEST(CorosyncConf, EachTargetOfTheLogIsSwitchedByItself) {
  const auto targets = [](const std::string& logging) {
    const auto config = parse_corosync_conf(nodes("logging {\nlogfile: /l\n" + logging + "}\n"));
    return (config->log_file.empty() ? "" : "file ") + std::string(config->log_to_stderr ? "stderr " : "") +
           (config->log_to_syslog ? "syslog " : "");
  };
  EXPECT_EQ(targets(""), "stderr ");
  EXPECT_EQ(targets("to_stderr: yes\nto_logfile: yes\nto_syslog: yes\n"), "file stderr syslog ");
  EXPECT_EQ(targets("to_logfile: yes\n"), "file stderr syslog ");
  EXPECT_EQ(targets("to_stderr: no\n"), "syslog ");
  EXPECT_EQ(targets("to_syslog: no\n"), "stderr ");
  EXPECT_EQ(targets("to_stderr: no\nto_logfile: yes\nto_syslog: no\n"), "file ");
}

TEST(CorosyncConf, ATieBreakerThatIsNotSwitchedOnIsAWarning) {
  const auto warnings = [](const std::string& quorum) {
    return parse_corosync_conf(nodes("quorum {\nauto_tie_breaker_node: lowest\n" + quorum + "}\n"))->warnings;
  };
  ASSERT_EQ(warnings("").size(), 1U);
  EXPECT_NE(warnings("")[0].find("line 8: option auto_tie_breaker_node has no effect"), std::string::npos);
  EXPECT_TRUE(warnings("auto_tie_breaker: 1\n").empty());
}

struct Bad {
  std::string text, part;  // The error's message contains it.
};
class BadCorosyncConf : public ::testing::TestWithParam<Bad> {};

TEST_P(BadCorosyncConf, IsRefusedWithItsLineAndARemedy) {
  const auto config = parse_corosync_conf(GetParam().text);
  ASSERT_FALSE(config);
  EXPECT_EQ(config.error().code, Errc::kInvalidConfig);
  EXPECT_NE(config.error().message.find(GetParam().part), std::string::npos) << config.error().message;
}

INSTANTIATE_TEST_SUITE_P(
    Table, BadCorosyncConf,
    ::testing::Values(
        Bad{"", "lists no nodes"}, Bad{"totem {\n", "line 1: section totem is not closed"},
        Bad{"}\n", "line 1: unmatched closing brace"}, Bad{"token: 1000\n", "line 1: token is not inside"},
        Bad{"totem {\nhello\n}\n", "line 2"}, Bad{"{\n}\n", "line 1: a section needs a name"},
        Bad{"to tem {\n}\n", "line 1"}, Bad{"totem {\n: 5\n}\n", "line 2: there is no key"},
        Bad{std::string("totem {\nto\0ken: 5\n}\n", 18), "line 2: the file contains a zero byte"},
        Bad{"a {\nb {\nc {\nd {\ne {\n", "line 5: sections are nested"},
        Bad{nodes("totem {\nversion: 3\n}\n"), "line 8: version"},
        Bad{nodes("totem {\ntoken: soon\n}\n"),
            "line 8: token: invalid value \"soon\": use a whole number from 100"},
        Bad{nodes("totem {\ntoken: 10\n}\n"), "line 8"}, Bad{nodes("totem {\ntoken: -5\n}\n"), "line 8"},
        Bad{nodes("totem {\ntoken: 99999999999999999999999\n}\n"), "line 8"},
        Bad{nodes("totem {\ntoken:\n}\n"), "line 8"}, Bad{nodes("totem {\ntoken: 1000ms\n}\n"), "line 8"},
        Bad{nodes("totem {\nnetmtu: 64\n}\n"), "line 8: netmtu"},
        Bad{nodes("totem {\nwindow_size: 0\n}\n"), "line 8: window_size"},
        Bad{nodes("totem {\ntransport: carrier_pigeon\n}\n"), "use udpu"},
        Bad{nodes("totem {\ncrypto_cipher: rot13\n}\n"),
            "line 8: crypto_cipher \"rot13\" is not known: use none, aes256, aes192, aes128"},
        Bad{nodes("totem {\ncrypto_hash: sha3\n}\n"), "line 8: crypto_hash"},
        Bad{nodes("totem {\ncrypto_model: rsa\n}\n"), "line 8: crypto_model"},
        Bad{nodes("totem {\nconsensus: 40\n}\n"), "consensus"},
        Bad{nodes("totem {\ntoken: 500\ntoken_retransmit: 600\n}\n"), "token_retransmit"},
        Bad{nodes("totem {\ninterface {\nmcastport: 70000\n}\n}\n"), "line 9"},
        Bad{nodes("totem {\ninterface {\nttl: 256\n}\n}\n"), "line 9: ttl"},
        Bad{nodes("totem {\ninterface {\nlinknumber: 9\n}\n}\n"), "line 9"},
        Bad{nodes("totem {\ninterface {\nmember {\n"), "not closed"},
        Bad{"nodelist {\nnode {\nring0_addr: a\n}\n}\ntotem {\ntransport: knet\n}\n",
            "line 2: this node has no nodeid"},
        Bad{"nodelist {\nnode {\nnodeid: 1\n}\n}\n", "line 2: this node has no ring0_addr"},
        Bad{"nodelist {\nnode {\nnodeid: 0\nring0_addr: a\n}\n}\n", "line 3: nodeid"},
        Bad{"nodelist {\nnode {\nnodeid: 4294967296\nring0_addr: a\n}\n}\n", "line 3"},
        Bad{"nodelist {\nnode {\nnodeid: 1\nnodeid: 2\nring0_addr: a\n}\n}\n", "line 4"},
        Bad{"nodelist {\nnode {\nnodeid: 1\nring0_addr: a b\n}\n}\n", "line 4"},
        Bad{"nodelist {\nnode {\nnodeid: 1\nring0_addr: 10.77.0.333\n}\n}\n",
            "line 4: ring0_addr: \"10.77.0.333\""},
        Bad{"nodelist {\nnode {\nnodeid: 1\nring0_addr: a\nring1_addr: fe80:::1\n}\n}\n",
            "line 5: ring1_addr"},
        Bad{"nodelist {\nnode {\nnodeid: 1\nringx_addr: a\n}\n}\n", "line 4"},
        Bad{"nodelist {\nnode {\nnodeid: 1\nring99_addr: a\n}\n}\n", "line 4"},
        Bad{"nodelist {\nnodeid: 1\n}\n", "line 2: nodeid belongs in a node"},
        Bad{"nodelist {\nnode {\nnodeid: 1\nring0_addr: a\n}\nnode {\nnodeid: 1\nring0_addr: b\n}\n}\n",
            "line 6: nodeid 1"},
        Bad{"nodelist {\nnode {\nnodeid: 1\nring0_addr: a\n}\nnode {\nnodeid: 2\nring0_addr: a\nname: "
            "b\n}\n}\n",
            "line 6: ring0_addr a"},
        Bad{"nodelist {\nnode {\nnodeid: 1\nname: x\nring0_addr: a\n}\nnode {\nnodeid: 2\nname: "
            "x\nring0_addr: b\n}\n}\n",
            "the name x"},
        Bad{nodes("quorum {\nprovider: mine\n}\n"), "use corosync_votequorum"},
        Bad{nodes("quorum {\nauto_tie_breaker_node: 1 x\n}\n"), "line 8"},
        Bad{nodes("quorum {\nlast_man_standing_window: 0\n}\n"), "line 8"},
        Bad{nodes("quorum {\ntwo_node: perhaps\n}\n"), "neither yes nor no"},
        Bad{"nodelist {\nnode {\nnodeid: 1\nring0_addr: a\nquorum_votes: 0\n}\n}\n", "no node has a vote"},
        Bad{nodes("logging {\nlogfile: here.log\n}\n"), "absolute path"},
        Bad{std::string((1 << 20) + 1, '#'), "is it the right file"}));

TEST(CorosyncConf, AddressesHaveOneSpelling) {
  const auto config = parse_corosync_conf(
      "totem {\ntransport: udp\ninterface {\nmcastaddr: FF15::0077\n}\n}\nnodelist {\nnode {\nnodeid: "
      "1\nring0_addr: FD00:77::1\nring1_addr: FE80:0:0:0:0:0:0:1%eth0\n}\nnode {\nnodeid: 2\nring0_addr: "
      "fd00:0077:0:0:0:0:0:2\nring1_addr: Beta\n}\n}\n");
  ASSERT_TRUE(config) << config.error().message;
  EXPECT_EQ(config->nodes[0].addresses, (std::vector<std::string>{"fd00:77::1", "fe80::1%eth0"}));
  EXPECT_EQ(config->nodes[1].addresses, (std::vector<std::string>{"fd00:77::2", "Beta"}));
  EXPECT_EQ(config->group_address(0), "ff15::77");
}

// Corosync has no value 0 for it: paths' sizes are always asked for.
TEST(CorosyncConf, AnIntervalOfZeroBetweenChecksOfPacketSizesIsTheDefault) {
  const auto config = parse_corosync_conf(nodes("totem {\nknet_pmtud_interval: 0\n}\n"));
  ASSERT_TRUE(config) << config.error().message;
  EXPECT_EQ(config->totem.pmtud_interval, Seconds(30));
}

TEST(CorosyncConf, TheFirstLinkMayHaveBeenRemoved) {
  const auto config = parse_corosync_conf(
      "nodelist {\nnode {\nnodeid: 1\nring1_addr: 10.1.0.1\nring2_addr: 10.2.0.1\n}\n}\n");
  ASSERT_TRUE(config) << config.error().message;
  EXPECT_EQ(config->nodes[0].addresses, (std::vector<std::string>{"", "10.1.0.1", "10.2.0.1"}));
  EXPECT_EQ(config->nodes[0].name, "10.1.0.1");
  EXPECT_EQ(config->port_of(1), 5406);
}

TEST(CorosyncConf, WithUdpuANodesIdIsItsIPv4AddressUnlessItHasOne) {
  const auto ids = [](const std::string& totem, const std::string& address) -> std::string {
    const auto config =
        parse_corosync_conf("totem {\n" + totem + "}\nnodelist {\nnode {\nring0_addr: " + address +
                            "\n}\nnode {\nnodeid: 7\nring0_addr: 10.0.0.7\n}\n}\n");
    if (!config) return config.error().message;
    return fmt::format("{} {}", raw(config->nodes[0].id), raw(config->nodes[1].id));
  };
  EXPECT_EQ(ids("transport: udpu\n", "10.77.0.1"), "7 172818433");
  EXPECT_EQ(ids("transport: udp\n", "192.168.0.1"), "7 3232235521");
  EXPECT_EQ(ids("transport: udp\nclear_node_high_bit: yes\n", "192.168.0.1"), "7 1084751873");
  EXPECT_NE(ids("transport: udpu\n", "fd00::1").find("no numeric IPv4 ring0_addr"), std::string::npos);
  EXPECT_NE(ids("transport: knet\n", "10.77.0.1").find("has no nodeid"), std::string::npos);
}

TEST(CorosyncConf, WarnsOfAnInvalidValueThatDoesNotStopTheStart) {
  for (const std::string line : {"clear_node_high_bit: 1", "nodeid: one"}) {
    const auto config = parse_corosync_conf(
        "totem {\n" + line + "\n}\nnodelist {\nnode {\nnodeid: 7\nring0_addr: 10.0.0.7\n}\n}\n");
    ASSERT_TRUE(config) << line;
    EXPECT_TRUE(std::ranges::any_of(config->warnings, [](const std::string& warning) {
      return warning.find("its value must be") != std::string::npos;
    })) << line;
  }
}

TEST(CorosyncConf, SurvivesAnyBytes) {
  std::minstd_rand random(1);
  const std::string alphabet = "totem{}nodelist: \n\n#ring0_addr1";
  for (int round = 0; round < 3000; ++round) {
    std::string text(kGood);
    for (unsigned i = 0; i < 1 + random() % 10; ++i) {
      const std::size_t at = random() % text.size();
      if (random() % 3 == 0) {
        text.erase(at, random() % 20);
      } else {
        text.insert(at, 1,
                    random() % 2 ? alphabet[random() % alphabet.size()] : static_cast<char>(random() % 256));
      }
      if (text.empty()) text = " ";
    }
    const auto config = parse_corosync_conf(text);
    if (config) {
      EXPECT_FALSE(config->nodes.empty());
    }
  }
}

TEST(CorosyncConf, NamesAreResolvedByWhoeverCanAndTheErrorSaysWhich) {
  auto config =
      parse_corosync_conf("nodelist {\nnode {\nnodeid: 1\nring0_addr: alpha\nring1_addr: fe80::1\n}\n}\n");
  ASSERT_TRUE(config);
  auto failing = *config;
  const auto failed = resolve_addresses(failing, [](const std::string& name) -> Result<std::string> {
    return fail(Errc::kNotFound, "{} is unknown", name);
  });
  ASSERT_FALSE(failed);
  EXPECT_NE(failed.error().message.find("alpha"), std::string::npos);
  EXPECT_NE(failed.error().message.find("/etc/hosts"), std::string::npos);
  ASSERT_TRUE(
      resolve_addresses(*config, [](const std::string&) -> Result<std::string> { return "10.0.0.7"; }));
  EXPECT_EQ(config->nodes[0].addresses, (std::vector<std::string>{"10.0.0.7", "fe80::1"}));
}

TEST(CorosyncConf, ALinkHasAddressesOfOneFamily) {
  const auto refusal = [](const std::string& second, const std::string& third) {
    auto config =
        parse_corosync_conf("nodelist {\nnode {\nnodeid: 1\nring0_addr: 10.0.0.1\nring1_addr: fd00::1\n}\n" +
                            ("node {\nnodeid: 2\nname: beta\n" + second) + "\n}\n" +
                            ("node {\nnodeid: 3\nname: gamma\n" + third) + "\n}\n}\n");
    EXPECT_TRUE(config);
    const auto resolved = resolve_addresses(*config, [](const std::string& name) -> Result<std::string> {
      return name == "six" ? "fd00::6" : "10.0.0.4";
    });
    return resolved ? "" : resolved.error().message;
  };
  EXPECT_EQ(refusal("ring0_addr: 10.0.0.2\nring1_addr: fd00::2", "ring0_addr: four"), "");
  EXPECT_EQ(refusal("ring1_addr: six", "ring0_addr: 10.0.0.3\nring1_addr: fd00::3"), "");
  const std::string numeric = refusal("ring0_addr: 10.0.0.2", "ring0_addr: fd00::3");
  EXPECT_NE(
      numeric.find("line 12: on link 0 node gamma has the IPv6 address fd00::3, and node 10.0.0.1 (line 2)"),
      std::string::npos)
      << numeric;
  const std::string named = refusal("ring1_addr: four", "ring1_addr: six");
  EXPECT_NE(named.find("on link 1 node beta has the IPv4 address 10.0.0.4"), std::string::npos) << named;
  EXPECT_NE(named.find("ip_version"), std::string::npos) << named;
}

TEST(CorosyncConf, ANodeFindsItselfByNameThenByAddress) {
  const auto config = parse_corosync_conf(kGood).value();
  EXPECT_EQ(find_self(config, "node2", {}).value(), NodeId{2});
  EXPECT_EQ(find_self(config, "node2.example.org", {}).value(), NodeId{2});
  EXPECT_EQ(find_self(config, "other", {"127.0.0.1", "198.51.100.1"}).value(), NodeId{1});
  auto full = config;
  full.nodes[1].name = "node2.example.org";
  EXPECT_EQ(find_self(full, "node2", {}).value(), NodeId{2}) << "its network is down";
  full.nodes[0].name = "node2.example.net";
  EXPECT_FALSE(find_self(full, "node2", {})) << "which of the two?";
  const auto nobody = find_self(config, "other", {"127.0.0.1"});
  ASSERT_FALSE(nobody);
  EXPECT_NE(nobody.error().message.find("node2"), std::string::npos);
  EXPECT_NE(nobody.error().message.find("127.0.0.1"), std::string::npos);
}

}  // namespace
}  // namespace systole::membership
