// A rolling restart, on a cluster whose transitions and agents are simulated.
#include "admin/operations/disruption/rolling_restart.h"

#include <gmock/gmock.h>

#include "admin/testing/made_up_database.h"
#include "cli/crm/testing/cluster_test_support.h"

namespace systole::crm {
namespace {

using testing::AllOf, testing::ElementsAre, testing::HasSubstr, testing::IsEmpty, testing::Not;

// node1 is the primary, and the others are in sync.
class RollingRestartTest : public ClusterShellTest {
 protected:
  void SetUp() override {
    ClusterShellTest::SetUp();
    cluster_.name_releases();
    configure(std::string(cli::MadeUpDatabase::kConfiguration) + "property stonith-enabled=false");
    agent_.replicate("node1", "node2");
    advance();
    events_.clear();
  }

  void configure(const std::string& text) { crm(fmt::format("configure\n{}\ncommit force\n", text)); }
  LocalTime now() { return local_time(context({}).now()); }

  // Carries out the transitions, and lets each agent report.
  void advance() {
    pengine::Situation situation{cluster_.document.clone(), failing_};
    pengine::settle(situation, now());
    cluster_.document = std::move(situation.document);
    for (const pengine::SimulatedStep& step : situation.steps) {
      if (!step.resource.starts_with("db") || step.node.empty()) continue;
      if (step.name != "stop" && step.name != "promote" && step.name != "demote") continue;
      events_.push_back(step.name + " " + step.node);
      --restarts_needed_[step.node];
    }
    const auto database = pengine::replicated_databases(cluster_.document, now()).at(0);
    for (const pengine::DatabaseCopy& copy : database.copies) {
      using enum cib::replication::State;
      const bool is_primary = copy.node == database.primary;
      cli::MadeUpDatabase::Report report{
          .state = is_primary  ? kPrimary
                   : copy.runs ? kStreaming
                               : kStopped,
          .promotable = copy.runs && !is_primary,
          .level = 1,
          .checks = {.done = copy.runs, .refused_start = refusals_[copy.node]}};
      if (restarts_needed_[copy.node] > 0) report.checks.pending_restart = {"max_connections"};
      agent_.report(copy.node, report, is_primary ? "1010" : copy.runs ? "1000" : "-INFINITY");
    }
  }

  std::string plan() {
    const auto made = plan_rolling_restart(cluster_.document, "db-clone", now(), {});
    return made ? made->text() : made.error().message;
  }
  // The error, or "done". `goes_on` is asked at each pause.
  std::string roll(const std::function<bool()>& goes_on = [] { return true; }) {
    const auto made = plan_rolling_restart(cluster_.document, "db", now(), {});
    if (!made) return made.error().message;
    const auto done = restart_rolling(*cluster_.session(), *made,
                                      {.now = [&] { return now(); },
                                       .tell = [](const std::string&) {},
                                       .pause =
                                           [&](Duration) {
                                             advance();
                                             return goes_on();
                                           }});
    return done ? "done" : done.error().message;
  }

  cli::MadeUpDatabase agent_{cluster_.document};
  std::vector<pengine::InjectedOp> failing_;
  std::map<std::string, int> restarts_needed_;
  std::map<std::string, std::string> refusals_;
  Words events_;
};

TEST_F(RollingRestartTest, TheReplicasComeFirstAndThenTheSwitchover) {
  EXPECT_THAT(plan(), AllOf(HasSubstr("2. Restart the replica on node3"),
                            HasSubstr("3. Switch over from node1 to node2"),
                            HasSubstr("Unlogged tables are emptied"), Not(HasSubstr("switch back"))));
  EXPECT_EQ(roll(), "done");
  EXPECT_THAT(events_,
              ElementsAre("stop node2", "stop node3", "demote node1", "promote node2", "stop node1"));
}

TEST_F(RollingRestartTest, ALoweredLimitRestartsTheReplicasOnceMore) {
  restarts_needed_ = {{"node1", 3}, {"node2", 2}, {"node3", 2}};
  EXPECT_EQ(roll(), "done");
  EXPECT_THAT(events_, ElementsAre("stop node2", "stop node3", "demote node1", "promote node2", "stop node1",
                                   "stop node3", "stop node1"));
  restarts_needed_["node3"] = 3;
  EXPECT_THAT(roll(), HasSubstr("db on node3 still needs a restart for max_connections"));
}

TEST_F(RollingRestartTest, AMoveEndsAtTheSwitchover) {
  crm("resource move db-clone node1 force");
  EXPECT_THAT(plan(), testing::Not(HasSubstr("switch back")));
  EXPECT_EQ(roll(), "done");
  EXPECT_THAT(events_, AllOf(testing::Contains("promote node2"), Not(testing::Contains("promote node1"))));
  EXPECT_THAT(cluster_.document.serialize(), testing::Not(HasSubstr("cli-prefer-db-clone")));
}

TEST_F(RollingRestartTest, AUsersPreferenceStaysAndBringsThePrimaryBack) {
  configure("location home db-clone role=Promoted inf: node1");
  EXPECT_THAT(plan(), HasSubstr("switch back, because its configuration prefers node1"));
  EXPECT_EQ(roll(), "done");
  EXPECT_EQ(events_.back(), "promote node1");
  EXPECT_THAT(cluster_.document.serialize(), HasSubstr(R"(id="home")"));
}

TEST_F(RollingRestartTest, NothingStopsIfItCouldNotWork) {
  refusals_["node1"] = "why";
  advance();
  EXPECT_THAT(roll(), HasSubstr("db on node1 would fail at its next start (why). Remedy: "));
  refusals_.clear();
  advance();
  agent_.report("node3", {.state = cib::replication::State::kCopying, .level = 1});
  EXPECT_THAT(roll(), HasSubstr("but node3 is taking a copy"));
  advance();
  advance();  // The record follows the scores.
  configure("location only db-clone rule role=Promoted -inf: #uname ne node1");
  EXPECT_THAT(roll(), HasSubstr("no replica of db could take over"));
  configure("property maintenance-mode=true");
  EXPECT_THAT(roll(), HasSubstr("is not managed"));
  EXPECT_THAT(events_, IsEmpty());
}

TEST_F(RollingRestartTest, AnInterruptionLeavesNoRequest) {
  for (const std::size_t events : {1U, 4U}) {
    EXPECT_EQ(roll([&] { return events_.size() < events; }), "it was interrupted");
    advance();
    EXPECT_TRUE(cib::restarts::read(cluster_.document).empty());
    events_.clear();
  }
}

TEST_F(RollingRestartTest, AReplicaThatIsDegradedAfterItsRestartEndsItBeforeTheNextServer) {
  EXPECT_THAT(roll([&] {
                for (const pugi::xpath_node& monitor : cluster_.document.root().select_nodes(
                         "//node_state[@uname='node2']//lrm_rsc_op[@interval > 0 and not(@degraded)]"))
                  if (!events_.empty()) monitor.node().append_attribute("degraded") = true;
                return true;
              }),
              HasSubstr("db is degraded on node2"));
  EXPECT_THAT(events_, ElementsAre("stop node2"));
}

TEST_F(RollingRestartTest, AFaultThatAppearsEndsItBeforeTheNextServer) {
  EXPECT_THAT(roll([&] {
                if (!events_.empty()) refusals_["node3"] = "why";
                return true;
              }),
              HasSubstr("db on node3 would fail at its next start"));
  EXPECT_THAT(events_, ElementsAre("stop node2"));
}

TEST_F(RollingRestartTest, AFailedStartEndsIt) {
  failing_ = {{.resource = "db", .task = "start", .node = "node2", .rc = 1}};
  EXPECT_THAT(roll(), HasSubstr("start of db on node2 failed"));
  EXPECT_THAT(events_, Not(testing::Contains("stop node3")));
}

TEST_F(RollingRestartTest, TheShellKnowsWhatItAppliesTo) {
  EXPECT_THAT(crm("resource restart ip --rolling", 1), HasSubstr("needs a clone without primaries"));
  EXPECT_THAT(crm("resource restart db-clone ip --rolling", 1), HasSubstr("usage"));
  EXPECT_THAT(crm("resource restart db-clone", 1), HasSubstr("use: crm resource restart db-clone --rolling"));
  EXPECT_THAT(crm("node standby node1"), HasSubstr("Unlogged tables are emptied on the new primary"));
}

}  // namespace
}  // namespace systole::crm
