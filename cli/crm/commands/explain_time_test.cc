#include "cli/crm/commands/explain_time.h"

#include <gtest/gtest.h>

namespace systole::crm {
namespace {

constexpr std::int64_t kMarch29 = 1'774'742'400;  // 2026-03-29 00:00 UTC; summer time begins an hour later.
constexpr std::int64_t kHour = 3600;

LocalTime central_europe(WallTime t) {
  return {t, Seconds(epoch_seconds(t) < kMarch29 + kHour ? kHour : 2 * kHour)};
}

// In seconds from kMarch29, asked at 10:00 local time.
std::optional<std::int64_t> asked_time(std::string_view text) {
  const auto at = parse_past_time(text, WallTime(Seconds(kMarch29 + 8 * kHour)), central_europe);
  return at ? std::optional(epoch_seconds(*at) - kMarch29) : std::nullopt;
}

TEST(ExplainTime, TimesAreLocalAndIncludeTheirLastUnit) {
  EXPECT_EQ(asked_time("9:00"), 7 * kHour + 59);
  EXPECT_EQ(asked_time("10:00"), 8 * kHour + 59);
  EXPECT_EQ(asked_time("01:00:05"), 5);
  EXPECT_EQ(asked_time("23:00:00"), -2 * kHour);
  EXPECT_EQ(asked_time("yesterday 23:00:00"), -2 * kHour);
  EXPECT_EQ(asked_time("2026-03-28"), -kHour - 1);
  EXPECT_EQ(asked_time("2026-03-29T05:00:00Z"), 5 * kHour);
  EXPECT_EQ(asked_time("2026-03-29 05:00:00 -01:00"), 6 * kHour);
  EXPECT_EQ(asked_time("2h ago"), 6 * kHour);
  EXPECT_EQ(asked_time("@1774742401"), 1);
}

TEST(ExplainTime, AnythingElseIsRefused) {
  for (const char* text :
       {"", "web", "24:00", "12", "2026-02-30", "2026-03-29 5", "10:00 web", "10:00 2", "@-1", "ago"})
    EXPECT_EQ(asked_time(text), std::nullopt) << text;
}

}  // namespace
}  // namespace systole::crm
