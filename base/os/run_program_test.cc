#include "base/os/run_program.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>

namespace systole {
namespace {

TEST(RunProgram, PassesInputAndEnvironmentAndReturnsOutputAndStatus) {
  const auto end =
      run_program({.words = {"sh", "-c", "read -r line; echo $line $name; echo warning >&2; exit 3"},
                   .environment = std::vector<std::string>{"name=n1"},
                   .input = "node\n",
                   .capture = ProgramCall::Capture::kMerged});
  ASSERT_TRUE(end);
  EXPECT_EQ(end->code, 3);
  EXPECT_EQ(end->output, "node n1\nwarning\n");
}

TEST(RunProgram, ReportsASignalAndAMissingProgram) {
  EXPECT_EQ(run_program({.words = {"sh", "-c", "kill -KILL $$"}})->code, 137);
  EXPECT_EQ(run_program({.words = {"/no/such/program"}}).error().code, Errc::kNotFound);
}

TEST(RunProgram, KillsAProgramThatHangsOrFloods) {
  EXPECT_EQ(run_program({.words = {"sleep", "600"}, .timeout = std::chrono::seconds(0)}).error().message,
            "sleep did not finish within 0 s");
  EXPECT_EQ(run_program({.words = {"yes"}}).error().message, "yes printed more than 64 MiB");
}

TEST(RunProgram, KeepsStreamsApartEvenIfAScriptOpensThemAnew) {
  const auto end =
      run_program({.words = {"sh", "-c", "echo a >&2; echo b >/dev/stderr; head -c 300000 /dev/zero"},
                   .capture = ProgramCall::Capture::kApart});
  EXPECT_EQ(end.value().errors, "a\nb\n");
  EXPECT_EQ(end.value().output.size(), 300'000U);
}

TEST(RunProgram, GivesOnlyPipes) {
  using enum ProgramCall::Capture;
  const auto count_pipes = [](ProgramCall::Capture capture) {
    const char* script = "for n in 0 1 2; do readlink /proc/$$/fd/$n; done | head -n $0 | grep -c ^pipe:";
    return run_program({.words = {"sh", "-c", script, capture == kOutput ? "2" : "3"}, .capture = capture})
        .value()
        .output;
  };
  EXPECT_EQ(count_pipes(kOutput), "2\n");
  EXPECT_EQ(count_pipes(kMerged), "3\n");
  EXPECT_EQ(count_pipes(kApart), "3\n");
}

TEST(RunProgram, PassesLargeInputWhileTheProgramPrints) {
  std::string input;
  for (int line = 0; line < 500'000; ++line) input += std::to_string(line) + "\n";
  const auto end = run_program({.words = {"tee", "/dev/stderr"},
                                .input = input,
                                .capture = ProgramCall::Capture::kApart,
                                .timeout = Seconds(60),
                                .most_kept = SIZE_MAX});
  EXPECT_TRUE(end.value().output == input);
  EXPECT_TRUE(end.value().errors == input);
}

TEST(RunProgram, SurvivesAProgramThatLeavesItsInputUnread) {
  const std::string input(1 << 22, 'x');
  EXPECT_EQ(run_program({.words = {"sh", "-c", "exec <&-; sleep 0.1; echo done"}, .input = input})->output,
            "done\n");
  EXPECT_EQ(
      run_program({.words = {"sleep", "600"}, .input = input, .timeout = Milliseconds(50)}).error().code,
      Errc::kTimeout);
}

TEST(RunProgram, KeepsOnlyTheBeginningOfLongOutput) {
  const auto end = run_program({.words = {"seq", "100000"}, .most_kept = 4});
  EXPECT_EQ(end.value().code, 0);
  EXPECT_EQ(end.value().output, "1\n2\n");
}

TEST(RunProgram, WhatTheProgramLeavesRunningIsNotAwaitedAndCanGoOnPrinting) {
  const std::string mark = testing::TempDir() + "systole-left-running-" + std::to_string(::getpid());
  const char* script = R"(echo started
    (for turn in $(seq 3000); do [ -e "$0.go" ] && break; sleep 0.01; done; seq 100000 && mv "$0.go" "$0") &)";
  const auto end =
      run_program({.words = {"sh", "-c", script, mark}, .capture = ProgramCall::Capture::kMerged});
  EXPECT_EQ(end.value().output, "started\n");
  std::ofstream(mark + ".go").close();
  for (int turn = 0; turn < 3000 && !std::filesystem::exists(mark); ++turn) ::usleep(10'000);
  EXPECT_TRUE(std::filesystem::remove(mark));
}

TEST(RunProgram, AProgramOfAnotherUserCanOpenItsStreamsAnew) {
  if (::geteuid() != 0) GTEST_SKIP() << "it needs root";
  const auto end = run_program({.words = {"sh", "-c", "cat /dev/stdin >/dev/stdout"},
                                .input = "text",
                                .identity = UserIds::with_one_group(65534, 65534)});
  EXPECT_EQ(end.value().output, "text");
}

}  // namespace
}  // namespace systole
