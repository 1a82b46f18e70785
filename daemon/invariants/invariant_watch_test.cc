// A violation reaches the file at once, and nothing is opened unless a test asks for it.
#include "daemon/invariants/invariant_watch.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace systole::daemon {
namespace {

// Holds one timer, which the test fires.
struct OneTimer : Timers {
  Id after(Duration time, std::function<void()> task) override {
    delay = time;
    due = std::move(task);
    return 1;
  }
  void cancel(Id /*id*/) override { due = nullptr; }
  void post(std::function<void()> task) override { task(); }
  void fire() { std::exchange(due, nullptr)(); }

  Duration delay{};
  std::function<void()> due;
};

TEST(InvariantWatch, RecordsEachViolationOnceAfterWhatEarlierDaemonsHaveRecorded) {
  const std::string path = fmt::format("{}/systole-violations-{}", testing::TempDir(), ::getpid());
  std::ofstream(path) << "earlier\n";
  auto file = open_violations({{"SYSTOLE_TEST_INVARIANTS", path}});
  ASSERT_TRUE(file);
  OneTimer timers;
  Result<void> state;
  std::optional<InvariantWatch> watch;
  watch.emplace(InvariantWatch::Parts{timers, Logger(), "n1", std::move(*file), [&] { return state; }});
  timers.fire();
  for (const char* violation : {"one", "one", "two"}) {
    state = fail(Errc::kCorrupt, "{}", violation);
    timers.fire();
  }
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  EXPECT_EQ(text.str(), "earlier\ninvariant violated on n1: one\ninvariant violated on n1: two\n");
  EXPECT_EQ(timers.delay, Seconds(1));
  watch.reset();
  EXPECT_FALSE(timers.due);
  std::filesystem::remove(path);
}

TEST(InvariantWatch, NeedsItsVariableAndAFileThatExists) {
  EXPECT_FALSE(open_violations({}).value().open());
  const auto missing = open_violations({{"SYSTOLE_TEST_INVARIANTS", "/nonexistent/violations"}});
  ASSERT_FALSE(missing);
  EXPECT_EQ(
      missing.error().message,
      "cannot open /nonexistent/violations, which SYSTOLE_TEST_INVARIANTS names: No such file or directory");
}

}  // namespace
}  // namespace systole::daemon
