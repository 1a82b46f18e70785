// The checker for fencing loops, and whole simulated clusters with a resource that never stops.
#include <gtest/gtest.h>

#include "pengine/analysis/stop_failures.h"
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

constexpr const char* kOneResource =
    R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>)"
    R"(<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>)"
    R"(<primitive id="fencing" class="stonith" type="fence_sim"/>)"
    R"(<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><operations>)"
    R"(<op id="web-mon" name="monitor" interval="5s"/></operations></primitive>)"
    R"(</resources><constraints/></configuration><status/></cib>)";

class TwoNodesOneResource : public testing::Test {
 protected:
  using Event = ClusterWorld::Event;

  void SetUp() override {
    cluster_.real().listen([this](const Event& event) {
      if (event.kind == Event::Kind::kPowerOff) fenced_.push_back(event.node);
    });
  }
  void TearDown() override { cluster_.end(); }

  const cib::Document& document() { return cluster_.machine("n1").node->cib().document(); }
  std::size_t blocked() { return pengine::blocked_stops(document(), world_.wall()).size(); }
  void settle() { world_.run_for(Seconds(90)); }
  void clean_up() {
    cluster_.machine("n1").node->cleanup({"web", "", true, "", {}},
                                         [](const Result<void>& done) { EXPECT_TRUE(done); });
    settle();
  }

  World world_{1};
  Cluster cluster_{world_, {.nodes = 2, .cib = kOneResource}};
  std::vector<std::string> fenced_;
};

TEST_F(TwoNodesOneResource, AResourceThatNeverStopsCostsOneFencingEvenAcrossABlackout) {
  cluster_.real().broken_agents["web"] = 1;
  settle();
  EXPECT_EQ(fenced_, std::vector<std::string>{"n2"});
  EXPECT_EQ(blocked(), 2U) << "blocked on n1, and kept off n2, where it is not stopped again";
  for (const auto& m : cluster_.machines()) {
    cluster_.crash_host(*m);
    cluster_.boot_after(*m, Seconds(2));
  }
  settle();
  clean_up();
  EXPECT_EQ(fenced_.size(), 1U);
  EXPECT_EQ(blocked(), 2U);

  cluster_.real().broken_agents.clear();
  clean_up();
  EXPECT_EQ(blocked(), 0U);
  EXPECT_EQ(cluster_.real().where("web").size(), 1U);
  EXPECT_EQ(fenced_.size(), 1U);
}

TEST_F(TwoNodesOneResource, TheRecordOutlivesTheFencedDcAndEndsWithASuccessfulStart) {
  for (const unsigned round : {1U, 2U}) {
    settle();
    const std::vector<std::string> where = cluster_.real().where("web");
    ASSERT_EQ(where.size(), 1U);
    cluster_.real().broken_agents["web"] = 7;
    settle();
    ASSERT_EQ(fenced_.size(), round);
    EXPECT_EQ(fenced_.back(), where[0]);
    EXPECT_EQ(blocked(), 1U);
    EXPECT_EQ(pengine::stop_failure_records(document()).size(), 2U)
        << "one for the fencing, one for the block";

    cluster_.real().broken_agents.clear();
    const std::string other = where[0] == "n1" ? "n2" : "n1";
    cluster_.machine("n1").node->set_attribute(other, "standby", "on", true, [](const Result<void>&) {});
    clean_up();
    EXPECT_EQ(cluster_.real().where("web"), where);
    EXPECT_TRUE(pengine::stop_failure_records(document()).empty());
    cluster_.machine("n1").node->set_attribute(other, "standby", "off", true, [](const Result<void>&) {});
  }
}

TEST_F(TwoNodesOneResource, TheCheckerReportsTheThirdFencingInARow) {
  world_.run_for(Seconds(10));
  const Workload workload;
  Bench bench{cluster_, workload, {}, {}};
  const std::unique_ptr<Checker> checker = check_fencing_loops(bench);
  const auto stop_fails_and_fencing_is_tried = [&] {
    checker->on_boot(cluster_.machine("n2"));
    checker->happened(
        {.kind = Event::Kind::kAgentEnds, .node = "n2", .resource = "web", .action = "stop", .code = 1});
    for (int attempt = 0; attempt < 3; ++attempt)
      checker->happened({.kind = Event::Kind::kFenceRuns, .node = "n2", .action = "off", .by = "n1"});
  };
  const auto stop_fails_and_node_is_fenced = [&] {
    stop_fails_and_fencing_is_tried();
    checker->happened({.kind = Event::Kind::kPowerOff, .node = "n2", .by = "n1"});
  };
  stop_fails_and_node_is_fenced();
  checker->happened({.kind = Event::Kind::kAgentEnds, .node = "n2", .resource = "web", .action = "start"});
  stop_fails_and_node_is_fenced();
  stop_fails_and_node_is_fenced();
  // The device fails, and the daemon restarts by itself.
  for (int life = 0; life < 5; ++life) stop_fails_and_fencing_is_tried();
  EXPECT_EQ(bench.violation, "");
  stop_fails_and_node_is_fenced();
  EXPECT_EQ(bench.violation, "L13 no fencing loop: n2 is fenced 3 times in a row because web fails to stop");
}

// `web` and `mail` prefer the guest, and then the agent of `web` fails all that it is asked there.
TEST(ABrokenGuest, IsLeftOffUntilItsRecordIsDeleted) {
  std::string cib = kOneResource;
  cib.insert(cib.find("</resources>"),
             R"(<primitive id="mail" class="ocf" provider="pacemaker" type="Dummy"/>)"
             R"(<primitive id="vm" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m">)"
             R"(<nvpair id="g" name="remote-node" value="guest"/></meta_attributes></primitive>)");
  const std::string_view none = "<constraints/>";
  cib.replace(
      cib.find(none), none.size(),
      R"(<constraints><rsc_location id="l" rsc-pattern="web|mail" node="guest" score="100"/></constraints>)");
  World world(1);
  Cluster cluster(world, {.nodes = 2, .cib = cib, .remotes = {{"guest", "vm"}}});
  ClusterWorld& real = cluster.real();
  world.run_for(Seconds(30));
  ASSERT_TRUE(real.active("guest", "web"));
  unsigned stops = 0;
  real.listen([&stops](const ClusterWorld::Event& event) {
    if (event.kind == ClusterWorld::Event::Kind::kStopped && event.resource == "vm") ++stops;
  });

  real.local_faults[{"guest", "web"}] = LocalFault::kBroken;
  world.run_for(Seconds(120));
  for (const auto& m : cluster.machines()) {
    cluster.crash_host(*m);
    cluster.boot_after(*m, Seconds(2));
  }
  world.run_for(Seconds(120));
  EXPECT_EQ(stops, 3U);
  EXPECT_TRUE(real.where("vm").empty());
  EXPECT_EQ(real.where("web").size(), 1U);
  EXPECT_EQ(real.where("mail").size(), 1U);
  controller::Node& node = *cluster.machine("n1").node;
  const auto told = pengine::blocked_stops(node.cib().document(), world.wall());
  ASSERT_EQ(told.size(), 1U);
  EXPECT_TRUE(told[0].cause.ends_with("so the guest guest is left off")) << told[0].cause;
  EXPECT_TRUE(told[0].remedy.ends_with("crm node attribute guest delete stop-failure-web")) << told[0].remedy;

  real.local_faults.clear();
  node.set_attribute("guest", "stop-failure-web", "", true,
                     [](const Result<void>& set) { EXPECT_TRUE(set); });
  world.run_for(Seconds(60));
  EXPECT_TRUE(real.active("guest", "web"));
  cluster.end();
}

// `web` prefers two remote nodes, and then its agent fails all that it is asked on the first.
TEST(ABrokenRemoteNode, DoesNotBlockWhatHasRunOnAnotherOne) {
  std::string cib = kOneResource;
  cib.insert(cib.find("</resources>"),
             R"(<primitive id="far1" class="ocf" provider="pacemaker" type="remote"/>)"
             R"(<primitive id="far2" class="ocf" provider="pacemaker" type="remote"/>)");
  const std::string_view none = "<constraints/>";
  cib.replace(cib.find(none), none.size(),
              R"(<constraints><rsc_location id="l1" rsc="web" node="far1" score="100"/>)"
              R"(<rsc_location id="l2" rsc="web" node="far2" score="50"/></constraints>)");
  World world(1);
  Cluster cluster(world, {.nodes = 2, .cib = cib, .remotes = {{"far1", ""}, {"far2", ""}}});
  world.run_for(Seconds(30));
  ASSERT_TRUE(cluster.real().active("far1", "web"));
  cluster.real().local_faults[{"far1", "web"}] = LocalFault::kBroken;
  world.run_for(Seconds(120));
  EXPECT_EQ(cluster.real().where("web"), std::vector<std::string>{"far2"});
  EXPECT_FALSE(cluster.real().powered("far1"));
  cluster.end();
}

}  // namespace
}  // namespace systole::sim
