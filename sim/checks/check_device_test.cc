// The checker of quorum devices, in clusters with an arbitrator and scripted faults.
#include <gtest/gtest.h>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

class WithArbitrator : public testing::Test {
 protected:
  ~WithArbitrator() override { cluster_->end(); }

  void start(unsigned nodes, bool wait_for_consensus = true) {
    ClusterShape shape;
    shape.wait_for_consensus = wait_for_consensus;
    shape.nodes = workload_.nodes = nodes;
    shape.cib = R"(<cib><configuration><crm_config><cluster_property_set id="p">)"
                R"(<nvpair id="s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>)"
                R"(<nodes/><resources/><constraints/></configuration><status/></cib>)";
    shape.device_votes = 1;
    shape.device.model = membership::DeviceOptions::Model::kNet;
    shape.device.timeout = Seconds(10);
    shape.device.connect_timeout = Seconds(8);
    cluster_ = std::make_unique<Cluster>(world_, shape);
    bench_ = std::make_unique<Bench>(Bench{*cluster_, workload_, "", {}});
    checker_ = check_device(*bench_);
    cluster_->observe(checker_.get());
    world_.run_for(Seconds(40));
    ASSERT_EQ(node("n1").quorum.votes, nodes + 1);
  }
  Cluster::Machine& node(const std::string& name) { return cluster_->machine(name); }

  // The others restart and form a view with quorum. n1 is then given its old view again, as after a pause.
  void keep_view_from_before_a_restart(bool counts_vote) {
    start(3);
    const membership::View before = node("n1").view;
    for (const char* other : {"n2", "n3"}) {
      world_.cut("n1", other);
      world_.cut(other, "n1");
      cluster_->crash_daemon(node(other));
      cluster_->boot_after(node(other), Seconds(8));
    }
    world_.run_for(Seconds(40));
    ASSERT_TRUE(node("n2").quorum.quorate);
    ASSERT_EQ(bench_->violation, "");
    node("n1").view = before;
    node("n1").quorum.quorate = true;
    node("n1").quorum.device_casts = counts_vote;
    cluster_->disturb();
    node("n1").host->pause(Milliseconds(100));
    world_.run_for(Milliseconds(3500));
    ASSERT_TRUE(node("n1").quorum.quorate);
  }

  World world_{7};
  Workload workload_;
  std::unique_ptr<Cluster> cluster_;
  std::unique_ptr<Bench> bench_;
  std::unique_ptr<Checker> checker_;
};

TEST_F(WithArbitrator, AMajorityFromBeforeAPauseIsNoSecondQuorum) {
  keep_view_from_before_a_restart(false);
  EXPECT_EQ(bench_->violation, "");
  for (int i = 0; i < 5; ++i) {
    cluster_->disturb();
    world_.run_for(Seconds(1));
  }
  EXPECT_TRUE(bench_->violation.starts_with("S6 one quorum")) << "it has long been awake";
}

TEST_F(WithArbitrator, AViewFromBeforeAPauseThatStillCountsTheVoteIsFound) {
  keep_view_from_before_a_restart(true);
  EXPECT_TRUE(bench_->violation.starts_with("S6 one quorum")) << bench_->violation;
}

// The arbitrator waits for the dead node before it votes for the view of the other.
TEST_F(WithArbitrator, TheLastNodeKeepsItsQuorumIfItsConnectionIsResetWhileItsViewWaits) {
  start(2, false);  // Otherwise the arbitrator has decided by the time that the view comes.
  Cluster::Machine& last = node("n1");
  cluster_->crash_host(node("n2"));
  for (int i = 0; i < 200 && last.ring->status().view == last.view; ++i) world_.run_for(Milliseconds(10));
  ASSERT_NE(last.ring->status().view, last.view);
  SeededRandom random(1);
  for (int i = 0; i < 20; ++i) cluster_->device()->spoil(random);  // Each resets a connection only by chance.
  for (int i = 0; i < 1000; ++i) {
    world_.run_for(Milliseconds(10));
    ASSERT_TRUE(last.quorum.quorate) << i;
  }
  EXPECT_EQ(last.view.members.size(), 1U);
  EXPECT_EQ(bench_->violation, "");
}

}  // namespace
}  // namespace systole::sim
