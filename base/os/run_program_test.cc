#include "base/os/run_program.h"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace systole
