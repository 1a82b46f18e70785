// Checkers that random seeds rarely have to say no, told what happens.
#include "sim/checks/checkers.h"

#include <gtest/gtest.h>

namespace systole::sim {
namespace {

using Kind = ClusterWorld::Event::Kind;

constexpr const char* kMarked =
    R"(<cib><configuration><crm_config><cluster_property_set id="marks"><nvpair id="mark-1" name="mark-1" value="1"/>)"
    R"(</cluster_property_set></crm_config></configuration></cib>)";

class Told : public testing::Test {
 protected:
  void stops(const std::string& resource) {
    orders_->happened({.kind = Kind::kAgentRuns, .node = "n1", .resource = resource, .action = "stop"});
  }
  Cluster::Machine& n1() { return cluster_.machine("n1"); }

  World world_{1};
  Workload workload_;
  Cluster cluster_{world_, {.nodes = 2, .cib = kMarked}};
  Bench bench_{cluster_, workload_, {}, {}};
  std::unique_ptr<Checker> orders_ = check_orders(bench_);
  Promises promises_{bench_};
};

TEST_F(Told, NobodyStopsUnasked) {
  stops("web");
  EXPECT_EQ(bench_.violation,
            "S5 stale orders: stop of web runs on n1 whom no DC of its view has told to in this life");
}

TEST_F(Told, WhoCountsAsDownStopsWhatItHas) {
  stonith::Outcome outcome;
  outcome.succeeded = true;
  outcome.request.action = "reboot";
  outcome.request.life = n1().life;
  orders_->on_fencing(n1(), outcome);
  stops("web");
  EXPECT_EQ(bench_.violation, "");
}

TEST_F(Told, WhoIsAskedToLeaveStopsWhatItHas) {
  n1().node->shutdown();
  stops("web");
  EXPECT_EQ(bench_.violation, "");
}

TEST_F(Told, WhatWasDeletedStaysSo) {
  promises_.acknowledged("mark-1", true);
  promises_.at_rest();
  EXPECT_EQ(bench_.violation, "");
  promises_.acknowledged("mark-1", false);
  promises_.at_rest();
  EXPECT_EQ(bench_.violation, "S8 acknowledged change: mark-1 was deleted and is back");
}

TEST_F(Told, ADiskThatLiedTakesOnlyWhatWasPromisedBefore) {
  promises_.acknowledged("mark-2", true);
  n1().disk.lied = 1;
  promises_.on_end(n1());
  promises_.at_rest();
  EXPECT_EQ(bench_.violation, "");
  promises_.acknowledged("mark-3", true);
  promises_.on_end(n1());
  promises_.at_rest();
  EXPECT_EQ(bench_.violation, "S8 acknowledged change: mark-3 is lost");
}

}  // namespace
}  // namespace systole::sim
