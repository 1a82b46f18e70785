// Which rows of a text the live screen shows, and what stays in sight above and below them. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/tool/screen.h"

namespace systole::cli {

struct ScreenRow {
  std::string text;
  LiveView::Paint paint = LiveView::Paint::kPlain;
};

struct ScreenParts {
  std::vector<ScreenRow> header, body, footer;  // Only the body scrolls.
};

struct ScreenLayout {
  std::vector<ScreenRow> rows;  // At most as many as the screen has.
  int top = 0;                  // The first row of the body that is shown.
  int page = 1;                 // How many of the body's rows fit.
};

// If the body does not fit, a row below it counts the rows that are out of sight, and says whether they
// show failures.
ScreenLayout lay_out_screen(const ScreenParts& parts, int wanted_top, int height);

}  // namespace systole::cli
