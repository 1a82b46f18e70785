// Which changes remain when two nodes meet that have each been alone.
#include "controller/records/properties.h"
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

// The node that is stopped first, and the other.
class LoneChanges : public ServiceCluster,
                    public testing::WithParamInterface<std::pair<std::string, std::string>> {
 protected:
  void SetUp() override {
    run({.nodes = 2, .home = "n1"});
    stop(first());
  }
  static std::string first() { return GetParam().first; }
  static std::string last() { return GetParam().second; }
  void restart_first_alone() {
    stop(last());
    start(first());
    pass(Seconds(30));
    ASSERT_FALSE(node(first()).quorum().quorate);
  }
  void expect_to_remain(const std::string& value) {
    start(last());
    pass(Seconds(10));
    for (const std::string& name : {first(), last()})
      EXPECT_EQ(controller::property(node(name).cib().document(), "mark"), value) << name;
  }
};

TEST_P(LoneChanges, OneMadeWithQuorumOutranksSeveralMadeWithout) {
  set_property(last(), "mark", "with quorum");
  restart_first_alone();
  for (const char* value : {"without", "still without"}) set_property(first(), "mark", value);
  expect_to_remain("with quorum");
}

TEST_P(LoneChanges, TheLastNodeToStopOutranksNothingIfItHasChangedNothing) {
  restart_first_alone();
  set_property(first(), "mark", "without");
  expect_to_remain("without");
}

TEST_P(LoneChanges, ThoseOfANodeThatWasToldToGoOnAloneRemain) {
  for (const char* value : {"old", "still old"}) set_property(last(), "mark", value);
  restart_first_alone();
  ASSERT_TRUE(machine(first()).ring->cancel_wait_for_all());
  node(first()).fencer().confirm(last(), "root");
  pass(Seconds(5));
  set_property(first(), "mark", "new");
  expect_to_remain("new");
}

TEST_P(LoneChanges, GoingOnAloneWithoutAChangeDropsNone) {
  set_property(last(), "mark", "with quorum");
  restart_first_alone();
  ASSERT_TRUE(machine(first()).ring->cancel_wait_for_all());
  node(first()).fencer().confirm(last(), "root");
  pass(Seconds(5));
  expect_to_remain("with quorum");
}

TEST_P(LoneChanges, ANodeGoesOnWaitingIfItLosesTheOtherBeforeItHasItsChanges) {
  set_property(last(), "stop-all-resources", "true");
  pass(Seconds(10));
  actions_.clear();
  const auto check_invariants = world_.checker;
  world_.checker = [&](const Host* host) {
    if (machine(first()).alive() && machine(first()).view.members.size() == 2) world_.cut(last(), first());
    check_invariants(host);
  };
  start(first());
  time_until([this] { return machine(first()).view.members.size() == 2; });
  world_.checker = check_invariants;
  machine(last()).awaited = true;
  cluster_->crash_host(machine(last()));
  pass(Seconds(60));
  ASSERT_TRUE(machine(first()).quorum.quorate) << "the ring has seen both nodes";
  ASSERT_FALSE(controller::property(node(first()).cib().document(), "stop-all-resources"));
  EXPECT_TRUE(node(first()).quorum().waiting_for_all);
  EXPECT_EQ(actions_, Names{});
  EXPECT_EQ(fenced_, Names{});

  ASSERT_TRUE(node(first()).cancel_wait_for_all());
  pass(Seconds(60));
  EXPECT_TRUE(real().active(first(), "web"));
}

TEST_P(LoneChanges, WhatTheDcWritesByItselfOutranksNothing) {
  set_property(last(), "mark", "with quorum");
  stop(last());
  start(first());
  pass(Seconds(10));
  cib::Op op;
  op.kind = cib::Op::Kind::kDeleteAll;
  op.xpath = "//nvpair[@name='dc-version']";
  op.user = "root";
  node(first()).cib().submit(op, [](const Result<cib::Applied>& applied) { EXPECT_TRUE(applied); });
  pass(Seconds(1));
  ASSERT_FALSE(controller::property(node(first()).cib().document(), "dc-version"));
  ASSERT_TRUE(machine(first()).ring->cancel_wait_for_all());
  node(first()).fencer().confirm(last(), "root");
  pass(Seconds(5));
  ASSERT_TRUE(controller::property(node(first()).cib().document(), "dc-version"));
  expect_to_remain("with quorum");
}

INSTANTIATE_TEST_SUITE_P(EitherOrder, LoneChanges,
                         testing::Values(std::pair{"n1", "n2"}, std::pair{"n2", "n1"}));

}  // namespace
}  // namespace systole::sim
