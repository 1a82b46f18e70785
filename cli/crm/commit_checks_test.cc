// What the schema allows and a commit still objects to, and what a refused commit prints.
#include <gmock/gmock.h>

#include "cli/crm/testing/shell_test_support.h"

namespace systole::crm {
namespace {

class CommitChecks : public ShellTest {
 protected:
  void SetUp() override {
    ShellTest::SetUp();
    run_ok("configure primitive a Dummy");
  }
};

TEST_F(CommitChecks, ALevelNamesOnlyFenceDevices) {
  run_ok("-F configure rsc_template t stonith:fence_x");
  run_ok("-F configure primitive f @t");
  run_ok("configure group g f");
  for (const std::string id : {"a", "g", "t"})
    EXPECT_THAT(run_fails("configure fencing_topology node1: f," + id),
                testing::HasSubstr("fencing_topology: " + id + " is not a fence device"));
  run_ok("configure fencing_topology node1: f");
}

// Nothing is contacted: the trial connections are the test's own.
TEST_F(CommitChecks, ANewRemoteNodeIsTried) {
  Words tried;
  const auto commit = [&](const std::string& line) {
    tried.clear();
    cli::Context c = context(*split_words("-F " + line));
    c.try_ports = [&](const std::vector<cli::TcpPort>& ports) {
      std::vector<Result<void>> answers;
      for (const cli::TcpPort& each : ports) {
        tried.push_back(fmt::format("{}:{}", each.host, each.port));
        answers.push_back(each.host == "up" ? Result<void>() : fail(Errc::kIo, "No answer"));
      }
      return answers;
    };
    EXPECT_EQ(crm_tool(c), 0) << line << console_.all;
    return console_.all;
  };
  commit("configure primitive filed ocf:pacemaker:remote");
  EXPECT_EQ(tried, Words());
  live_ = true;
  EXPECT_THAT(commit("configure primitive far ocf:pacemaker:remote"),
              testing::HasSubstr("WARNING: far: No answer. The cluster fences"));
  EXPECT_EQ(tried, Words{"far:3121"});
  EXPECT_THAT(commit("resource param far set server up"), testing::Not(testing::HasSubstr("fences")));
  EXPECT_EQ(tried, Words{"up:3121"});
  commit("resource param far set port 4000");
  EXPECT_EQ(tried, Words{"up:4000"});
  for (const char* line : {"resource param far set reconnect_interval 60s", "resource stop far",
                           "configure primitive later ocf:pacemaker:remote meta target-role=Stopped"}) {
    commit(line);
    EXPECT_EQ(tried, Words()) << line;
  }
  commit("resource start later");
  EXPECT_EQ(tried, Words{"later:3121"});
}

TEST_F(CommitChecks, ControlPortsThatMayCollideAreNamedOnce) {
  const auto bundle = [&](const char* id, const char* network) {
    run_ok(fmt::format("configure primitive in-{} Dummy", id));
    return run_ok(
        fmt::format("-F configure bundle {0} podman image=x network {1} primitive in-{0}", id, network));
  };
  const auto quiet = testing::Not(testing::HasSubstr("control port"));
  EXPECT_THAT(bundle("one", "control-port=3122"), quiet);
  EXPECT_THAT(bundle("two", "control-port=3122"),
              testing::HasSubstr("two: its control port 3122 is also that of the bundle one"));
  EXPECT_THAT(bundle("three", "ip-range-start=192.0.2.10"), quiet);
  EXPECT_THAT(bundle("four", "ip-range-start=192.0.2.20"), quiet);
  run_ok("configure colocation apart -inf: one two");
  EXPECT_THAT(run_ok("configure delete apart"), testing::HasSubstr("control port 3122"));
  run_ok("configure location members four rule -inf: #kind eq remote");
  EXPECT_THAT(
      run_ok("-F configure primitive far ocf:pacemaker:remote"),
      testing::AllOf(testing::HasSubstr("three: its control port 3121 is also that of systole-remote on far"),
                     testing::Not(testing::HasSubstr("four:"))));
}

TEST_F(CommitChecks, DatesThatNeverMatchAreErrors) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"spec hours=25-99", "l: date spec hours=25-99 never matches: hours go from 0 to 23"},
      {"spec weekdays=0", "weekdays go from 1 to 7"},
      {"spec hours=22-6", "does not wrap around"},
      {"spec weekdays=1,3", "not a number or a range"},
      {"spec months=jan-mar", "not a number or a range"},
      {"lt tomorrow", "invalid date 'tomorrow'"},
      {"in start=2026-01-01 hours=two", "hours=two is not a whole number"}};
  for (const auto& [date, says] : cases)
    EXPECT_THAT(run_fails("configure location l a rule -inf: date " + date), testing::HasSubstr(says));
  EXPECT_EQ(run_ok("configure location l a rule -inf: date spec hours=0-23 weekdays=7 years=2026-"), "");
  EXPECT_THAT(run_ok("configure location m a rule -inf: date spec hours=18-24"),
              testing::HasSubstr("WARNING: m: date spec hours=18-24 is partly out of range"));
}

TEST_F(CommitChecks, ARealServersAddressMustTakeItsServiceDownWithIt) {
  const auto warns = testing::HasSubstr("accept: no service stops with it");
  EXPECT_THAT(run_ok("-F configure primitive accept ocf:systole:LVSRealServer params ip=192.0.2.100"), warns);
  run_ok("configure order o Mandatory: accept a");
  EXPECT_THAT(run_ok("configure delete o"), warns);
  run_ok("configure group g accept a");
  EXPECT_THAT(run_ok("configure modgroup g remove a"), warns);
  for (const std::string order : {"Optional: g a", "Mandatory: a g", "Mandatory: [ a ] [ g ]"}) {
    run_ok("configure order weak " + order);
    EXPECT_THAT(run_ok("configure delete weak"), testing::Not(warns)) << order;  // It was never absent.
  }
}

TEST_F(CommitChecks, UndrainWarnsOfAnUnknownServer) {
  run_ok("-F configure primitive web ocf:systole:LVS params ip=192.0.2.100 port=80 real_servers=192.0.2.21");
  EXPECT_EQ(run_ok("lvs undrain 192.0.2.21"), "INFO: 192.0.2.21 is not drained\n");
  EXPECT_THAT(run_ok("lvs undrain 192.0.2.99"), testing::HasSubstr("WARNING: No load balancer resource has"));
}

TEST_F(CommitChecks, AStoredFaultHoldsUpNoOtherChange) {
  run_ok("-F configure location l a rule -inf: date spec hours=25");
  run_ok("-F configure fencing_topology a");
  EXPECT_EQ(run_ok("configure primitive b Dummy"), "");
  EXPECT_THAT(run_fails("configure verify"),
              testing::AllOf(testing::HasSubstr("never matches"), testing::HasSubstr("not a fence device")));
}

TEST_F(CommitChecks, ARefusedCommandTellsOfNoSideEffects) {
  run_ok("configure primitive b Dummy params $shared:fake=1");
  run_ok("configure primitive c Dummy params @shared");
  run_ok("configure location l b 1: node1");
  EXPECT_THAT(run_fails("-F configure delete b"), testing::Not(testing::HasSubstr("INFO")));
  EXPECT_THAT(run_fails("configure group g b meta target-role=Sleeping"),
              testing::Not(testing::HasSubstr("INFO")));
  EXPECT_EQ(run_ok("configure delete b c"), "INFO: hanging location:l deleted\n");
}

}  // namespace
}  // namespace systole::crm
