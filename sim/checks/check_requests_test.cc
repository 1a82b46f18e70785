// The checker of fencing requests, told what a node asks for and which devices it runs.
#include <gtest/gtest.h>

#include "controller/bus.h"
#include "sim/checks/checkers.h"
#include "sim/fencing/wiring.h"
#include "stonith/messages.h"

namespace systole::sim {
namespace {

// n1 has asked for the fencing of n3, and runs devices for n2.
class Requests : public testing::Test {
 protected:
  Requests() {
    stonith::Order order;
    order.request.target = "n3";
    order.request.action = "off";
    order.request.timeout = Seconds(60);
    Bytes bytes = stonith::encode(order);
    bytes.insert(bytes.begin(), static_cast<std::uint8_t>(controller::Channel::kFencer));
    checker_->on_send(cluster_.machine("n1"), bytes);
  }

  void run(std::string_view device, const std::string& target) {
    checker_->happened({.kind = ClusterWorld::Event::Kind::kFenceRuns,
                        .node = target,
                        .action = "off",
                        .by = "n1",
                        .device = std::string(device)});
  }
  bool may_wait_for(std::string_view device) {
    world_.run_for(Seconds(50));
    run(device, "n2");
    world_.run_for(Seconds(50));
    return !bench_.violation.starts_with("L4 fencing ends");
  }

  World world_{1};
  Workload workload_ = draw_cluster(1, 3, {});
  Cluster cluster_{world_, {.cib = workload_.cib}};
  Bench bench_{cluster_, workload_, "", {}};
  std::unique_ptr<Checker> checker_ = check_requests(bench_);
};

TEST_F(Requests, MayWaitForASharedSwitch) { EXPECT_TRUE(may_wait_for(kFirstSwitch)); }

TEST_F(Requests, DoNotWaitForAnotherNodesBmc) { EXPECT_FALSE(may_wait_for(kBmc)); }

TEST_F(Requests, DoNotWaitForTheSecondLevelBeforeTheFirstWasTried) {
  EXPECT_FALSE(may_wait_for(kSecondSwitch));
}

TEST_F(Requests, MayWaitForTheSecondLevelAfterTheFirst) {
  run(kBmc, "n3");
  EXPECT_TRUE(may_wait_for(kSecondSwitch));
}

// Two real nodes that take turns, each behind two switches. A turn lasts several timeouts.
class RequestsInTurns : public testing::Test {
 protected:
  static std::string configuration(const std::string& timeout) {
    Wiring wiring;
    wiring.second_switch = true;
    const FencingSetup fencing = set_up_fencing(wiring, 2);
    return fmt::format(
        R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>)"
        R"(<crm_config><cluster_property_set id="p"><nvpair id="h" name="stonith-head-start" value="turns"/>)"
        R"(<nvpair id="t" name="stonith-timeout" value="{}"/></cluster_property_set></crm_config>)"
        R"(<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>{}</resources>)"
        R"(<constraints/>{}</configuration><status/></cib>)",
        timeout, fencing.resources, fencing.topology);
  }
  // The nodes have a timeout of 60 s, and the checker takes it to be `believed`.
  void start(const std::string& believed) {
    workload_.nodes = 2;
    workload_.takes_turns = true;
    workload_.cib = configuration(believed);
    checker_ = check_requests(bench_);
    cluster_.observe(checker_.get());
    cluster_.real().listen([this](const ClusterWorld::Event& event) { checker_->happened(event); });
    world_.run_for(Seconds(30));
    cluster_.disturb();
  }
  void TearDown() override { cluster_.forget_observers(); }

  // n2's daemon crashes, and is back while n1's order hangs in a switch. Then n1 asks for its own fencing, as
  // after a failed stop. Returns how long that takes.
  Duration fence_after_a_cancelled_order() {
    FenceFaults& faults = cluster_.real().devices[std::string(kFirstSwitch)];
    faults.hangs = 1;
    cluster_.crash_daemon(cluster_.machine("n2"));
    cluster_.boot_after(cluster_.machine("n2"), Seconds(2));
    world_.run_for(Seconds(5));
    EXPECT_EQ(cluster_.machine("n1").view.members.size(), 2U);
    faults.hangs = 0;
    stonith::Request request;
    request.target = "n1";
    request.action = "off";
    cluster_.disturb();
    cluster_.machine("n1").node->fencer().fence(request, [](const stonith::Outcome&) {});
    const Time asked = world_.now();
    while (cluster_.real().powered("n1") && world_.now() - asked < Seconds(600)) world_.run_for(Seconds(1));
    return world_.now() - asked;
  }

  World world_{1};
  Workload workload_;
  Cluster cluster_{world_, {.nodes = 2, .cib = configuration("60s")}};
  Bench bench_{cluster_, workload_, "", {}};
  std::unique_ptr<Checker> checker_;
};

TEST_F(RequestsInTurns, TheExecutorMayWaitOutACancelledOrderAgainstItself) {
  start("60s");
  const Duration took = fence_after_a_cancelled_order();
  EXPECT_GT(took, Seconds(110)) << "far more than one timeout";
  EXPECT_LT(took, Seconds(185));
  EXPECT_EQ(bench_.violation, "");
}

TEST_F(RequestsInTurns, ThatWaitEndsWithOneTurn) {
  start("1s");
  fence_after_a_cancelled_order();
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "L4 fencing ends", bench_.violation);
}

TEST_F(RequestsInTurns, TheFirstNodeDoesNotMissItsTurn) {
  start("60s");
  cluster_.crash_host(cluster_.machine("n2"));
  world_.run_for(Seconds(30));
  EXPECT_EQ(bench_.violation, "");
  EXPECT_EQ(cluster_.machine("n1").node->fencer().history().size(), 1U);
}

}  // namespace
}  // namespace systole::sim
