// `systole agent` on real scripts: the skeleton passes, and each way of breaking it is named.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>

#include "admin/session/host.h"
#include "cli/testing/tools_test_support.h"

namespace systole::cli {
namespace {

using ::testing::HasSubstr;

class AgentTool : public ::testing::Test {
 protected:
  void SetUp() override {
    directory_ = ::testing::TempDir() + "agent-tool-XXXXXX";
    ASSERT_NE(::mkdtemp(directory_.data()), nullptr);
    path_ = directory_ + "/shop";
    bench_.environment["HA_RSCTMP"] = directory_;
    ASSERT_EQ(bench_.run({"systole-agent", "new", path_}).code, 0);
    script_ = *read_file(path_);
  }
  void TearDown() override {
    EXPECT_TRUE(write_file(path_, script_, 0755));
    EXPECT_TRUE(
        run_isolated({path_, "stop"},
                     {"PATH=/usr/bin:/bin", "HA_RSCTMP=" + directory_, "OCF_RESOURCE_INSTANCE=agent-test"},
                     "", Seconds(60)));
    std::filesystem::remove_all(directory_);
  }

  Outcome test(std::vector<std::string> options = {}) {
    options.insert(options.begin(), {"systole-agent", "test", path_});
    return bench_.run(options);
  }

  void edit(const std::string& from, const std::string& to) {
    std::string script = *read_file(path_);
    ASSERT_THAT(script, HasSubstr(from));
    ASSERT_TRUE(write_file(path_, script.replace(script.find(from), from.size(), to), 0755));
  }

  void expect_caught(const std::string& check) {
    const Outcome outcome = test();
    EXPECT_EQ(outcome.code, 1);
    EXPECT_THAT(outcome.out, HasSubstr("FAILED   " + check));
  }

  void expect_one_survivor() {
    const Outcome outcome = test({"-o", "arguments=60"});
    EXPECT_EQ(outcome.code, 1);
    const std::string lead = "FAILED   no process is left after stop\n           Still running: ";
    ASSERT_THAT(outcome.out, HasSubstr(lead));
    const pid_t pid = std::stoi(outcome.out.substr(outcome.out.find(lead) + lead.size()));
    EXPECT_THAT(outcome.out, HasSubstr(fmt::format("{}{} (/bin/sleep 60). ", lead, pid)));
    EXPECT_EQ(::kill(pid, SIGKILL), 0);
  }

  ProgramEnd traced(const std::string& action, const std::string& where) {
    return run_isolated({path_, action},
                        {"PATH=/usr/bin:/bin", "OCF_RESOURCE_INSTANCE=web", "HA_RSCTMP=" + directory_,
                         "OCF_RESKEY_trace_ra=1", "OCF_RESKEY_" + where},
                        "", Seconds(60))
        .value();
  }

  // Starts a program that creates the file "ran", and returns the start's exit status as a line.
  std::string start_touch() {
    // cat ends with the last process that has inherited descriptor 4.
    return run_isolated({"/bin/sh", "-c", "{ \"$0\" start 4>&1; echo $?; } 2>/dev/null | cat", path_},
                        {"PATH=/usr/bin:/bin", "HA_RSCTMP=" + directory_, "OCF_RESKEY_program=/bin/touch",
                         "OCF_RESKEY_arguments=" + directory_ + "/ran"},
                        "", Seconds(60))
        .value()
        .output;
  }

  Bench bench_{"<cib/>"};
  std::string directory_, path_, script_;
};

TEST_F(AgentTool, ANewAgentPassesAndIsLeftStopped) {
  const Outcome outcome = test();
  EXPECT_EQ(outcome.code, 0) << outcome.out;
  EXPECT_THAT(outcome.out, HasSubstr(" 0 failed, 0 with a warning, 0 skipped"));
  EXPECT_FALSE(file_exists(directory_ + "/shop-agent-test.pid"));
}

TEST_F(AgentTool, AStartThatIsKilledBeforeItWritesThePidRunsNoProgram) {
  edit("echo \"$! ", "kill -s KILL $$; echo \"$! ");
  EXPECT_EQ(start_touch(), "137\n");
  EXPECT_FALSE(file_exists(directory_ + "/ran"));
}

TEST_F(AgentTool, AStartThatCannotWriteThePidRunsNoProgram) {
  edit("$!)\" >\"$pidfile\"", "$!)\" >/dev/full");
  EXPECT_EQ(start_touch(), "1\n");
  EXPECT_FALSE(file_exists(directory_ + "/ran"));
}

TEST_F(AgentTool, TheProgramRunsAlthoughItsProcessStallsUntilTheStartHasEnded) {
  edit("echo \"$! ", "until [ -e \"$HA_RSCTMP/stalled\" ]; do sleep 0.01; done; echo \"$! ");
  edit("kill -0 $$", "{ touch \"$HA_RSCTMP/stalled\"; while kill -0 $$; do sleep 0.01; done; false; }");
  EXPECT_EQ(start_touch(), "0\n");
  EXPECT_TRUE(file_exists(directory_ + "/ran"));
}

TEST_F(AgentTool, NewOverwritesNothingAndRefusesOddNames) {
  EXPECT_THAT(bench_.run({"systole-agent", "new", path_}).err, HasSubstr("already exists"));
  EXPECT_EQ(bench_.run({"systole-agent", "new", directory_ + "/a$(b)"}).code, 64);
}

TEST_F(AgentTool, AMistypedParameterIsRefused) {
  const Outcome outcome = test({"-o", "progam=/bin/true"});
  EXPECT_EQ(outcome.code, 64);
  EXPECT_THAT(outcome.err, HasSubstr("did you mean program?"));
}

TEST_F(AgentTool, JsonHasEachVerdictAndTheExitReason) {
  const Outcome outcome = test({"--output-as=json", "-o", "program=/no/such"});
  EXPECT_EQ(outcome.code, 1);
  EXPECT_THAT(outcome.out, HasSubstr(R"("result": "failed")"));
  EXPECT_THAT(outcome.out, HasSubstr("/no/such is not installed"));
}

TEST_F(AgentTool, CatchesBrokenXml) {
  edit("</parameters>", "");
  expect_caught("the metadata is well-formed XML");
}

TEST_F(AgentTool, CatchesAMissingAction) {
  edit(R"(<action name="stop" timeout="20s"/>)", "");
  expect_caught("the actions are declared correctly");
}

TEST_F(AgentTool, CatchesAProbeThatFailsAndThenStartsNothing) {
  edit("is_running || return $OCF_NOT_RUNNING", "is_running || return 1");
  edit("start) start ;;", "start) touch \"$HA_RSCTMP/started\" ;;");
  expect_caught("a probe reports a stopped resource");
  EXPECT_FALSE(file_exists(directory_ + "/started"));
}

TEST_F(AgentTool, CatchesAStopThatIsNotIdempotent) {
  edit("stop) stop ;;", "stop) is_running && stop ;;");
  expect_caught("a second stop succeeds");
}

TEST_F(AgentTool, CatchesAStartThatIsNotIdempotent) {
  edit("start) start ;;", "start) ! is_running && start ;;");
  expect_caught("a second start succeeds");
}

TEST_F(AgentTool, CatchesAStopThatStopsNothing) {
  edit("stop) stop ;;", "stop) ;;");
  expect_caught("monitor reports a stopped resource after stop");
}

TEST_F(AgentTool, CatchesAStopThatOnlyForgetsTheProcess) {
  edit("stop) stop ;;", "stop) rm -f \"$pidfile\" ;;");
  edit("setsid ", "setsid env -i ");
  expect_one_survivor();
}

TEST_F(AgentTool, CatchesASecondStartThatLaunchesACopy) {
  edit("if ! is_running; then", "if true; then");
  expect_one_survivor();
}

TEST_F(AgentTool, AStopMayWaitForTheProcessIdToDisappear) {
  edit("stop) stop ;;", "stop) stop; while kill -0 \"$pid\"; do sleep 0.1; done ;;");
  EXPECT_EQ(test().code, 0);
}

TEST_F(AgentTool, NamesWhatIsWrongWithTheFirstLine) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"#!/bin/sh\r\n", "Windows (CRLF) line ends"},
      {"#!/usr/bin/env sh\r\n", "Windows (CRLF) line ends"},
      {"\xef\xbb\xbf#!/bin/sh\n", "byte order mark"},
      {"", "does not begin with a line such as #!"},
      {"#! /no/such -e\n", "interpreter '/no/such' is not installed"}};
  for (const auto& [line, says] : cases) {
    ASSERT_TRUE(write_file(path_, line + script_.substr(script_.find('\n') + 1), 0755));
    EXPECT_THAT(test().out, HasSubstr(says));
  }
}

TEST_F(AgentTool, ANewAgentWritesTracesAndKeepsItsExitReason) {
  EXPECT_EQ(traced("monitor", "trace_dir=" + directory_ + "/t").code, 7);
  EXPECT_THAT(list_folder(directory_ + "/t/shop"),
              ::testing::ElementsAre(::testing::StartsWith("web.monitor.")));
  EXPECT_EQ(traced("odd", "trace_file=" + directory_ + "/log").errors,
            "ocf-exit-reason:unknown action: odd\n");
  EXPECT_THAT(read_file(directory_ + "/log").value(), HasSubstr("+ exit 3"));
  EXPECT_EQ(traced("stop", "trace_file=" + directory_).code, 0);
}

TEST_F(AgentTool, CatchesAStartThatHangs) {
  edit(R"(name="start" timeout="20s")", R"(name="start" timeout="100ms")");
  edit("start) start ;;", "start) sleep 600 ;;");
  expect_caught("start succeeds\n           start was killed after its timeout");
}

TEST_F(AgentTool, CatchesAMonitorThatHidesThePromotedRole) {
  edit("<actions>",
       R"(<actions><action name="promote" timeout="20s"/><action name="demote" timeout="20s"/>)");
  edit("start) start ;;", "start | promote | demote) start ;;");
  expect_caught("monitor reports the promoted role");
}

TEST_F(AgentTool, ADaemonThatKeepsTheAgentsOutputOpenIsNoTimeout) {
  edit("</dev/null >/dev/null 2>&1 &", "&");
  EXPECT_EQ(test().code, 0);
}

}  // namespace
}  // namespace systole::cli
