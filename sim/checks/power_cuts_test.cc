// The checkers for power cuts, with cuts that the test makes itself.
#include <gtest/gtest.h>

#include "controller/bus.h"
#include "sim/checks/checkers.h"
#include "stonith/messages.h"

namespace systole::sim {
namespace {

class PowerCutChecker : public testing::Test {
 protected:
  void order(const char* by, const char* target) {
    stonith::Order order;
    order.id = {cluster_.machine(by).life, 1};
    order.request.target = target;
    order.request.action = "off";
    Bytes bytes = stonith::encode(order);
    bytes.insert(bytes.begin(), static_cast<std::uint8_t>(controller::Channel::kFencer));
    checker_->on_send(cluster_.machine(by), bytes);
  }
  void power(const char* by, const char* node, bool on) {
    using EventKind = ClusterWorld::Event::Kind;
    checker_->happened({on ? EventKind::kPowerOn : EventKind::kPowerOff, node, {}, {}, by});
  }

  World world_{1};
  Workload workload_ = draw_cluster(1, 2, {});
  Cluster cluster_{world_, {.nodes = 2, .cib = workload_.cib}};
  Bench bench_{cluster_, workload_, "", {}};
  std::unique_ptr<Checker> checker_ = check_power_cuts(bench_);
};

TEST_F(PowerCutChecker, FindsACutThatNobodyOrdered) {
  order("n1", "n2");
  power("somebody", "n1", false);
  power("somebody", "n1", true);
  power("n1", "n2", false);
  power("n1", "n2", true);
  EXPECT_EQ(bench_.violation, "");
  power("n2", "n1", false);
  EXPECT_TRUE(bench_.violation.starts_with("S19 wrong node")) << bench_.violation;
}

TEST_F(PowerCutChecker, FindsTwoNodesThatAreOffAtOnce) {
  order("n1", "n2");
  order("n2", "n1");
  power("n1", "n2", false);
  power("n1", "n2", true);
  power("n2", "n1", false);
  EXPECT_EQ(bench_.violation, "") << "one after the other";
  power("n1", "n2", false);
  EXPECT_TRUE(bench_.violation.starts_with("S20 one survivor")) << bench_.violation;
}

}  // namespace
}  // namespace systole::sim
