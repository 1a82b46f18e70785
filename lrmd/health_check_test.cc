// Health checks through the real executor. Scripts stand for the agent and for systole-check.
#include "lrmd/health_check.h"

#include <gmock/gmock.h>

#include "lrmd/testing/test_world.h"

namespace systole::lrmd {
namespace {

using enum Impairment;
using testing::ElementsAre, testing::Pair;

class HealthCheckTest : public testing::Test {
 protected:
  HealthCheckTest() {
    Paths paths;
    paths.ocf_root = world.dir + "/ocf";
    paths.tools = world.dir;
    const std::string preamble = "cd " + world.dir + "\nPATH=/usr/bin:/bin\n";
    world.script("ocf/resource.d/test/A",
                 preamble +
                     "echo $1 >>calls; env >>seen\n"
                     "[ -e $1 ] && echo ocf-exit-reason:it is gone >&2 && exit $(cat $1)\n"
                     "exit 0\n");
    // Each line of "answers" is the exit code of one check, an impairment, or a further line of a check that
    // passes. The last one stays.
    world.script("systole-check",
                 preamble +
                     "echo check >>calls; code=$(head -n 1 answers); sed -i '1{$!d}' answers\n"
                     "[ $code = hang ] && exec sleep 600\n"
                     "echo 'refused hunter2'\n"
                     "case $code in [0-9]) exit $code ;; *=*) echo $code; exit 0 ;; esac\n"
                     "echo impairment=$code; exit 3\n");
    executor = std::make_unique<Executor>(world.ports(), Logger(), paths, "n1");
  }

  int ask(const std::string& task, Milliseconds interval = {}, Milliseconds timeout = Seconds(20)) {
    return executor->execute({.resource = "r",
                              .agent = {"ocf", "test", "A"},
                              .task = task,
                              .interval = interval,
                              .timeout = timeout,
                              .meta = meta},
                             [this](const OpResult& result) { results.push_back(result); });
  }
  bool has_results(std::size_t count) {
    return world.wait_until([&] { return results.size() >= count; });
  }
  bool is_checking() {
    return world.wait_until([&] { return world.read("calls").ends_with("check\n"); });
  }

  // Runs a monitor through these answers, and gives each result that is reported.
  std::vector<std::pair<int, Impairment>> monitored(const std::string& answers) {
    world.write("answers", answers + "hang\n");
    ask("monitor", Milliseconds(1), Seconds(600));
    const auto checks = std::ranges::count(answers, '\n') + 1;
    EXPECT_TRUE(
        world.wait_until([&] { return std::ranges::count(world.read("calls"), '\n') == 2 * checks; }));
    std::vector<std::pair<int, Impairment>> seen;
    seen.reserve(results.size());
    for (const OpResult& each : results) seen.emplace_back(each.rc, each.check.impairment);
    return seen;
  }

  std::map<std::string, std::string> meta{{"CRM_meta_health_check", "pop3://me@host"},
                                          {"CRM_meta_health_check_password", "hunter2"}};
  TestWorld world;
  std::unique_ptr<Executor> executor;
  std::vector<OpResult> results;
};

TEST_F(HealthCheckTest, AStartEndsWhenTheCheckPassesAndTheAgentNeverSeesItsOptions) {
  world.write("answers", "1\n1\n0\n");
  ask("start");
  ASSERT_TRUE(has_results(1));
  EXPECT_EQ(results[0].rc, ocf::kOk);
  EXPECT_EQ(world.read("calls"), "start\ncheck\nmonitor\ncheck\nmonitor\ncheck\n");
  EXPECT_EQ(world.read("seen").find("health"), std::string::npos);
}

TEST_F(HealthCheckTest, OnlyAStartThatFailsByItsCheckHasAnObstacle) {
  world.write("answers", "1\nhang\n");
  ask("start", {}, Seconds(2));
  ASSERT_TRUE(has_results(1));
  EXPECT_EQ(results[0].status, OpStatus::kDone);
  EXPECT_EQ(results[0].rc, ocf::kGenericError);
  EXPECT_EQ(results[0].exit_reason,
            "its health check pop3://me@host did not pass within 2 s: refused ***; it was still running, so "
            "raise `op start timeout` if it needs longer");
  EXPECT_EQ(results[0].check.impairment, Impairment::kUnproven);
  EXPECT_EQ(results[0].obstacle, kFailedCheck);
  world.write("calls", "");
  world.write("start", "1");
  ask("start");
  ASSERT_TRUE(has_results(2));
  EXPECT_EQ(results[1].rc, ocf::kGenericError);
  EXPECT_EQ(results[1].obstacle, "");
  EXPECT_EQ(world.read("calls"), "start\n");
}

TEST_F(HealthCheckTest, AStartDoesNotWaitForAServiceThatHasDied) {
  world.write("answers", "1\n");
  world.write("monitor", "7");
  ask("start", {}, Seconds(600));
  ASSERT_TRUE(has_results(1));
  EXPECT_EQ(results[0].exit_reason,
            "its health check pop3://me@host did not pass before the resource failed: it is gone");
}

TEST_F(HealthCheckTest, AProbeAndAStopRunNoCheckAndWaitForNone) {
  world.write("answers", "hang\n");
  ask("monitor");
  ask("start", {}, Seconds(600));
  ASSERT_TRUE(is_checking());
  ask("stop");
  ASSERT_TRUE(has_results(3));
  EXPECT_EQ(world.read("calls"), "monitor\nstart\ncheck\nstop\n");
  EXPECT_EQ(results[0].rc, ocf::kOk);
  EXPECT_EQ(results[1].status, OpStatus::kCancelled);
  EXPECT_EQ(results[2].rc, ocf::kOk);
  ask("monitor", Seconds(10), Seconds(600));
  ASSERT_TRUE(is_checking());
  executor->cancel("r", "monitor", Seconds(10), nullptr);
  ask("demote");
  ASSERT_TRUE(has_results(4));
  EXPECT_EQ(results[3].task, "demote");
}

TEST_F(HealthCheckTest, AMonitorFailsInItsRoleAfterThreeFailedChecksInARow) {
  world.write("answers", "1\n1\n0\n1\n1\n1\nhang\n");
  world.write("monitor", "8");
  ask("monitor", Milliseconds(1));
  ASSERT_TRUE(has_results(6));
  std::vector<std::pair<int, int>> seen;
  seen.reserve(results.size());
  for (const OpResult& each : results) seen.emplace_back(each.rc, each.failed_checks);
  EXPECT_EQ(seen, (decltype(seen){{ocf::kDegradedPromoted, 1},
                                  {ocf::kDegradedPromoted, 2},
                                  {ocf::kRunningPromoted, 0},
                                  {ocf::kDegradedPromoted, 1},
                                  {ocf::kDegradedPromoted, 2},
                                  {ocf::kFailedPromoted, 2}}));
  EXPECT_EQ(results[5].exit_reason,
            "its health check pop3://me@host has failed 3 times in a row: refused ***");
  EXPECT_EQ(results[5].obstacle, "");
  EXPECT_GE(results[5].failing_for, results[4].failing_for + results[5].exec_time);
  EXPECT_EQ(results[2].failing_for, Duration::zero());
  EXPECT_EQ(world.read("answers"), "hang\n");
}

TEST_F(HealthCheckTest, ACheckThatCannotBeRunTakesNothingDownAndIsNoPlainSuccess) {
  world.write("answers", "2\n");
  ask("start");
  ask("monitor", Seconds(10));
  ASSERT_TRUE(has_results(2));
  EXPECT_EQ(results[0].rc, ocf::kOk);
  EXPECT_EQ(results[1].rc, ocf::kDegraded);
  EXPECT_EQ(results[1].exit_reason, "its health check cannot be run: refused ***");
}

TEST_F(HealthCheckTest, AStartWaitsForAServerThatLoadsAndNotForOneThatIsBusyOrRefuses) {
  for (const char* last : {"busy\n", "refused\n"}) {
    results.clear();
    world.write("calls", "");
    world.write("answers", std::string("loading\n") + last);
    ask("start");
    ASSERT_TRUE(has_results(1));
    EXPECT_EQ(results[0].rc, ocf::kOk);
    EXPECT_EQ(world.read("calls"), "start\ncheck\nmonitor\ncheck\n");
  }
}

TEST_F(HealthCheckTest, AnAnswerDegradesAMonitorAndEndsARowOfFailures) {
  EXPECT_THAT(
      monitored("1\n1\nbusy\nbusy\nbusy\nbusy\n1\nrefused\nloading\n0\n"),
      ElementsAre(Pair(ocf::kDegraded, kNone), Pair(ocf::kDegraded, kNone), Pair(ocf::kDegraded, kBusy),
                  Pair(ocf::kDegraded, kNone), Pair(ocf::kDegraded, kRefused), Pair(ocf::kDegraded, kLoading),
                  Pair(ocf::kOk, kNone)));
  EXPECT_EQ(results.at(2).failed_checks, 0);
  EXPECT_EQ(results.at(2).exit_reason, "its health check pop3://me@host finds the server busy: refused ***");
  EXPECT_EQ(results.at(3).failed_checks, 1);
}

TEST_F(HealthCheckTest, ACheckThatNoStartWaitsForFailsOnlyOnceItHasPassed) {
  meta["CRM_meta_health_check_after"] = "web";
  ask("start");
  ASSERT_TRUE(has_results(1));
  EXPECT_EQ(world.read("calls"), "start\n");
  world.write("calls", "");
  results.clear();
  EXPECT_THAT(monitored("1\n1\n1\n1\n1\n0\n1\n1\n1\n"),
              ElementsAre(Pair(ocf::kDegraded, kUnproven), Pair(ocf::kOk, kNone), Pair(ocf::kDegraded, kNone),
                          Pair(ocf::kDegraded, kNone), Pair(ocf::kGenericError, kNone)));
  EXPECT_EQ(results.at(0).failed_checks, 0);
}

TEST_F(HealthCheckTest, ACheckOfThePromotedRoleRunsOnlyThere) {
  meta["CRM_meta_health_check_role"] = "Promoted";
  world.write("answers", "busy\n");
  ask("start");
  ask("monitor", Seconds(600));
  ASSERT_TRUE(has_results(2));
  world.write("monitor", "8");
  ask("monitor", Seconds(601));
  ASSERT_TRUE(has_results(3));
  EXPECT_EQ(world.read("calls"), "start\nmonitor\nmonitor\ncheck\n");
  EXPECT_EQ(results[1].rc, ocf::kOk);
  EXPECT_EQ(results[2].rc, ocf::kDegradedPromoted);
}

TEST_F(HealthCheckTest, AMonitorReportsACertificateThatExpiresAndItsRenewal) {
  EXPECT_THAT(monitored("0\ncertificate-expires=1800000000\n0\n"),
              ElementsAre(Pair(ocf::kOk, kNone), Pair(ocf::kOk, kNone), Pair(ocf::kOk, kNone)));
  EXPECT_EQ(results.at(1).check.certificate_expires, 1'800'000'000);
  EXPECT_EQ(results.at(2).check.certificate_expires, 0);
}

TEST(HealthCheckAlone, AnImpairmentLastsOnceNoCheckHasPassedForFiveMinutes) {
  auto check = HealthCheck::of(
      {.task = "monitor", .interval = Seconds(10), .meta = {{"CRM_meta_health_check", "redis://host"}}},
      Logger());
  const auto lasts = [&](int second, int code, const char* output) {
    check->begin_run(Time() + Seconds(second));
    check->on_agent({.rc = ocf::kOk, .status = OpStatus::kDone});
    check->on_check({.code = code, .output = output}, Time() + Seconds(second));
    return check->result().check.lasts;
  };
  EXPECT_FALSE(lasts(0, 3, "no\nimpairment=loading\n"));
  EXPECT_FALSE(lasts(299, 3, "no\nimpairment=busy\n"));
  EXPECT_TRUE(lasts(300, 3, "no\nimpairment=busy\n"));
  EXPECT_FALSE(lasts(310, 0, ""));
  EXPECT_FALSE(lasts(320, 3, "no\nimpairment=busy\n"));
}

}  // namespace
}  // namespace systole::lrmd
