#include "base/input/encoding.h"

#include <gtest/gtest.h>

namespace systole {
namespace {

std::string utf16_file(std::u16string_view text, bool big_endian = false) {
  std::string bytes;
  for (const char16_t unit : u"\ufeff" + std::u16string(text)) {
    const auto high = static_cast<char>(unit >> 8U), low = static_cast<char>(unit);
    bytes += {big_endian ? high : low, big_endian ? low : high};
  }
  return bytes;
}

TEST(Encoding, TheMarkDecidesAndIsRemoved) {
  const std::string text = "caf\u00e9 \U0001f600\r\n";
  for (const std::string& bytes : {utf16_file(u"caf\u00e9 \U0001f600\r\n"),
                                   utf16_file(u"caf\u00e9 \U0001f600\r\n", true), "\ufeff" + text}) {
    EXPECT_EQ(to_utf8(bytes).value(), text);
    EXPECT_EQ(to_utf8(bytes, BadBytes::kTolerate).value(), text);
    EXPECT_EQ(to_utf8(bytes, BadBytes::kRefuse, "ISO-8859-1").value(), text);
  }
  EXPECT_EQ(to_utf8(utf16_file(u"")).value(), "");
  EXPECT_EQ(to_utf8(utf16_file(u"\ufeffa")).value(), "a");
}

TEST(Encoding, WithoutAMarkOnlyADeclaredEncodingIsConverted) {
  EXPECT_EQ(to_utf8("").value(), "");
  EXPECT_EQ(to_utf8("caf\xe9").value(), "caf\xe9");
  EXPECT_EQ(to_utf8("caf\xe9", BadBytes::kRefuse, "ISO-8859-1").value(), "caf\u00e9");
  EXPECT_EQ(to_utf8("a", BadBytes::kRefuse, "klingon").error().message,
            "iconv on this host does not know the encoding \"klingon\"; save the file as UTF-8");
}

TEST(Encoding, BadBytesAreRefusedOrTolerated) {
  const std::string half_a_pair = utf16_file(u"a\n\xd800z"), half_a_unit = utf16_file(u"a") + '\n';
  EXPECT_EQ(to_utf8(half_a_pair).error().message, "line 2: the text is not valid UTF-16 at byte 6");
  EXPECT_EQ(to_utf8(half_a_unit).error().message, "line 1: the text is not valid UTF-16 at byte 4");
  EXPECT_EQ(to_utf8(half_a_pair, BadBytes::kTolerate).value(), "a\n?z");
  EXPECT_EQ(to_utf8(utf16_file(u"a\xdc00z", true), BadBytes::kTolerate).value(), "a?z");
  EXPECT_EQ(to_utf8(half_a_unit, BadBytes::kTolerate).value(), "a");
}

TEST(Encoding, BlanksBecomePlainUnlessTheyAreQuotedOrRare) {
  EXPECT_EQ(with_plain_blanks("a\u00a0b\u200bc \"d\u00a0e\" \"\n\u3000"), "a bc \"d\u00a0e\" \"\n ");
  for (const char* rare : {"\u2004", "\u00ad", "\u200e"}) {
    EXPECT_EQ(with_plain_blanks(rare), rare);
    EXPECT_NE(unicode_blank_at(rare), nullptr);
  }
  for (const char* other : {"", " ", "\u00e9", "\xc2"}) EXPECT_EQ(unicode_blank_at(other), nullptr);
}

}  // namespace
}  // namespace systole
