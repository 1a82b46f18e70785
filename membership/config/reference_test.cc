// docs/reference/corosync-conf.md against the parser: its keys, types, defaults, and what a reload refuses.
#include <gmock/gmock.h>

#include <fstream>
#include <regex>
#include <set>
#include <sstream>

#include "base/paths.h"
#include "membership/config/config.h"
#include "membership/node/change_rules.h"
#include "places.h"

namespace systole::membership::reference {
namespace {

using Words = std::vector<std::string>;
using testing::HasSubstr;
using testing::Not;

std::string source_file(const std::string& name) {
  std::ostringstream text;
  text << std::ifstream(SYSTOLE_SOURCE_DIR "/" + name).rdbuf();
  return text.str();
}

// The first group of each match.
Words matches(const std::string& text, const char* pattern) {
  const std::regex expression(pattern);
  return {std::sregex_token_iterator(text.begin(), text.end(), expression, 1), {}};
}

Words literals(const std::string& cell) { return matches(cell, "`([^`]+)`"); }

struct Row {
  std::string heading;
  Words cells;
};

// The rows that name a key or a section.
std::vector<Row> rows() {
  std::vector<Row> found;
  std::istringstream page(source_file("docs/reference/corosync-conf.md"));
  std::string heading;
  for (std::string line; std::getline(page, line);) {
    if (line.starts_with("## ")) heading = line.substr(3);
    if (line.starts_with("| `") || line.starts_with("| | `"))
      found.push_back({heading, matches(line, R"(\| ?([^|]*?) (?=\|))")});
  }
  return found;
}

struct Key {
  std::string section, name, type, by_default, reload;

  // Valid values, if the type spells them out.
  Words values() const {
    if (type == "boolean") return {"yes", "no"};
    if (type == "path") return {"/one", "/two"};
    if (type == "text") return {"one", "two"};
    if (type == "number") return {"0", "1000"};
    return is_range() ? matches(type, R"((\d+))") : literals(type);
  }
  bool is_range() const { return type.find(" to ") != std::string::npos; }
};

std::vector<Key> keys() {
  std::vector<Key> found;
  for (const auto& [heading, cells] : rows()) {
    if (cells.size() != 5) continue;
    for (const std::string& name : literals(cells[0]))
      found.push_back({heading, name, cells[1], cells[2], cells[3]});
  }
  return found;
}

// A file of two nodes. Its section `section` ends with `line`.
Result<ClusterConfig> parse_with(const std::string& section, const std::string& line) {
  const auto in = [&](std::string_view here) { return here == section ? line + "\n" : ""; };
  const auto nested = [&](const char* name, const char* path) {
    return section == path ? fmt::format("{} {{\n{}}}\n", name, in(path)) : "";
  };
  const auto unless_given = [&](const std::string& key, const char* value) {
    return section == "nodelist.node" && line.starts_with(key) ? "" : key + ": " + value + "\n";
  };
  std::string device;
  if (section.starts_with("quorum.device")) {
    device = fmt::format(
        "device {{\nmodel: {}\n{}net {{\nhost: q\n{}}}\ndisk {{\ndevice: /q\n{}}}\n"
        "heuristics {{\nexec_NAME: /q\n{}}}\n}}\n",
        section == "quorum.device.disk" ? "disk" : "net", in("quorum.device"),
        section == "quorum.device" ? "algorithm: lms\n" : in("quorum.device.net"), in("quorum.device.disk"),
        in("quorum.device.heuristics"));
  }
  return parse_corosync_conf(
      in("") + "totem {\ncluster_name: c\n" + in("totem") + "interface {\n" + in("totem.interface") +
      nested("member", "totem.interface.member") +
      "}\n}\nnodelist {\nnode {\nname: a\nring0_addr: 192.0.2.1\n" + unless_given("nodeid", "1") +
      in("nodelist.node") + "}\nnode {\nnodeid: 2\nname: b\nring0_addr: 192.0.2.2\n}\n}\n" + "quorum {\n" +
      in("quorum") + device + "}\nlogging {\n" + in("logging") +
      nested("logger_subsys", "logging.logger_subsys") + "}\n" + nested("systole", "systole"));
}

Result<ClusterConfig> parse_with(const Key& key, const std::string& value) {
  return parse_with(key.section, key.name + ": " + value);
}

std::string messages(const Result<ClusterConfig>& config) {
  return config ? fmt::format("{}", fmt::join(config->warnings, "\n")) : config.error().message;
}

// All settings that have a fixed default. to_syslog follows to_stderr and to_logfile, so it is apart.
auto settings(const ClusterConfig& config) {
  const TotemOptions& t = config.totem;
  const QuorumOptions& q = config.quorum;
  LinkOptions link = config.link(0);
  link.port = config.port_of(0);
  return std::tuple(t.config_version, t.clear_node_high_bit, t.token, t.token_coefficient,
                    t.token_retransmits_before_loss_const, t.hold, t.join, t.merge, t.fail_recv_const,
                    t.seqno_unchanged_const, t.window_size, t.max_messages, t.transport, t.link_mode,
                    t.ip_version, t.netmtu, t.pmtud_interval, t.ip_dscp, t.block_unlisted_ips,
                    t.keyfile.empty() ? Paths().authkey : t.keyfile, link, config.nodes[0].votes, q.two_node,
                    q.last_man_standing, q.last_man_standing_window, q.auto_tie_breaker, q.tie_breaker,
                    q.allow_downscale, q.expected_votes_tracking, q.device, config.debug,
                    config.log_to_stderr, config.provider, config.wait_for_consensus);
}

TEST(CorosyncConfPage, HasEveryKeyAndIgnoredSectionOfTheParser) {
  std::set<std::string> named;
  for (const auto& [heading, cells] : rows()) {
    for (const std::string& name : literals(cells[0] + (cells.size() == 3 ? cells[1] : "")))
      named.insert(name.substr(0, name.find(':')));
  }
  for (const char* file : {"config_options.cc", "config_device.cc", "config_lines.cc"}) {
    const Words read =
        matches(source_file(std::string("membership/config/") + file), R"re(key == "(\w+)")re");
    EXPECT_FALSE(read.empty()) << file;
    for (const std::string& key : read) EXPECT_TRUE(named.contains(key)) << key;
  }
  const Words ignored = matches(source_file("membership/config/config_lines.cc"), R"re(\{"(\w+)", "\w+ )re");
  EXPECT_FALSE(ignored.empty());
  for (const std::string& section : ignored) EXPECT_TRUE(named.contains(section)) << section;
}

TEST(CorosyncConfPage, KeysTakeTheValuesOfTheirTypes) {
  ASSERT_FALSE(keys().empty());
  for (const Key& key : keys()) {
    SCOPED_TRACE(key.section + "." + key.name);
    EXPECT_THAT(messages(parse_with(key, "1")), Not(HasSubstr("is not known and has no effect")));
    const Words values = key.values();
    if (!key.is_range()) {
      for (const std::string& value : values) EXPECT_TRUE(parse_with(key, value)) << value;
      continue;
    }
    const auto beyond = std::to_string(std::stoull(values.at(1)) + 1);
    EXPECT_THAT(messages(parse_with(key, beyond)),
                testing::EndsWith(fmt::format("from {} to {}", values[0], values[1])));
  }
}

TEST(CorosyncConfPage, WritingADefaultChangesNothingAndAnotherValueDoes) {
  for (const Key& key : keys()) {
    const Words stated = matches(key.by_default, "^`([^`]+)`$");
    if (stated.empty()) continue;
    SCOPED_TRACE(key.section + "." + key.name);
    const ClusterConfig without = parse_with(key.section, "").value();
    const auto differs = [&](const std::string& value) {
      const auto with = parse_with(key, value);
      if (!with) return true;
      if (key.name == "to_syslog") return with->log_to_syslog != without.log_to_syslog;
      if (key.name == "to_logfile") return with->warnings != without.warnings;  // It misses a logfile.
      return settings(*with) != settings(without);
    };
    EXPECT_FALSE(differs(stated[0]));
    EXPECT_TRUE(std::ranges::any_of(key.values(), differs));
  }
}

TEST(CorosyncConfPage, AReloadIsRefusedForTheKeysThatSaySo) {
  for (const Key& key : keys()) {
    if (key.reload == "link" || key.reload == "votes") continue;  // They depend on the cluster's state.
    if (key.name == "model") continue;                            // It can change to one of its two values.
    const ClusterConfig now = parse_with(key.section, "").value();
    QuorumJudge judge(now, {});
    ASSERT_TRUE(
        judge
            .judge(
                {{1, NodeId{1}}, {{NodeId{1}, Incarnation{1}}, {NodeId{2}, Incarnation{1}}}, kLevels.newest},
                {})
            .quorate);
    const bool refused = std::ranges::any_of(key.values(), [&](const std::string& value) {
      const auto next = parse_with(key, value);
      return next && !may_change(now, *next, judge, NodeId{1}, false);
    });
    EXPECT_EQ(refused, key.reload == "no") << key.section << "." << key.name;
  }
}

TEST(CorosyncConfPage, WhatHasNoEffectOrIsRefusedIsTreatedSo) {
  std::set<std::string> met;
  for (const auto& [heading, cells] : rows()) {
    const Words first = literals(cells[0]);
    const std::string section = first.empty() ? "" : first[0];
    if (heading == "Keys without effect") {
      for (const std::string& key : literals(cells[1])) {
        const auto config = parse_with(section, key + ": 2");
        EXPECT_THAT(messages(config), Not(HasSubstr("is not known and has no effect"))) << key;
        EXPECT_TRUE(!config || settings(*config) == settings(parse_with(section, "").value())) << key;
      }
    } else if (heading == "Sections without effect") {
      for (const std::string& name : first)
        EXPECT_THAT(messages(parse_with("", name + " {\n}")),
                    HasSubstr("section " + name + " has no effect"));
    } else if (heading == "Refused values") {
      EXPECT_FALSE(parse_with(section, literals(cells[1]).at(0))) << cells[1];
    } else {
      continue;
    }
    met.insert(heading);
  }
  EXPECT_EQ(met.size(), 3U);
}

}  // namespace
}  // namespace systole::membership::reference
