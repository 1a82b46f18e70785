#include "cli/tool/screen_layout.h"

#include <algorithm>
#include <span>

namespace systole::cli {
namespace {

bool has_failure(std::span<const ScreenRow> rows) {
  return std::ranges::count(rows, LiveView::Paint::kBad, &ScreenRow::paint) > 0;
}

std::string unseen_text(std::span<const ScreenRow> rows, const char* where) {
  if (rows.empty()) return "";
  return fmt::format("{} more {}{}  ", rows.size(), where, has_failure(rows) ? ", with FAILURES." : ".");
}

}  // namespace

ScreenLayout lay_out_screen(const ScreenParts& parts, int wanted_top, int height) {
  const int length = static_cast<int>(parts.body.size());
  const int room = height - static_cast<int>(parts.header.size() + parts.footer.size());
  const bool fits = length <= room;
  const int shown = fits ? length : std::max(0, room - 1);
  ScreenLayout layout{parts.header, std::clamp(wanted_top, 0, length - shown), std::max(1, shown)};

  const std::span<const ScreenRow> body = parts.body;
  const auto top = static_cast<std::size_t>(layout.top), end = top + static_cast<std::size_t>(shown);
  std::ranges::copy(body.first(end).subspan(top), std::back_inserter(layout.rows));
  if (!fits) {
    const auto above = body.first(top), below = body.subspan(end);
    layout.rows.push_back(
        {unseen_text(above, "above") + unseen_text(below, "below") + "? shows the keys.",
         has_failure(above) || has_failure(below) ? LiveView::Paint::kBad : LiveView::Paint::kBold});
  }
  std::ranges::copy(parts.footer, std::back_inserter(layout.rows));
  layout.rows.resize(std::min(layout.rows.size(), static_cast<std::size_t>(std::max(0, height))));
  return layout;
}

}  // namespace systole::cli
