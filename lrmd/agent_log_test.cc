#include "lrmd/agent_log.h"

#include <gmock/gmock.h>

namespace systole::lrmd {
namespace {

class AgentLogTest : public testing::Test {
 protected:
  void ran(int rc, const std::string& errors, const std::string& output = "") {
    agent_log.record(log, op, {.output = output, .errors = errors}, {.rc = rc, .status = OpStatus::kDone},
                     now);
    now += op.interval;
  }

  std::vector<std::string> lines;
  Logger log{[this](Level level, std::string_view, std::string_view line) {
               lines.push_back(fmt::format("{}: {}", level_name(level), line));
             },
             "lrmd"};
  Operation op{.resource = "db", .task = "monitor", .interval = Seconds(10)};
  Time now{Seconds(5)};
  AgentLog agent_log;
};

TEST_F(AgentLogTest, AFailureIsAWarningWithBothStreamsAndNoSecret) {
  op.parameters = {{"db_Password", "hunter2"}, {"user", "admin"}};
  ran(0, "INFO: fine\n\n", "chatter\n");
  ran(1, "login admin/hunter2 \x1b[31mfailed", "no route\n");
  EXPECT_THAT(lines, testing::ElementsAre("info: monitor of db, stderr: INFO: fine",
                                          "warning: monitor of db, stdout: no route",
                                          "warning: monitor of db, stderr: login admin/*** ?[31mfailed"));
}

TEST_F(AgentLogTest, LongOutputKeepsItsBeginningAndEnd) {
  std::string errors;
  for (int i = 1; i <= 100; ++i) errors += fmt::format("line {}\n", i);
  ran(1, errors + std::string(5000, 'x'));
  ASSERT_EQ(lines.size(), AgentLog::kMostLines + 1);
  EXPECT_THAT(lines[0], testing::EndsWith("line 1"));
  EXPECT_THAT(lines[10], testing::EndsWith("(81 lines omitted)"));
  EXPECT_THAT(lines[19], testing::EndsWith("line 100"));
  EXPECT_THAT(lines[20], testing::EndsWith(": " + std::string(AgentLog::kLongestLine, 'x')));
}

TEST_F(AgentLogTest, AMonitorThatRepeatsItselfIsLoggedOnce) {
  for (int i = 0; i < 1000; ++i) ran(0, fmt::format("12:{} INFO: fine", i));
  EXPECT_EQ(lines.size(), 1U);
  ran(0, "WARNING: replication lags");
  EXPECT_EQ(lines.size(), 2U);
}

TEST_F(AgentLogTest, NeitherChangingTextNorFlappingFloodsTheLog) {
  const auto runs = static_cast<std::size_t>(AgentLog::kQuietPeriod / op.interval);
  for (std::size_t i = 0; i < 2 * runs; ++i) ran(0, std::string(i + 1, 'x'));
  EXPECT_EQ(std::exchange(lines, {}).size(), 2U);
  for (std::size_t i = 0; i < runs; ++i) ran(i % 2 == 0 ? 1 : 0, "flaps");
  EXPECT_EQ(lines.size(), AgentLog::kMostRunsPerPeriod);
}

}  // namespace
}  // namespace systole::lrmd
