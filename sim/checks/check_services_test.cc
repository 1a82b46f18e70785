// The checker of services, told what agents do.
#include <gtest/gtest.h>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Event = ClusterWorld::Event;
using Kind = Event::Kind;

constexpr const char* kOther = "S10 order: web started on n2 while db is ";

// `web` starts after `db`, of which there is an instance on each of two nodes.
class Services : public testing::TestWithParam<bool> {
 protected:
  Services() : cluster_(world_, {.nodes = 2, .cib = "<cib/>"}), bench_{cluster_, workload_, {}, {}} {
    workload_.services = {{.id = "db", .most = 2, .promoted = 1}, {.id = "web"}};
    workload_.rules.orders = {{{{"db", GetParam()}}, {"web"}}};
    checker_ = check_services(bench_);
    cluster_.real().listen([this](const Event& event) { checker_->happened(event); });
  }
  ~Services() override { cluster_.real().forget_listeners(); }

  // An agent's run that ends well, whether it has done anything or not.
  void agent(const std::string& node, const std::string& resource, const std::string& action,
             bool lies = false) {
    ClusterWorld& real = cluster_.real();
    real.tell({.kind = Kind::kAgentRuns, .node = node, .resource = resource, .action = action});
    if (action == "start" && !lies) real.activate(node, resource, "");
    if (action == "promote" && !lies) real.promote(node, resource, true);
    if (action == "stop") real.deactivate(node, resource, "", action);
    real.tell({.kind = Kind::kAgentEnds, .node = node, .resource = resource, .action = action});
  }

  World world_{1};
  Workload workload_;
  Cluster cluster_;
  Bench bench_;
  std::unique_ptr<Checker> checker_;
};

// Also when another instance is stopped meanwhile.
TEST_P(Services, WhatAnAgentSaysThatItStartedIsBelieved) {
  agent("n1", "db", "start", true);
  agent("n1", "db", "promote", true);
  agent("n2", "db", "start");
  agent("n2", "db", "stop");
  agent("n2", "web", "start");
  EXPECT_EQ(bench_.violation, "");
}

TEST_P(Services, WhatIsStoppedEverywhereIsNot) {
  agent("n1", "db", "start", true);
  agent("n1", "db", "promote", true);
  agent("n1", "db", "stop");
  agent("n2", "web", "start");
  EXPECT_EQ(bench_.violation, std::string(kOther) + (GetParam() ? "not promoted" : "stopped"));
}

INSTANTIATE_TEST_SUITE_P(StartedOrPromoted, Services, testing::Bool());

TEST(Secrets, AKeyIsLongerThanADigest) {
  const std::string digest(64, 'a'), key = digest + "Bc+/=";
  EXPECT_FALSE(shows_a_key("n1 [main] notice: digest " + digest + " of " + digest));
  EXPECT_TRUE(shows_a_key("n1 [main] notice: key " + key));
  EXPECT_FALSE(shows_a_key(""));
}

}  // namespace
}  // namespace systole::sim
