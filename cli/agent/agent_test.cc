// `systole agent` on real scripts: the skeleton passes, and each way of breaking it is named.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <filesystem>

#include "admin/session/host.h"
#include "cli/testing/tools_test_support.h"
#include "places.h"

namespace systole::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class AgentTool : public ::testing::Test {
 protected:
  void SetUp() override {
    directory_ = ::testing::TempDir() + "agent-tool-XXXXXX";
    ASSERT_NE(::mkdtemp(directory_.data()), nullptr);
    path_ = directory_ + "/shop";
    bench_.environment["HA_RSCTMP"] = directory_;
    bench_.environment["SYSTOLE_AGENTS_DIR"] = SYSTOLE_AGENTS_BUILT;
    bench_.environment["SYSTOLE_LOG"] = directory_ + "/output";
    ASSERT_EQ(bench_.run({"systole-agent", "new", path_}).code, 0);
    script_ = *read_file(path_);
  }
  void TearDown() override {
    EXPECT_TRUE(write_file(path_, script_, 0755));
    EXPECT_EQ(act("stop").code, 0);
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

  // The agent then does without Process. Its start can call `launch`.
  void use_pid_file(const std::string& stop) {
    edit(
        "monitor() {",
        R"(launch() { setsid env -i "$program" "$arguments" >/dev/null 2>&1 3>&- & echo $! >"$HA_RSCTMP/pid"; }
monitor() {)");
    edit("monitor) monitor ;;", R"(monitor) [ -e "$HA_RSCTMP/pid" ] || exit 7 ;;)");
    edit("stop) stop ;;", "stop) " + stop + " ;;");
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

  ProgramEnd run_agent(const std::string& action, std::vector<std::string> variables) {
    variables.emplace_back("PATH=/usr/bin:/bin");
    for (const auto& [name, value] : bench_.environment)
      variables.push_back(fmt::format("{}={}", name, value));
    return run_isolated({path_, action}, variables, "", Seconds(60)).value();
  }

  ProgramEnd traced(const std::string& action, const std::string& where) {
    return run_agent(action, {"OCF_RESOURCE_INSTANCE=web", "OCF_RESKEY_trace_ra=1", "OCF_RESKEY_" + where});
  }

  // Runs one action for the resource that the test uses, with a shell script as its program.
  ProgramEnd act(const std::string& action, const std::string& timeout = "20000") {
    return run_agent(action,
                     {"OCF_RESOURCE_INSTANCE=agent-test", "OCF_RESKEY_program=" + directory_ + "/program",
                      "OCF_RESKEY_arguments=" + directory_, "OCF_RESKEY_CRM_meta_timeout=" + timeout});
  }
  void write_program(const std::string& commands) {
    ASSERT_TRUE(write_file(directory_ + "/program", "#!/bin/sh\n" + commands + "\n", 0755));
  }

  // The first number in a file of the directory, once it is there.
  pid_t id_in(const std::string& name) {
    for (int look = 0; look < 3000; ++look, sleep_for(Milliseconds(10)))
      if (const auto text = read_file(directory_ + "/" + name); text && text->ends_with('\n'))
        return std::stoi(*text);
    throw std::runtime_error(name + " was not written");
  }
  static bool runs(pid_t id) {
    const auto stat = read_file(fmt::format("/proc/{}/stat", id));
    return stat && !stat->empty() && stat->find(") Z ") == std::string::npos;
  }
  static void kill_and_wait(pid_t id) {
    ASSERT_EQ(::kill(id, SIGKILL), 0);
    while (runs(id)) sleep_for(Milliseconds(5));
  }

  // Starts a program whose worker leaves the session and runs `setup`, and returns the worker.
  pid_t start_with_worker(const std::string& setup) {
    write_program(fmt::format(
        R"(echo $$ >"$1/main"; setsid sh -c '{}; echo $$ >"$0/worker"; while :; do sleep 0.1; done' "$1"; exit)",
        setup));
    EXPECT_EQ(act("start").code, 0);
    return id_in("worker");
  }

  Bench bench_{"<cib/>"};
  std::string directory_, path_, script_;
};

TEST_F(AgentTool, ANewAgentPassesAndIsLeftStopped) {
  const Outcome outcome = test();
  EXPECT_EQ(outcome.code, 0) << outcome.out;
  EXPECT_THAT(outcome.out, HasSubstr(" 0 failed, 0 with a warning, "));
  EXPECT_THAT(outcome.out, HasSubstr("ok       start succeeds after a crash without a stop"));
  EXPECT_FALSE(file_exists(directory_ + "/Process-agent-test"));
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
  EXPECT_THAT(outcome.out, HasSubstr("/no/such does not exist"));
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
  edit("process monitor || return\n", "process monitor || return 1\n");
  edit("start) start ;;", "start) touch \"$HA_RSCTMP/started\" ;;");
  expect_caught("a probe reports a stopped resource");
  EXPECT_FALSE(file_exists(directory_ + "/started"));
}

TEST_F(AgentTool, CatchesAStopThatIsNotIdempotent) {
  edit("stop) stop ;;", "stop) process monitor && stop ;;");
  expect_caught("a second stop succeeds");
}

TEST_F(AgentTool, CatchesAStartThatIsNotIdempotent) {
  edit("start) start ;;", "start) ! process monitor && start ;;");
  expect_caught("a second start succeeds");
}

TEST_F(AgentTool, CatchesAStopThatStopsNothing) {
  edit("stop) stop ;;", "stop) ;;");
  expect_caught("monitor reports a stopped resource after stop");
}

TEST_F(AgentTool, CatchesAStopThatOnlyForgetsTheProcess) {
  edit("start) start ;;", "start) [ -e \"$HA_RSCTMP/pid\" ] || launch ;;");
  use_pid_file("rm -f \"$HA_RSCTMP/pid\"");
  expect_one_survivor();
}

TEST_F(AgentTool, CatchesASecondStartThatLaunchesACopy) {
  edit("start) start ;;", "start) launch ;;");
  use_pid_file(R"sh(kill "$(cat "$HA_RSCTMP/pid")"; rm -f "$HA_RSCTMP/pid")sh");
  expect_one_survivor();
}

TEST_F(AgentTool, AStopMayWaitForTheProcessIdToDisappear) {
  edit("start) start ;;", "start) [ -e \"$HA_RSCTMP/pid\" ] || launch ;;");
  use_pid_file(R"sh(while kill "$(cat "$HA_RSCTMP/pid")"; do sleep 0.1; done; rm -f "$HA_RSCTMP/pid")sh");
  EXPECT_EQ(test({"--no-kill"}).code, 0);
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
  edit("start) start ;;", "start) [ -e \"$HA_RSCTMP/pid\" ] || launch ;;");
  use_pid_file(R"sh(kill "$(cat "$HA_RSCTMP/pid")"; rm -f "$HA_RSCTMP/pid")sh");
  edit(" >/dev/null 2>&1 3>&- &", " &");
  EXPECT_EQ(test({"--no-kill"}).code, 0);
}

TEST_F(AgentTool, ANewAgentEndsTheWorkersOfADeadProgram) {
  const pid_t worker = start_with_worker(R"(trap "sleep 0.5; touch $0/ended; exit" TERM)");
  kill_and_wait(id_in("main"));
  EXPECT_THAT(act("monitor").errors, HasSubstr("the program has left"));
  EXPECT_EQ(act("stop").code, 0);
  EXPECT_TRUE(file_exists(directory_ + "/ended"));
  EXPECT_FALSE(runs(worker));
  EXPECT_EQ(act("monitor").code, 7);
}

TEST_F(AgentTool, ANewAgentKillsAWorkerThatIgnoresSigterm) {
  const pid_t worker = start_with_worker(R"(trap "" TERM)");
  EXPECT_EQ(act("stop", "600").code, 0);
  EXPECT_FALSE(runs(worker));
}

TEST_F(AgentTool, ANewAgentStartsNoCopyBesideOldWorkers) {
  const pid_t worker = start_with_worker(":");
  kill_and_wait(id_in("main"));
  EXPECT_EQ(act("start").code, 0);
  EXPECT_FALSE(runs(worker));
}

TEST_F(AgentTool, ANewAgentKeepsTheOutputAndQuotesItsEnd) {
  write_program("echo starting; sleep 0.5; echo no such port >&2; exit 3");
  edit("is_healthy() { true; }", "is_healthy() { false; }");
  const ProgramEnd end = act("start");
  EXPECT_EQ(end.code, 1);
  EXPECT_THAT(end.errors, HasSubstr("exited with status 3. Its last output: starting | no such port"));
  EXPECT_THAT(read_file(directory_ + "/output").value(), HasSubstr("info: starting\n"));
}

TEST_F(AgentTool, AnActiveResourceIsLeftAlone) {
  const pid_t worker = start_with_worker(":");
  expect_caught("a probe reports a stopped resource");
  EXPECT_TRUE(runs(worker));
  EXPECT_EQ(act("monitor").code, 0);
}

TEST_F(AgentTool, OnlyProcessesOfTheStartAreKilled) {
  // The monitor that precedes the kill leaves a daemon, and so does this process, which is also the tester's.
  const pid_t own = ::fork();
  if (own == 0) ::_exit(::execl("/bin/sleep", "sleep", "60", nullptr));
  edit("start) start ;;", R"(start) echo >>"$HA_RSCTMP/starts"; start ;;)");
  edit("monitor) monitor ;;", R"(monitor)
  if [ -e "$HA_RSCTMP/starts" ] && [ $(wc -l <"$HA_RSCTMP/starts") = 4 ] && process monitor; then
    setsid sleep 60 >/dev/null 2>&1 3>&- & echo $! >"$HA_RSCTMP/other"
  fi; monitor ;;)");
  const Outcome outcome = test();
  EXPECT_THAT(outcome.out, HasSubstr("ok       start succeeds after a crash without a stop"));
  EXPECT_THAT(outcome.out, HasSubstr("FAILED   no process is left at the end"));
  for (const pid_t id : {own, id_in("other")}) {
    ASSERT_TRUE(runs(id));
    kill_and_wait(id);
  }
  ::waitpid(own, nullptr, 0);
}

TEST_F(AgentTool, WithoutItsProgramTheAgentCannotReachTheHostsProcesses) {
  edit(
      "stop) stop ;;",
      fmt::format(R"(stop) [ -e "$program" ] || ! {{ kill -0 {0} || [ -e /proc/{0} ]; }} || exit 1; stop ;;)",
                  ::getpid()));
  const Outcome outcome = test({"--no-kill"});
  if (outcome.out.find("skipped  a node without the program") != std::string::npos)
    GTEST_SKIP() << outcome.out;
  EXPECT_THAT(outcome.out, HasSubstr("ok       stop succeeds without /"));
}

TEST_F(AgentTool, AHelperThatEndsByItselfIsNotTakenForTheService) {
  edit("start) start ;;", R"(start) touch "$HA_RSCTMP/on"; sleep 1.5 >/dev/null 2>&1 3>&- & ;;)");
  edit("stop) stop ;;", R"(stop) rm -f "$HA_RSCTMP/on" ;;)");
  edit("monitor) monitor ;;", R"(monitor) [ -e "$HA_RSCTMP/on" ] || exit 7 ;;)");
  const Outcome outcome = test();
  EXPECT_EQ(outcome.code, 0) << outcome.out;
  EXPECT_THAT(outcome.out, HasSubstr("skipped  recovery from a crash"));
}

TEST_F(AgentTool, TheAgentHasTheDaemonsEnvironmentAndNotTheCallers) {
  bench_.environment["APP_HOME"] = "/srv";
  bench_.environment["PATH"] = "/home/me/bin";
  edit("meta-data) metadata ;;", "meta-data) metadata; echo \"[$PWD $(umask) $APP_HOME] $PATH\" >&2 ;;");
  const Outcome outcome = test({"--metadata-only", "-V"});
  EXPECT_THAT(outcome.err, HasSubstr("== meta-data returned 0\n[/ 0022 ] "));
  EXPECT_THAT(outcome.err, Not(HasSubstr("/home/me")));
}

TEST_F(AgentTool, ATraceIsShownAlsoOfAnActionThatHangs) {
  edit(R"(name="start" timeout="20s")", R"(name="start" timeout="1s")");
  edit("start) start ;;", "start) sleep 600 ;;");
  EXPECT_THAT(test({"-VV"}).err, HasSubstr("+ sleep 600\n"));
}

TEST_F(AgentTool, TheParametersForTracingAreTaken) {
  test({"-o", "trace_ra=1", "-o", "trace_file=" + directory_ + "/trace", "-o", "program=/no/such"});
  EXPECT_THAT(read_file(directory_ + "/trace").value_or(""), HasSubstr("+ process validate-all"));
  EXPECT_EQ(test({"-VV", "-o", "trace_ra=1"}).code, 64);
}

TEST_F(AgentTool, NamesWhatXmlAndTheSchemaForbid) {
  const std::vector<std::array<std::string, 3>> cases = {
      {"Runs a program", "Runs & ends", "line 4, column 28: '&' that does not begin an entity"},
      {"<?xml", "\n<?xml", "nothing may precede the XML declaration"},
      {"</resource-agent>", "</resource-agent>done", "something follows the root element"},
      {"<shortdesc lang=\"en\">Program", "<shortdesc>Program",
       "<shortdesc> of parameter program lacks the attribute lang"},
      {"name=\"program\"", R"(name="program" required="yes")",
       "has required=\"yes\", which is not one of 0, 1"},
      {"name=\"program\"", R"(name="program" requird="1")",
       "parameter program has the unknown attribute requird"},
      {"\"string\"", "\"select\"", "has the type select, but no <option>"},
      {"<version>1.1</version>", "<shortdesc lang=\"de\"/><version>1.1</version>",
       "must have <version> before <shortdesc>"},
      {"<actions>", "<version>1.1</version><actions>", "has a second <version>"},
      {"<actions>", "<actions><acton/>", "<actions> has the unknown element <acton>"},
      {"<content type=\"string\"/>", "", "parameter user lacks <content>"}};
  for (const auto& [from, to, says] : cases) {
    ASSERT_TRUE(write_file(path_, script_, 0755));
    edit(from, to);
    const Outcome outcome = test({"--metadata-only"});
    EXPECT_EQ(outcome.code, 1) << says;
    EXPECT_THAT(outcome.out, HasSubstr(says));
  }
}

TEST_F(AgentTool, AnAgentOfOcf10IsOnlyWarnedOfTheSchema) {
  edit("<version>1.1</version>", "<version>1.0</version><author/>");
  edit("<resource-agent", "<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n<resource-agent");
  const Outcome outcome = test({"--metadata-only"});
  EXPECT_EQ(outcome.code, 0);
  EXPECT_THAT(outcome.out, HasSubstr("WARNING  the metadata follows the schema"));
}

}  // namespace
}  // namespace systole::cli
