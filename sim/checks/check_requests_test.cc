// The checker of fencing requests, told what a node asks for and which devices it runs.
#include <gtest/gtest.h>

#include "controller/bus.h"
#include "sim/checks/checkers.h"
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

}  // namespace
}  // namespace systole::sim
