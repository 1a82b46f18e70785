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

TEST(ExplainTime, TimesOfTheLogAndOfDate) {
  for (const char* text :
       {"Mar 29 07:00:00", "Mar 29 07:00:00.123", "Sun Mar 29 07:00:00 2026", "Sun Mar 29 05:00:00 UTC 2026",
        "Sun Mar 29 05:00:00 AM UTC 2026", "Sun 29 Mar 05:00:00 GMT 2026", "Sun, 29 Mar 2026 08:00:00 +0300"})
    EXPECT_EQ(asked_time(text), 5 * kHour) << text;
  EXPECT_EQ(asked_time("Sat Mar 28 11:00:00 PM UTC 2026"), -kHour);
  EXPECT_EQ(asked_time("Mar 29 12:00:05 AM UTC"), 5);
  EXPECT_EQ(asked_time("Mar  1 01:00:00"), -kHour * 24 * 28);
  EXPECT_EQ(asked_time("Dec 31 23:00"), asked_time("2025-12-31 23:00"));
  for (const char* text :
       {"Mar", "Feb 30 01:00", "Mar 29 25:00", "Mar 29 13:00 PM", "Mar 29 07:00 XYZT", "Mar 29 07:00 web"})
    EXPECT_EQ(asked_time(text), std::nullopt) << text;
}

TEST(ExplainTime, TheHistorysTimesAreRightWithAndWithoutTheirOffset) {
  const WallTime when{Seconds(kMarch29 + 5 * kHour)};
  const std::string shown = zoned_text(central_europe(when));
  EXPECT_EQ(shown, "2026-03-29 07:00:00+02:00");
  EXPECT_EQ(zoned_text({when, Seconds(-12600)}), "2026-03-29 01:30:00-03:30");
  EXPECT_EQ(zoned_text(when), "2026-03-29 05:00:00Z");
  for (const std::string& copied : {shown, shown.substr(0, 19), shown.substr(11, 8), zoned_text(when)})
    EXPECT_EQ(asked_time(copied), 5 * kHour) << copied;
}

TEST(ExplainTime, AnythingElseIsRefused) {
  for (const char* text :
       {"", "web", "24:00", "12", "2026-02-30", "2026-03-29 5", "10:00 web", "10:00 2", "@-1", "ago"})
    EXPECT_EQ(asked_time(text), std::nullopt) << text;
}

}  // namespace
}  // namespace systole::crm
