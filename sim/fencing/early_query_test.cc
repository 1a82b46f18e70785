// The early power query in whole simulated clusters with default timers (a token of 3650 ms).
#include <gtest/gtest.h>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

class EarlyPowerQuery : public testing::Test {
 protected:
  struct Setup {
    unsigned nodes = 3;
    Wiring wiring{};
    std::string property{}, value{}, constraints{};
  };

  // Until "web" runs on the last node.
  void start(const Setup& setup) {
    const FencingSetup fencing = set_up_fencing(setup.wiring, setup.nodes);
    std::string nodes, property;
    for (unsigned i = 1; i <= setup.nodes; ++i) nodes += fmt::format(R"(<node id="{0}" uname="n{0}"/>)", i);
    if (!setup.property.empty())
      property = fmt::format(R"(<nvpair id="p" name="{}" value="{}"/>)", setup.property, setup.value);
    ClusterShape shape;
    shape.nodes = setup.nodes;
    shape.default_token = true;
    shape.cib = fmt::format(
        R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>)"
        R"(<crm_config><cluster_property_set id="set">{}</cluster_property_set></crm_config><nodes>{}</nodes>)"
        R"(<resources>{}<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources>)"
        R"(<constraints><rsc_location id="last" rsc="web" node="n{}" score="10"/>{}</constraints>{})"
        R"(</configuration><status/></cib>)",
        property, nodes, fencing.resources, setup.nodes, setup.constraints, fencing.topology);
    cluster_ = std::make_unique<Cluster>(world_, shape);
    real().outlets = fencing.outlets;
    real().two_feeds = setup.wiring.two_feeds;
    for (const char* device : {"fence_sim", "fence_sim2"}) real().devices[device].most = Milliseconds(50);
    real().listen([this](const ClusterWorld::Event& event) {
      if (event.kind == ClusterWorld::Event::Kind::kFenceRuns)
        calls_.push_back(fmt::format("{} {} {}", event.by, event.action, event.node));
    });
  }
  void settle() {
    world_.run_for(Seconds(20));
    view_ = view();
    calls_.clear();
  }
  void run(const Setup& setup) {
    start(setup);
    settle();
  }

  ClusterWorld& real() { return cluster_->real(); }
  membership::View view(const char* node = "n1") { return cluster_->machine(node).view; }
  void switch_off(const char* node) {
    for (const char* device : {"fence_sim", "fence_sim2"}) real().cut_power(node, device, "somebody");
  }
  void pause(const char* node, Duration time) {
    cluster_->disturb();
    cluster_->machine(node).host->pause(time);
  }
  void expect_harmless_pause(const char* node, Duration time = Seconds(3)) {
    pause(node, time);
    world_.run_for(Seconds(8));
    EXPECT_EQ(view(), view_);
    for (const std::string& call : calls_) EXPECT_NE(call.find(" status "), std::string::npos) << call;
  }
  void expect_early_recovery() {
    switch_off("n3");
    world_.run_for(Milliseconds(1500));
    EXPECT_EQ(real().where("web").size(), 1U);
    EXPECT_EQ(std::ranges::count(calls_, "n1 off n3"), real().two_feeds ? 2 : 1)
        << "it is fenced all the same";
  }
  void expect_whole_token() {
    switch_off("n3");
    world_.run_for(Milliseconds(7500));
    EXPECT_EQ(view(), view_);
  }

  using Calls = std::vector<std::string>;
  World world_{7};
  Calls calls_;
  membership::View view_;
  std::unique_ptr<Cluster> cluster_;
};

TEST_F(EarlyPowerQuery, APoweredOffNodeIsFencedAndRecoveredLongBeforeTheToken) {
  run({.wiring = {.outlet_shift = 1}});
  expect_early_recovery();
}

TEST_F(EarlyPowerQuery, WorksWithABmcForEachNode) {
  run({.wiring = {.first = Wiring::First::kBmcsByPattern, .second_switch = true}});
  expect_early_recovery();
}

TEST_F(EarlyPowerQuery, WorksWhenBothFeedsAreOff) {
  run({.wiring = {.second_switch = true, .two_feeds = true}});
  expect_early_recovery();
}

TEST_F(EarlyPowerQuery, TheSecondNodeAsksAboutTheFirst) {
  run({});
  switch_off("n1");
  world_.run_for(Seconds(1));
  EXPECT_EQ(view("n2").members.size(), 2U);
  ASSERT_FALSE(calls_.empty());
  EXPECT_EQ(calls_.front(), "n2 status n1");
}

TEST_F(EarlyPowerQuery, ANodeThatIsBannedFromTheDeviceDoesNotAsk) {
  run({.constraints = R"(<rsc_location id="ban" rsc="fencing" node="n1" score="-INFINITY"/>)"});
  expect_harmless_pause("n3");
  EXPECT_EQ(calls_, Calls{"n2 status n3"});
}

TEST_F(EarlyPowerQuery, APauseCostsOneQueryAndNothingElse) {
  run({});
  expect_harmless_pause("n3");
  EXPECT_EQ(calls_, Calls{"n1 status n3"});
}

TEST_F(EarlyPowerQuery, RepeatedPausesAreAskedAboutEveryTenSecondsAtMost) {
  run({});
  for (int i = 0; i < 20; ++i) {
    pause("n3", Milliseconds(900));
    world_.run_for(Milliseconds(1400));
  }
  EXPECT_EQ(calls_, Calls(3, "n1 status n3"));
}

TEST_F(EarlyPowerQuery, OneFeedThatIsOffIsNotEnough) {
  run({.wiring = {.second_switch = true, .two_feeds = true}});
  real().cut_power("n3", "fence_sim", "somebody");
  expect_harmless_pause("n3");
  EXPECT_EQ(calls_.size(), 2U);
}

TEST_F(EarlyPowerQuery, ADeviceThatReadsARunningNodeAsOffIsNotBelieved) {
  start({});
  real().devices["fence_sim"].misreads = 1;
  settle();
  expect_harmless_pause("n3");
  EXPECT_EQ(calls_, Calls{});
}

TEST_F(EarlyPowerQuery, SwappedOutletsDoNotCostAPausedNodeItsPlace) {
  run({.nodes = 4, .wiring = {.outlet_shift = 4}});
  std::swap(real().outlets["fence_sim"]["4"], real().outlets["fence_sim"]["1"]);  // Those of n3 and n4.
  // n4 shuts down cleanly, and is switched off 5 s later: from then on n3 reads as off.
  cluster_->machine("n4").node->shutdown();
  world_.run_for(Seconds(5));
  switch_off("n4");
  world_.run_for(Seconds(60));
  ASSERT_EQ(view().members.size(), 3U);
  view_ = view();
  expect_harmless_pause("n3");
}

TEST_F(EarlyPowerQuery, AWrongOffIsIgnoredOnceTheNodeIsHeardAgain) {
  run({});
  FenceFaults& device = real().devices["fence_sim"];
  device.misreads = 1;
  device.least = device.most = Milliseconds(1200);
  pause("n3", Seconds(1));
  world_.run_for(Milliseconds(1100));
  expect_harmless_pause("n3", Seconds(2));  // The answer comes during this second silence.
  EXPECT_EQ(calls_, Calls{"n1 status n3"});
}

TEST_F(EarlyPowerQuery, TheRingIgnoresEvidenceAboutAnEarlierSilence) {
  run({});
  expect_harmless_pause("n3", Seconds(1));  // Reports 2 and 3; the first is made at the start.
  pause("n3", Seconds(3));
  world_.run_for(Seconds(1));
  cluster_->machine("n1").ring->drop_silent(2);
  world_.run_for(Milliseconds(500));
  EXPECT_EQ(view(), view_);
  cluster_->machine("n1").ring->drop_silent(4);
  world_.run_for(Milliseconds(500));
  EXPECT_EQ(view().members.size(), 2U);
}

TEST_F(EarlyPowerQuery, APausedNodeKeepsItsTokenWhileAnotherIsOff) {
  run({.nodes = 5});
  pause("n4", Seconds(3));
  world_.run_for(Milliseconds(200));
  switch_off("n3");
  world_.run_for(Seconds(8));
  EXPECT_EQ(std::ranges::count(view().members, NodeId{4}, &NodeLife::node), 1);
  EXPECT_EQ(std::ranges::count(calls_, "n1 off n4"), 0);
}

TEST_F(EarlyPowerQuery, ASilentDeviceChangesNothing) {
  run({});
  real().devices["fence_sim"].hangs = 1;
  expect_whole_token();
  real().devices["fence_sim"].hangs = 0;
  world_.run_for(Seconds(2));
  EXPECT_EQ(real().where("web").size(), 1U) << "the query that hangs does not delay the fencing";
}

TEST_F(EarlyPowerQuery, APartitionWithoutQuorumDoesNotAsk) {
  run({.nodes = 5});
  for (const char* inside : {"n1", "n2"}) {
    for (const char* outside : {"n3", "n4", "n5"}) {
      world_.cut(inside, outside);
      world_.cut(outside, inside);
    }
  }
  real().devices["fence_sim"].lies = 1;  // So that the majority cannot fence them.
  cluster_->disturb();
  world_.run_for(Seconds(3));
  const auto by_n1 = [](const std::string& call) { return call.starts_with("n1 "); };
  EXPECT_LE(std::ranges::count_if(calls_, by_n1), 2) << "it stops asking once most members are silent";
  settle();
  ASSERT_EQ(view_.members.size(), 2U);
  pause("n2", Seconds(2));
  world_.run_for(Seconds(4));
  EXPECT_EQ(std::ranges::count(calls_, "n1 status n2"), 0);
}

class EarlyPowerQueryOff : public EarlyPowerQuery,
                           public testing::WithParamInterface<std::pair<std::string, std::string>> {};

TEST_P(EarlyPowerQueryOff, NoDeviceIsAsked) {
  start({.property = GetParam().first, .value = GetParam().second});
  world_.run_for(Seconds(20));
  view_ = view();
  expect_whole_token();
  EXPECT_EQ(calls_, Calls{});
}

INSTANTIATE_TEST_SUITE_P(ByProperty, EarlyPowerQueryOff,
                         testing::Values(std::pair{"stonith-early-query", "false"},
                                         std::pair{"stonith-enabled", "false"},
                                         std::pair{"maintenance-mode", "true"}));

}  // namespace
}  // namespace systole::sim
