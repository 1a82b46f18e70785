#include "cli/crm/takeover/lost_patience.h"

#include <gmock/gmock.h>

#include "cli/crm/support/patience.h"

namespace systole::crm::takeover {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::Optional;

std::string conf_with_timers(int nodes, const std::string& totem, const std::string& own = "") {
  std::string text =
      fmt::format("totem {{\nversion: 2\n{}\n}}\nsystole {{\n{}\n}}\nnodelist {{\n", totem, own);
  for (int id = 1; id <= nodes; ++id)
    text += fmt::format("node {{\nname: n{0}\nnodeid: {0}\nring0_addr: 192.0.2.{0}\n}}\n", id);
  text += "}\n";
  EXPECT_TRUE(membership::parse_corosync_conf(text)) << text;
  return text;
}

// `token` and `consensus` are runtime.config.totem.* of Corosync 3.1.7 with such a file.
TEST(LostPatience, IsNamedExactlyWhenCorosyncWaitsLonger) {
  struct Row {
    int nodes;
    std::string totem;
    int token, consensus;
    bool lost;
  };
  const std::vector<Row> rows{{1, "", 3000, 3600, false},
                              {2, "", 3000, 3600, false},
                              {3, "", 3650, 4380, false},
                              {4, "", 4300, 5160, true},
                              {16, "", 12100, 14520, true},
                              {2, "token: 5000", 5000, 6000, false},
                              {3, "token: 5000", 5650, 6780, true},
                              {3, "token: 1001", 1651, 1981, true},
                              {3, "token: 5000\nconsensus: 1000", 5650, 1000, true},
                              {5, "token: 5000\nconsensus: 6000", 6950, 6000, true},
                              {4, "token: 5000\ntransport: udpu", 6300, 7560, true},
                              {5, "token_coefficient: 0", 3000, 3600, false},
                              {5, "token_coefficient: 100", 3300, 3960, false}};
  for (const Row& row : rows) {
    const std::string text = conf_with_timers(row.nodes, row.totem);
    SCOPED_TRACE(text);
    const Milliseconds theirs(row.token + row.consensus);
    EXPECT_EQ(corosync_patience(text, membership::parse_corosync_conf(text).value()), theirs);
    EXPECT_EQ(lost_patience(text).has_value(), row.lost);
    if (!row.lost) continue;
    const std::string mended = conf_with_timers(row.nodes, row.totem + "\ntoken_coefficient: 650");
    EXPECT_GE(ring_patience(membership::parse_corosync_conf(mended).value()), theirs);
    EXPECT_EQ(lost_patience(mended), std::nullopt);
  }
}

TEST(LostPatience, GivesBothFiguresAndOnlyTheChangesThatAreNeeded) {
  EXPECT_THAT(lost_patience(conf_with_timers(3, "token: 5000")),
              Optional(HasSubstr("12.4 s under Corosync, but only of 11.0 s under Systole. To get 12.4 s, "
                                 "add `token_coefficient: 650` to the section totem")));
  EXPECT_THAT(lost_patience(conf_with_timers(3, "", "wait_for_consensus: no")),
              Optional(AllOf(HasSubstr("only of 3.6 s under Systole. To get 8.0 s, remove the line"),
                             Not(HasSubstr("token_coefficient")))));
  EXPECT_THAT(lost_patience(conf_with_timers(4, "", "wait_for_consensus: no")),
              Optional(HasSubstr("`wait_for_consensus` and add `token_coefficient: 650`")));
}

TEST(LostPatience, NothingIsLostOverCorosync) {
  EXPECT_EQ(lost_patience(conf_with_timers(5, "token: 5000", "provider: corosync")), std::nullopt);
}

}  // namespace
}  // namespace systole::crm::takeover
