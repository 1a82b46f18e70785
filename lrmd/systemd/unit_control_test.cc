// UnitControl against a scripted systemd. tests/servers/test_systemd_units.py has the real one.
#include "lrmd/systemd/unit_control.h"

#include <gmock/gmock.h>

#include <deque>
#include <map>

#include "base/ocf.h"
#include "lrmd/invocation.h"

namespace systole::lrmd {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kDropIn = "/run/systemd/system/web.service.d/50-systole.conf";

UnitState unit_in(const std::string& active, const std::string& job = "", const std::string& sub = "") {
  return {.id = "web.service",
          .object = "/web",
          .load_state = "loaded",
          .active_state = active,
          .sub_state = sub,
          .job = job.empty() ? 0U : 1U,
          .job_type = job};
}

// The unit moves to its next state with each wait(), and when a job is queued.
class ScriptedManager : public UnitManager {
 public:
  Time now() const override { return time; }
  Result<UnitState> state(const std::string&) override { return states.front(); }
  std::string property(const UnitState&, const std::string& name) override { return properties[name]; }
  Result<std::size_t> processes(const std::string&) override { return time < processes_end ? 1 : 0; }
  Result<std::uint32_t> enqueue(Verb verb, const std::string&, Ordering ordering) override {
    calls.push_back(fmt::format("{}{}",
                                std::array{"start", "stop", "reload unit"}.at(static_cast<std::size_t>(verb)),
                                ordering == Ordering::kIgnore ? " unordered" : ""));
    if (refusal) return fail(*std::exchange(refusal, std::nullopt));
    if (ordering == Ordering::kObey) advance();
    return 1;
  }
  Result<std::vector<QueuedJob>> blockers(std::uint32_t job) override { return waits_for[job]; }
  std::string job_result(std::uint32_t) const override { return result; }
  void reset_failed(const std::string&) override {}
  Result<void> set_drop_in(const std::string& path, const std::string& text) override {
    files[path] = text;
    return {};
  }
  Result<void> reload(Duration) override {
    calls.emplace_back("reload");
    return {};
  }
  Changes wait(Duration most) override {
    time += most;
    advance();
    return {.objects = {"/web"}};
  }

  Time time{}, processes_end{};
  std::deque<Result<UnitState>> states;
  std::map<std::string, std::string> properties, files;
  std::map<std::uint32_t, std::vector<QueuedJob>> waits_for;
  std::optional<Error> refusal;
  std::string result;
  std::vector<std::string> calls;

 private:
  void advance() {
    if (states.size() > 1) states.pop_front();
  }
};

class UnitControlTest : public testing::Test {
 protected:
  UnitControl through(std::deque<Result<UnitState>> states, bool managed = false) {
    systemd.states = std::move(states);
    return {systemd, "web.service", {.managed = managed}, [](const std::string&) {}};
  }
  static Result<UnitState> lost() { return fail(Errc::kUnavailable, "connection reset"); }

  ScriptedManager systemd;
  const UnitState active = unit_in("active"), inactive = unit_in("inactive"), failed = unit_in("failed");
};

TEST_F(UnitControlTest, AStartAwaitsItsJobAcrossALostConnection) {
  systemd.refusal = lost().error();
  const UnitState starting = unit_in("activating", "start");
  EXPECT_EQ(through({inactive, inactive, unit_in("inactive", "start"), lost(), starting, active}).start().rc,
            ocf::kOk);
  EXPECT_EQ(systemd.states.size(), 1U);
  EXPECT_THAT(systemd.calls, ElementsAre("start", "start"));
}

TEST_F(UnitControlTest, AReloadSucceedsOnlyIfItsJobIsDoneAndTheUnitStillRuns) {
  const UnitState reloading = unit_in("reloading", "reload");
  EXPECT_THAT(through({active, reloading, active}).reload().reason, HasSubstr("has not told"));
  systemd.result = "failed";
  EXPECT_THAT(through({active, reloading, active}).reload().reason, HasSubstr("\"failed\""));
  systemd.result = "done";
  EXPECT_EQ(through({active, reloading, failed}).reload().rc, ocf::kNotRunning);
  systemd.calls.clear();
  EXPECT_EQ(through({inactive}).reload().rc, ocf::kNotRunning);
  EXPECT_EQ(through({active, reloading, active}).reload().rc, ocf::kOk);
  EXPECT_THAT(systemd.calls, ElementsAre("reload unit"));
}

TEST_F(UnitControlTest, TheAdviceIsTheUnitsOwnTimeoutAndHalfAMinute) {
  systemd.properties = {{"TimeoutStartUSec", "18446744073709551615"}, {"TimeoutStopUSec", "90000000"}};
  EXPECT_EQ(through({inactive}).advice().text(), "start=900 stop=120");
}

TEST_F(UnitControlTest, WithoutAMonitorOnlyAFailedUnitHasCrashed) {
  EXPECT_EQ(through({active}).check_for_crash().rc, ocf::kOk);
  EXPECT_EQ(through({unit_in("deactivating", "stop"), inactive}).check_for_crash().rc, kEndedInOrder);
  EXPECT_EQ(through({failed}).check_for_crash().rc, ocf::kNotRunning);
}

TEST_F(UnitControlTest, AFailedStartSaysWhy) {
  systemd.properties["Result"] = "exit-code";
  const UnitOutcome outcome = through({inactive, failed}).start();
  EXPECT_EQ(outcome.rc, ocf::kGenericError);
  EXPECT_THAT(outcome.reason, HasSubstr("exit-code"));
  systemd.properties = {{"Type", "oneshot"}};
  EXPECT_THAT(through({inactive}).start().reason, HasSubstr("RemainAfterExit"));
  systemd.result = "dependency";
  EXPECT_THAT(through({inactive}).start().reason, HasSubstr("requires"));
}

TEST_F(UnitControlTest, ASimpleServiceThatEndsAtOnceHasNotStarted) {
  systemd.properties["Type"] = "simple";
  EXPECT_EQ(through({inactive, active, failed}).start().rc, ocf::kGenericError);
}

TEST_F(UnitControlTest, AnInactiveUnitThatCannotBeLoadedIsNotInstalledAndNeedsNoStop) {
  for (const char* load_state : {"not-found", "masked", "bad-setting"}) {
    UnitState unit = inactive;
    unit.load_state = load_state;
    EXPECT_EQ(through({unit}).probe().rc, ocf::kNotInstalled) << load_state;
    EXPECT_EQ(through({unit}).start().rc, ocf::kNotInstalled) << load_state;
    EXPECT_EQ(through({unit}).stop().rc, ocf::kOk) << load_state;
  }
  EXPECT_THAT(systemd.calls, IsEmpty());
}

TEST_F(UnitControlTest, AnActiveUnitWithoutItsFileStillRunsAndIsStopped) {
  UnitState unit = active;
  unit.load_state = "not-found";
  EXPECT_EQ(through({unit}).probe().rc, ocf::kOk);
  EXPECT_EQ(through({unit, inactive}).stop().rc, ocf::kOk);
  EXPECT_THAT(systemd.calls, ElementsAre("stop"));
}

TEST_F(UnitControlTest, AStopFailsIfTheUnitStaysActive) {
  EXPECT_EQ(through({active, unit_in("deactivating", "stop"), active}).stop().rc, ocf::kGenericError);
  systemd.refusal = Error{Errc::kInvalidArgument, "RefuseManualStop"};
  EXPECT_EQ(through({active}).stop().rc, ocf::kGenericError);
}

TEST_F(UnitControlTest, AStopCancelsAStartThatIsStillQueued) {
  EXPECT_EQ(through({unit_in("inactive", "start"), inactive}).stop().rc, ocf::kOk);
  EXPECT_THAT(systemd.calls, ElementsAre("stop"));
}

TEST_F(UnitControlTest, ProcessesThatSystemdGaveUpOnCountAsActive) {
  systemd.processes_end = systemd.time + Seconds(30);
  EXPECT_EQ(through({failed}).probe().rc, ocf::kGenericError);
  systemd.properties["KillMode"] = "process";
  EXPECT_EQ(through({failed}).probe().rc, ocf::kNotRunning);
  systemd.properties["KillMode"] = "control-group";
  EXPECT_EQ(through({active, failed}).stop().rc, ocf::kOk);
  EXPECT_GE(systemd.time, systemd.processes_end);
}

TEST_F(UnitControlTest, ChecksWaitForTransitionsButAMonitorReportsAnEndAtOnce) {
  const UnitState stopping = unit_in("deactivating");
  EXPECT_EQ(through({unit_in("inactive", "start"), unit_in("activating"), active}).probe().rc, ocf::kOk);
  EXPECT_EQ(through({stopping, inactive}).probe().rc, ocf::kNotRunning);
  EXPECT_EQ(
      through({unit_in("deactivating", "restart"), unit_in("activating", "start"), active}).monitor().rc,
      ocf::kOk);
  EXPECT_EQ(through({unit_in("reloading", "reload")}).monitor().rc, ocf::kOk);
  EXPECT_EQ(through({failed}).monitor().rc, ocf::kNotRunning);
  EXPECT_EQ(through({stopping, inactive}).monitor().rc, ocf::kGenericError);
  EXPECT_EQ(through({unit_in("activating", "", "auto-restart"), active}).monitor().rc, ocf::kGenericError);
}

TEST_F(UnitControlTest, AStopOvertakesOnlyJobsThatWaitForTheClusterItself) {
  const std::deque<Result<UnitState>> states{active, unit_in("active", "stop"), inactive};
  systemd.waits_for = {{1, {{2, "local-fs.target"}, {4, "user.service"}}}, {2, {{3, "systole.service"}}}};
  EXPECT_EQ(through(states).stop().rc, ocf::kOk);
  EXPECT_THAT(std::exchange(systemd.calls, {}), ElementsAre("stop"));
  systemd.waits_for[1].pop_back();
  EXPECT_EQ(through(states).stop().rc, ocf::kOk);
  EXPECT_THAT(systemd.calls, ElementsAre("stop", "stop unordered"));
}

TEST_F(UnitControlTest, TheDropInIsThereWhileTheClusterRunsTheUnit) {
  EXPECT_EQ(through({inactive, active}).start().rc, ocf::kOk);
  EXPECT_THAT(systemd.files, IsEmpty()) << "crm_resource --force-start";
  systemd.calls.clear();
  EXPECT_EQ(through({active}, true).probe().rc, ocf::kOk);
  EXPECT_THAT(systemd.files[kDropIn], HasSubstr("Before=systole.service\n[Service]\nRestart=no\n"));
  UnitState adopted = active;
  adopted.drop_ins = {kDropIn};
  EXPECT_EQ(through({adopted}, true).monitor().rc, ocf::kOk);
  EXPECT_EQ(through({adopted, inactive}, true).stop().rc, ocf::kOk);
  EXPECT_EQ(systemd.files[kDropIn], "");
  EXPECT_THAT(systemd.calls, ElementsAre("reload", "stop"));
}

TEST_F(UnitControlTest, ASystemdThatCannotBeReachedIsReportedBeforeTheTimeout) {
  EXPECT_EQ(through({fail(Errc::kNotFound, "no socket")}).probe().rc, kExitCannotRun);
  EXPECT_LT(systemd.time, Time(UnitControl::Options().timeout));
}

TEST_F(UnitControlTest, TheWatchOutlastsReloadsAndLostConnections) {
  systemd.states = {active, unit_in("reloading"), lost(), active, failed};
  EXPECT_THAT(wait_for_inactive(systemd, {"web.service"}), ElementsAre("web.service"));
  EXPECT_EQ(systemd.states.size(), 1U);
}

}  // namespace
}  // namespace systole::lrmd
