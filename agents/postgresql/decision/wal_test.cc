#include "agents/postgresql/decision/wal.h"

#include <gtest/gtest.h>

namespace systole::agents::postgresql {
namespace {

TEST(Wal, PositionsAndSegmentsAreRead) {
  EXPECT_EQ(parse_lsn("16/B374D848"), 0x16'B374'D848U);
  EXPECT_EQ(lsn_text(0x16'0000'0048U), "16/48");
  for (const char* bad : {"", "16", "16/", "/1", "1/100000000", "x/1"})
    EXPECT_EQ(parse_lsn(bad), std::nullopt) << bad;
  EXPECT_EQ(segment_start("0000000A00000001000000FF", 16 << 20), (Position{10, 0x1'FF00'0000U}));
  EXPECT_EQ(segment_start("0000000A00000001000000FF.partial", 16 << 20), std::nullopt);
}

TEST(Wal, AHistoryTellsWhoCanFollow) {
  const Forks forks =
      parse_history("1\t0/100\tno recovery target specified\n\n# a note\n3\t0/300\tbefore 2026\n");
  EXPECT_EQ(forks, (Forks{{1, 0x100}, {3, 0x300}}));
  EXPECT_TRUE(leads_to({1, 0x100}, forks, 4));
  EXPECT_FALSE(leads_to({1, 0x101}, forks, 4));
  EXPECT_FALSE(leads_to({2, 0x100}, forks, 4));
  EXPECT_TRUE(leads_to({4, 0x400}, forks, 4));
  EXPECT_EQ(divergence({{1, 0x100}}, {3, 0x380}, forks), 0x300U);
  EXPECT_EQ(divergence({{1, 0x80}}, {2, 0x380}, forks), 0x80U);
}

TEST(Wal, AHistoryContainsThoseOfItsFormerTimelines) {
  const std::string second = "1\t0/100\tbefore 2026\n\n", fourth = second + "\n2\t0/200\tno target\n";
  const std::string last = fourth + "\n4\t0/300\tno target\n";
  EXPECT_EQ(former_history(2, last), second);
  EXPECT_EQ(former_history(3, last), kPlaceholder);
  EXPECT_EQ(former_history(4, last), fourth);
}

}  // namespace
}  // namespace systole::agents::postgresql
