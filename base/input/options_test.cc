#include "base/input/options.h"

#include <gtest/gtest.h>

namespace systole {
namespace {

std::string options_read(const std::vector<std::string>& args) {
  constexpr auto kValue = Option::Takes::kValue;
  const auto parsed = read_options(
      {{"",
        {{"dry-run", 'n'}, {"timeout", 0, kValue, "TIME", "", "limit wait"}, {"-f", 'f', kValue, "TIME"}}}},
      args);
  return parsed ? fmt::format("{} {}", fmt::join(parsed->given, ""), fmt::join(parsed->operands, ","))
                : parsed.error().message;
}

TEST(ReadOptions, OptionsAndOperandsComeInAnyOrder) {
  EXPECT_EQ(options_read({"a", "--timeout", "1", "-", "--wait=2", "-n", "--", "-n"}),
            R"(("timeout", "1")("timeout", "2")("dry-run", "") a,-,-n)");
}

TEST(ReadOptions, AnOptionMayHaveOnlyALetter) {
  EXPECT_EQ(options_read({"-f", "-2h"}), R"(("-f", "-2h") )");
  EXPECT_EQ(options_read({"-f"}), "-f needs a value (TIME)");
  EXPECT_EQ(options_read({"--f=1"}), "unknown option --f");
  EXPECT_EQ(options_read({"---f=1"}), "unknown option ---f");
}

TEST(ReadOptions, MistakesAreNamed) {
  EXPECT_EQ(options_read({"--dry"}), "unknown option --dry; did you mean --dry-run?");
  EXPECT_EQ(options_read({"--dry-run=no"}), "--dry-run takes no value");
}

}  // namespace
}  // namespace systole
