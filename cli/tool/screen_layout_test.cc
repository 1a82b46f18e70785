#include "cli/tool/screen_layout.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace systole::cli {
namespace {

// Ten rows, of which the eighth shows a failure.
ScreenParts ten_rows() {
  ScreenParts parts;
  for (int row = 1; row <= 10; ++row)
    parts.body.push_back({std::to_string(row), row == 8 ? LiveView::Paint::kBad : LiveView::Paint::kPlain});
  return parts;
}

std::string seen(const ScreenParts& parts, int top, int height) {
  std::string text;
  for (const ScreenRow& row : lay_out_screen(parts, top, height).rows) text += row.text + "|";
  return text;
}

TEST(ScreenLayout, ATextThatFitsIsShownWholeAndDoesNotScroll) {
  EXPECT_EQ(seen(ten_rows(), 3, 10), "1|2|3|4|5|6|7|8|9|10|");
}

TEST(ScreenLayout, FailuresOutOfSightAreMarked) {
  EXPECT_EQ(seen(ten_rows(), 0, 3), "1|2|8 more below, with FAILURES.  ? shows the keys.|");
  EXPECT_EQ(seen(ten_rows(), 6, 3), "7|8|6 more above.  2 more below.  ? shows the keys.|");
  EXPECT_EQ(seen(ten_rows(), 99, 3), "9|10|8 more above, with FAILURES.  ? shows the keys.|");
  EXPECT_EQ(lay_out_screen(ten_rows(), 0, 3).rows.back().paint, LiveView::Paint::kBad);
  EXPECT_EQ(lay_out_screen(ten_rows(), 6, 3).rows.back().paint, LiveView::Paint::kBold);
}

TEST(ScreenLayout, TheHeaderAndTheKeysStayInSight) {
  ScreenParts parts = ten_rows();
  parts.header = {{"NOT CONNECTED"}};
  parts.footer = {{"q leave"}};
  EXPECT_EQ(seen(parts, 6, 5), "NOT CONNECTED|7|8|6 more above.  2 more below.  ? shows the keys.|q leave|");
  EXPECT_EQ(lay_out_screen(parts, 6, 5).page, 2);
  EXPECT_EQ(seen(parts, 6, 1), "NOT CONNECTED|");
  EXPECT_EQ(seen(parts, -4, 0), "");
}

}  // namespace
}  // namespace systole::cli
