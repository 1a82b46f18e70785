// A full disk costs no node and no service, whichever node restarts.
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

class FullDisks : public ServiceCluster {
 protected:
  void fill(const Names& names) {
    for (const std::string& name : names)
      machine(name).disk.faults.full = machine(name).host->files().full = true;
  }
  void restart(const std::string& name) {
    stop(name);
    start(name);
    pass(Seconds(10));
  }
  void expect_all_members() {
    for (const auto& m : cluster_->machines()) {
      EXPECT_TRUE(m->alive() && m->quorum.quorate) << m->name;
      EXPECT_EQ(m->view.members.size(), cluster_->machines().size()) << m->name;
    }
  }
};

TEST_F(FullDisks, TheRestartOfAnotherNodeTouchesNothing) {
  run({.home = "n1"});
  fill({"n1", "n2"});
  for (const char* name : {"n3", "n2", "n3"}) restart(name);
  expect_all_members();
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(actions_, Names{});
}

TEST_F(FullDisks, ThePeerOfTwoNodesRejoins) {
  run({.nodes = 2, .home = "n1"});
  fill({"n1"});
  restart("n2");
  expect_all_members();
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(actions_, Names{});
}

TEST_F(FullDisks, WithAllFullALostNodeIsFencedAndComesBack) {
  run({.home = "n1"});
  fill({"n1", "n2", "n3"});
  cluster_->crash_host(machine("n1"));
  time_until([this] { return real().active("n2", "web") || real().active("n3", "web"); });
  EXPECT_EQ(fenced_, Names{"n1"});
  start("n1");
  pass(Seconds(90));
  expect_all_members();
  EXPECT_TRUE(real().active("n1", "web"));
}

TEST_F(FullDisks, AfterABlackoutNoViewIdIsUsedAgainAndNoRefusedChangeWasAcknowledged) {
  run({.home = "n1"});
  fill({"n1", "n2", "n3"});
  cib::Op op;
  op.kind = cib::Op::Kind::kBump;
  op.user = "root";
  std::optional<bool> acknowledged;
  node("n1").cib().submit(op,
                          [&](const Result<cib::Applied>& applied) { acknowledged = applied.has_value(); });
  pass(Seconds(5));
  EXPECT_EQ(acknowledged, false);
  for (int round = 0; round < 2; ++round) {
    const RingId before = machine("n1").view.id;
    for (const auto& m : cluster_->machines()) cluster_->crash_host(*m);
    pass(Seconds(1));
    for (const auto& m : cluster_->machines()) start(m->name);
    pass(Seconds(40));
    expect_all_members();
    EXPECT_GT(machine("n1").view.id.sequence, before.sequence);
    EXPECT_TRUE(real().active("n1", "web"));
  }
  EXPECT_EQ(fenced_, Names{});
}

// One node was cut off while n2 was down. Only the other saw n2 come back, and could not journal that.
class LostMajority : public FullDisks,
                     public testing::WithParamInterface<std::pair<std::string, std::string>> {};

TEST_P(LostMajority, ANodeThatCameBackIsFencedThoughItsOnlyWitnessHasRestarted) {
  const auto& [witness, absent] = GetParam();
  run({.home = "n2"});
  stop("n2");
  pass(Seconds(10));
  fill({witness});
  real().devices["fence_sim"].spared = absent;
  for (const std::string& other : Names{witness, "n2"}) {
    world_.cut(absent, other);
    world_.cut(other, absent);
  }
  cluster_->disturb();
  pass(Seconds(20));
  start("n2");
  pass(Seconds(10));
  node(witness).fencer().confirm(absent, "root");
  pass(Seconds(20));
  ASSERT_TRUE(real().active("n2", "web"));

  machine("n2").host->pause(Seconds(600));
  cluster_->crash_daemon(machine(witness));
  world_.heal();
  fenced_.clear();
  start(witness);
  time_until([&] { return real().active("n1", "web") || real().active("n3", "web"); });
  EXPECT_EQ(fenced_, Names{"n2"});
  EXPECT_FALSE(real().active("n2", "web"));
  EXPECT_TRUE(real().active("n1", "web") || real().active("n3", "web"));
}

INSTANTIATE_TEST_SUITE_P(EitherDc, LostMajority,
                         testing::Values(std::pair{"n1", "n3"}, std::pair{"n3", "n1"}));

}  // namespace
}  // namespace systole::sim
