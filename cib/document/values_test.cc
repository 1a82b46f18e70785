#include "cib/document/values.h"

#include <gtest/gtest.h>

#include "cib/document/nearest.h"

namespace systole::cib {
namespace {

TEST(Values, BooleansAreReadInAnyCase) {
  for (const char* text : {"true", "TRUE", "Yes", "y", "Y", "oN", "1"})
    EXPECT_EQ(parse_boolean(text), true) << text;
  for (const char* text : {"false", "False", "NO", "n", "Off", "0"})
    EXPECT_EQ(parse_boolean(text), false) << text;
  for (const char* text : {"", "ture", "2", "t", "yes "}) {
    EXPECT_FALSE(parse_boolean(text).has_value()) << text;
    EXPECT_FALSE(is_true(text) || is_false(text)) << text;
  }
}

TEST(Values, DurationsAreReadInEverySpelling) {
  const std::pair<const char*, std::int64_t> cases[] = {{"0", 0},
                                                        {"30", 30'000},
                                                        {"30s", 30'000},
                                                        {"30SEC", 30'000},
                                                        {" 10 s\t", 10'000},
                                                        {"250ms", 250},
                                                        {"250msec", 250},
                                                        {"1500us", 1},
                                                        {"2000usec", 2},
                                                        {"2m", 120'000},
                                                        {"2Min", 120'000},
                                                        {"1h", 3'600'000},
                                                        {"1hr", 3'600'000},
                                                        {"1d", 86'400'000},
                                                        {"PT1M30S", 90'000},
                                                        {"pt30s", 30'000},
                                                        {"P30S", 30'000},
                                                        {"P1DT2H", 93'600'000},
                                                        {"P1W", 604'800'000},
                                                        {"P1M", 2'592'000'000},
                                                        {"P1Y", 31'536'000'000},
                                                        {"PT5min", 300'000},
                                                        {"PT100ms", 100},
                                                        {"PT30 s", 30'000},
                                                        {"P68Y", 2'144'448'000'000}};
  for (const auto& [text, ms] : cases) {
    EXPECT_EQ(parse_duration(text), Milliseconds(ms)) << text;
    EXPECT_EQ(parse_stored_duration(text), Milliseconds(ms)) << text;
  }
  for (const char* text :
       {"", " ", "s", "10x", "1.5s", "1e3", "5 s 3", "PT5", "PT5 ", "P5", "PTS", "pt-", "1m30s"}) {
    EXPECT_FALSE(parse_duration(text)) << text;
    EXPECT_FALSE(parse_stored_duration(text)) << text;
  }
}

// Administrators write such values to mean "never".
TEST(Values, ADurationOfCenturiesStaysLongInATimer) {
  for (const char* text : {"9999999999", "999999d", "P999Y", "1000000000000h"}) {
    EXPECT_EQ(Duration(parse_duration(text).value()), Seconds(INT32_MAX)) << text;
    EXPECT_EQ(Duration(parse_stored_duration(text).value()), Seconds(INT32_MAX)) << text;
  }
  EXPECT_EQ(parse_stored_duration("-9999999999"), Seconds(-INT32_MAX));
}

TEST(Values, OnlyABareNumberCountsTheGivenUnit) {
  EXPECT_EQ(parse_duration("500", Milliseconds(1)), Milliseconds(500));
  EXPECT_EQ(parse_duration("500s", Milliseconds(1)), Seconds(500));
}

TEST(Values, OnlyTheSchedulerReadsIrregularDurations) {
  const std::pair<const char*, std::int64_t> cases[] = {
      {"-5", -5000},
      {"PT", 0},
      {"99999999999999999999", std::int64_t{INT32_MAX} * 1000},
      {"P999999999999Y999999999999Y", std::int64_t{INT32_MAX} * 1000}};
  for (const auto& [text, ms] : cases) {
    EXPECT_FALSE(parse_duration(text)) << text;
    EXPECT_EQ(parse_stored_duration(text), Milliseconds(ms)) << text;
  }
}

TEST(NearestName, AllowsSlipsByLength) {
  const std::vector<std::string> known{"nginx", "configure", "migration-threshold", "ip"};
  EXPECT_EQ(nearest_name("ngnix", known), "nginx");
  EXPECT_EQ(nearest_name("NGINX", known), "nginx");
  EXPECT_EQ(nearest_name("confgur", known), "");
  EXPECT_EQ(nearest_name("cnofgure", known), "configure");
  EXPECT_EQ(nearest_name("migation_treshold", known), "migration-threshold");
  EXPECT_EQ(nearest_name("id", known), "");
  EXPECT_EQ(nearest_name("nginx", known), "");
  EXPECT_EQ(did_you_mean("ngnix", known), "; did you mean nginx?");
  EXPECT_EQ(did_you_mean("", known), "");
}

}  // namespace
}  // namespace systole::cib
