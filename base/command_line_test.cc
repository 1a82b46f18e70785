#include "base/command_line.h"

#include <gtest/gtest.h>

#include "base/version.h"

namespace systole {
namespace {

struct Given {
  std::string name = "no";
  unsigned port = 5403;
  bool debug = false;
  std::optional<int> done;
  std::string out;
};

Given run(std::vector<std::string> words) {
  Given g;
  CommandLine app("tool: does -this-\\that");
  app.flag("-d,--debug", g.debug, "Log more");
  app.text("--name", g.name, "on or off", {"on", "off"});
  app.number("-p,--port", g.port, "Port", 1, 65535);
  words.insert(words.begin(), "tool");
  std::vector<char*> argv;
  argv.reserve(words.size());
  for (auto& word : words) argv.push_back(word.data());
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  g.done = app.parse(static_cast<int>(argv.size()), argv.data());
  g.out = testing::internal::GetCapturedStdout();
  testing::internal::GetCapturedStderr();
  return g;
}

TEST(CommandLine, FillsWhatIsNamedAndRefusesWhatIsWrong) {
  const Given g = run({"-d", "--name", "on", "-p", "7"});
  EXPECT_FALSE(g.done);
  EXPECT_TRUE(g.debug);
  EXPECT_EQ(g.name, "on");
  EXPECT_EQ(g.port, 7U);
  EXPECT_EQ(run({"--port", "0"}).done, 64);
  for (const char* port : {"65536", "-1", "-18446744073709551615", "99999999999999999999", "010", "7x", ""})
    EXPECT_EQ(run({"--port", port}).done, 64) << port;
  EXPECT_EQ(run({"--name", "maybe"}).done, 64);
  EXPECT_EQ(run({"--nothing"}).done, 64);
  EXPECT_EQ(run({"--help"}).done, 0);
}

TEST(CommandLine, AnswersVersionWithoutBeingToldTo) {
  const Given g = run({"--version"});
  EXPECT_EQ(g.done, 0);
  EXPECT_EQ(g.out, "Systole " SYSTOLE_VERSION "\n");
}

TEST(CommandLine, AWrongNumberIsToldWhatIsPossible) {
  EXPECT_EQ(WholeNumber{}("18446744073709551615"), "");
  EXPECT_EQ(WholeNumber{}("0"), "");
  EXPECT_EQ(WholeNumber{}("18446744073709551616"),
            "Invalid value 18446744073709551616: use a whole number from 0 to 18446744073709551615");
  EXPECT_EQ((WholeNumber{1, 9}("-1")), "Invalid value -1: use a whole number from 1 to 9");
}

TEST(CommandLine, WritesItsManualPageAndWhatCompletionOffers) {
  const std::string page = run({"--man"}).out;
  EXPECT_TRUE(page.starts_with(".TH tool 8 ")) << page;
  EXPECT_NE(page.find("does \\-this\\-\\ethat"), std::string::npos) << page;
  EXPECT_NE(page.find(".TP\n\\fB\\-p, \\-\\-port\\fR \\fIVALUE\\fR\nPort\n"), std::string::npos) << page;
  const std::string words = run({"--list-options"}).out;
  EXPECT_NE(words.find("--debug\n"), std::string::npos) << words;
  EXPECT_NE(words.find("--port=\n"), std::string::npos) << words;
}

}  // namespace
}  // namespace systole
