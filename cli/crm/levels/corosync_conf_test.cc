// Drawn files: the daemon, corosync-cmapctl and `crm corosync` read what was written, however it is laid out,
// and an edit changes nothing else.
#include <gmock/gmock.h>

#include <random>

#include "admin/session/host.h"
#include "cli/corosync/cmap.h"
#include "cli/crm/testing/shell_test_support.h"
#include "membership/config/config.h"

namespace systole::crm {
namespace {

// A corosync.conf with three to five nodes. The same seed gives the same layout for any values.
class DrawnConf {
 public:
  DrawnConf(unsigned seed, unsigned token, unsigned config_version) : random_(seed) {
    line_end_ = pick({"\n", "\n", "\r\n", "\r"});
    step_ = pick({"  ", "    ", "\t", ""});
    mark_ = pick({"", "", "\xef\xbb\xbf"});
    nodes = 3 + static_cast<unsigned>(random_() % 3);
    for (unsigned turn = static_cast<unsigned>(random_() % 3), written = 0; written < 3; ++written, ++turn) {
      if (turn % 3 == 0) write_totem(token, config_version);
      if (turn % 3 == 1) write_nodes();
      if (turn % 3 == 2) write_quorum();
    }
    if (random_() % 3 == 0) text_.resize(text_.size() - line_end_.size());
  }

  std::string stored() const { return mark_ + text_; }
  // An edit drops the byte order mark, and turns CR line ends into LF.
  std::string after_an_edit() const {
    std::string text = text_;
    if (line_end_ == "\r") std::ranges::replace(text, '\r', '\n');
    return text;
  }

  unsigned nodes = 0;

 private:
  std::string pick(std::initializer_list<const char*> choices) {
    return *(choices.begin() + (random_() % choices.size()));
  }
  void line(const std::string& statement) {
    if (random_() % 4 == 0)
      text_ += pick({"", "# token: 7", "  # node {", "#}", " \t", "\u00a0"}) + line_end_;
    for (unsigned level = 0; level < depth_; ++level) text_ += step_;
    const std::string comment = pick({"", "", " ", " # rack 4", "\t# was: 9 {", " // }"});
    text_ += statement + (statement.starts_with("name") ? "" : comment) + line_end_;  // A name has none.
  }
  void option(const std::string& key, const std::string& value) {
    line(key + pick({": ", ": ", ":", " : ", ":\t"}) + value);
  }
  void open(const std::string& name) {
    line(name + pick({" {", "{", "\t{", "\u00a0{"}));
    ++depth_;
  }
  void close() {
    --depth_;
    line("}");
  }

  void write_totem(unsigned token, unsigned config_version) {
    open("totem");
    option("token", std::to_string(token));
    open("interface");
    option("mcastport", "5410");
    option("linknumber", "0");
    close();
    option("config_version", std::to_string(config_version));
    close();
  }
  void write_nodes() {
    open("nodelist");
    for (unsigned id = 1; id <= nodes; ++id) {
      if (random_() % 8 == 0) {
        close();
        open("nodelist");
      }
      open("node");
      option("name", fmt::format("n{}", id));
      option("ring0_addr", fmt::format("fd00::{}", id));
      option("nodeid", std::to_string(id));
      close();
    }
    close();
  }
  void write_quorum() {
    open("quorum");
    option("wait_for_all", "1");
    close();
  }

  std::mt19937 random_;
  std::string line_end_, step_, mark_, text_;
  unsigned depth_ = 0;
};

class CorosyncConf : public ShellTest {
 protected:
  static constexpr unsigned kSeeds = 200;

  void SetUp() override {
    ShellTest::SetUp();
    paths_.conf = (folder_ / "corosync.conf").string();
  }
  void store(const std::string& text) const { std::ofstream(paths_.conf) << text; }
  std::string stored() const { return cli::read_file(paths_.conf).value(); }

  void expect_all_read(unsigned nodes, unsigned token) {
    const auto daemon = membership::parse_corosync_conf(stored());
    ASSERT_TRUE(daemon) << daemon.error().message;
    EXPECT_THAT(daemon->warnings, testing::IsEmpty());
    cli::Cmap map;
    ASSERT_TRUE(cli::add_settings(stored(), map));
    EXPECT_EQ(map.size(), 4 + (3 * nodes));

    EXPECT_EQ(daemon->totem.token, Milliseconds(token));
    EXPECT_EQ(map["totem.token"], (cli::CmapValue{"u32", std::to_string(token)}));
    EXPECT_EQ(run_ok("corosync get totem.token"), fmt::format("{}\n", token));
    EXPECT_EQ(daemon->port_of(0), 5410);
    EXPECT_EQ(map["totem.interface.0.mcastport"], (cli::CmapValue{"u16", "5410"}));
    EXPECT_EQ(run_ok("corosync get totem.interface.mcastport"), "5410\n");
    EXPECT_EQ(daemon->quorum.wait_for_all, true);
    EXPECT_EQ(map["quorum.wait_for_all"], (cli::CmapValue{"u8", "1"}));
    EXPECT_EQ(run_ok("corosync get quorum.wait_for_all"), "1\n");

    ASSERT_EQ(daemon->nodes.size(), nodes);
    std::string names, addresses;
    for (unsigned at = 0; at < nodes; ++at) {
      const std::string name = fmt::format("n{}", at + 1), address = fmt::format("fd00::{}", at + 1);
      EXPECT_EQ(daemon->nodes[at].name, name);
      EXPECT_EQ(daemon->nodes[at].addresses, Words{address});
      EXPECT_EQ(map[fmt::format("nodelist.node.{}.name", at)].value, name);
      EXPECT_EQ(map[fmt::format("nodelist.node.{}.ring0_addr", at)].value, address);
      names += name + '\n';
      addresses += address + '\n';
    }
    EXPECT_EQ(run_ok("corosync get nodelist.node.name"), names);
    EXPECT_EQ(run_ok("corosync get nodelist.node.ring0_addr"), addresses);
  }
};

TEST_F(CorosyncConf, TheDaemonAndTheToolsReadTheSameValues) {
  for (unsigned seed = 1; seed <= kSeeds && !HasFailure(); ++seed) {
    const DrawnConf conf(seed, 1000 + seed, 7);
    SCOPED_TRACE(fmt::format("seed {}:\n{}", seed, conf.after_an_edit()));
    store(conf.stored());
    expect_all_read(conf.nodes, 1000 + seed);
  }
}

TEST_F(CorosyncConf, EditsKeepCommentsAndLayout) {
  for (unsigned seed = 1; seed <= kSeeds && !HasFailure(); ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    const DrawnConf conf(seed, 1000, 8);
    store(conf.stored());
    run_ok("corosync set totem.token 30000");
    EXPECT_EQ(stored(), DrawnConf(seed, 30000, 8).after_an_edit());
    run_ok(fmt::format("corosync add-node fd00::{0} n{0}", conf.nodes + 1));
    expect_all_read(conf.nodes + 1, 30000);
    run_ok(fmt::format("corosync del-node n{}", conf.nodes + 1));
    EXPECT_EQ(stored(), DrawnConf(seed, 30000, 10).after_an_edit());
  }
}

TEST_F(CorosyncConf, ANodeIsAddedOnALinkThatTheOthersHave) {
  store("nodelist {\nnode {\nnodeid: 1\nname: n1\nring1_addr: 192.0.2.1\n}\n}\n");
  run_ok("corosync add-node 192.0.2.2 n2");
  EXPECT_EQ(run_ok("corosync get nodelist.node.ring1_addr"), "192.0.2.1\n192.0.2.2\n");
}

TEST_F(CorosyncConf, WhatWouldNotBeReadAsGivenIsNotWritten) {
  const std::string text = DrawnConf(1, 1000, 1).stored();
  store(text);
  EXPECT_THAT(run_fails("corosync set totem.token \"5000#0\""), testing::HasSubstr("read as a comment"));
  EXPECT_EQ(stored(), text);
  store("totem {\ntoken: 1000\n");
  EXPECT_THAT(run_fails("corosync set totem.token 5000"), testing::HasSubstr("section totem is not closed"));
  EXPECT_THAT(run_ok("corosync get totem.token"),
              testing::AllOf(testing::HasSubstr("section totem is not closed"), testing::EndsWith("1000\n")));
}

}  // namespace
}  // namespace systole::crm
