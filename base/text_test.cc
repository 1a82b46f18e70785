#include "base/text.h"

#include <gtest/gtest.h>

#include "base/stored_format.h"

namespace systole {
namespace {

TEST(Text, TakeUntilKeepsEmptyPartsAndEndsWithTheText) {
  std::string_view text = "a,,b";
  EXPECT_EQ(take_until(text, ','), "a");
  EXPECT_EQ(take_until(text, ','), "");
  EXPECT_EQ(take_until(text, ','), "b");
  EXPECT_TRUE(text.empty());
  EXPECT_EQ(take_until(text, ','), "");
}

TEST(Text, DoubleQuotedEscapesQuotesAndBackslashes) {
  EXPECT_EQ(double_quoted(""), "\"\"");
  EXPECT_EQ(double_quoted("a\"b\\"), "\"a\\\"b\\\\\"");
}

TEST(Numbers, TheWholeTextMustBeANumberThatFits) {
  EXPECT_EQ(number_from<int>("-12"), -12);
  EXPECT_EQ(number_from<unsigned>("fF", 16), 255U);
  EXPECT_EQ(number_from<double>("0.5"), 0.5);
  for (const char* text : {"", " 1", "1 ", "+1", "-1", "1x", "0x1", "256"})
    EXPECT_EQ(number_from<std::uint8_t>(text), std::nullopt) << text;
}

TEST(Numbers, ALeadingNumberMayBeFollowedByAnything) {
  EXPECT_EQ(leading_number<int>("12:30"), 12);
  EXPECT_EQ(leading_number("1fx", 0, 16), 31);
  EXPECT_EQ(leading_number("x1", 7), 7);
  EXPECT_EQ(leading_number("99999999999", 7), 7);
}

TEST(Numbers, TakingRemovesTheDigitsEvenIfTheyDoNotFit) {
  std::string_view text = "12ms";
  EXPECT_EQ(take_number<int>(text), 12);
  EXPECT_EQ(take_number<int>(text), std::nullopt);
  EXPECT_EQ(text, "ms");
  text = "256s";
  EXPECT_EQ(take_number<std::uint8_t>(text), std::nullopt);
  EXPECT_EQ(text, "s");
}

TEST(Numbers, LenientOnesAreReadAsInC) {
  EXPECT_EQ(lenient_number<std::int64_t>(" \t+5 kB"), 5);
  EXPECT_EQ(lenient_number<std::int64_t>("-99999999999999999999"), INT64_MIN);
  EXPECT_EQ(lenient_number<std::int64_t>("+-5"), std::nullopt);
  EXPECT_EQ(lenient_number<double>(" 0x10"), 16.0);
  EXPECT_EQ(lenient_number<double>("x"), std::nullopt);
}

TEST(Numbers, AHexadecimalByteHasTwoDigits) {
  EXPECT_EQ(leading_hex_byte("aF0"), 0xaf);
  for (const char* text : {"", "a", "ag", "-1", " 1"})
    EXPECT_EQ(leading_hex_byte(text), std::nullopt) << text;
}

TEST(Numbers, AVersionThatDoesNotFitIsLaterThanAll) {
  EXPECT_EQ(version_after("v", "v12 x"), 12U);
  EXPECT_EQ(version_after("v", "vx"), 0U);
  EXPECT_EQ(version_after("v", "v99999999999999999999"), UINT64_MAX);
}

}  // namespace
}  // namespace systole
