// A member whose disk fails or hangs is named, holds nothing up, and loses nothing for it.
#include "cib/reading/nodes.h"
#include "cib/reading/sickness.h"
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

using DiskState = cib::Sickness::Disk;

class SickDisks : public ServiceCluster {
 protected:
  void set_disk(const std::string& name, DiskState state) {
    Cluster::Machine& m = machine(name);
    m.disk.faults.full = m.disk.faults.read_only = m.host->files().read_only = state == DiskState::kFails;
    m.disk.faults.hangs = m.host->writes_hang = state == DiskState::kHangs;
    cluster_->disturb();
  }
  DiskState seen_by(const std::string& member, const std::string& name) {
    const pugi::xml_node state = cib::node_state(node(member).cib().document(), name);
    return cib::Sickness::from(cib::transient_value(state, cib::kSickAttribute)).disk;
  }
  void change_on(const std::string& name) {
    acknowledged_->reset();
    node(name).cib().submit({.kind = cib::Op::Kind::kBump, .user = "root"},
                            [answer = acknowledged_](const auto& applied) { *answer = applied.has_value(); });
  }
  std::optional<bool> answer_after(Duration time) {
    pass(time);
    return *acknowledged_;
  }
  void expect_untouched() {
    for (const auto& m : cluster_->machines())
      EXPECT_EQ(m->view.members.size(), cluster_->machines().size()) << m->name;
    EXPECT_EQ(fenced_, Names{});
    EXPECT_EQ(actions_, Names{});
  }

 private:
  std::shared_ptr<std::optional<bool>> acknowledged_ = std::make_shared<std::optional<bool>>();
};

class EitherSickness : public SickDisks, public testing::WithParamInterface<DiskState> {};
INSTANTIATE_TEST_SUITE_P(Disk, EitherSickness, testing::Values(DiskState::kFails, DiskState::kHangs));

TEST_P(EitherSickness, EveryMemberKnowsItSoonAndThatItIsOver) {
  run({});
  for (const DiskState state : {GetParam(), DiskState::kWorks}) {
    set_disk("n3", state);
    pass(Seconds(11));
    for (const char* member : {"n1", "n2", "n3"}) EXPECT_EQ(seen_by(member, "n3"), state) << member;
    pass(Seconds(300));
  }
  expect_untouched();
}

TEST_P(EitherSickness, ADaemonThatRestartsAfterACrashIsAdmitted) {
  run({.home = "n1"});
  set_disk("n3", GetParam());
  pass(Seconds(16));
  cluster_->crash_daemon(machine("n1"));
  pass(Seconds(1));
  start("n1");
  pass(Seconds(120));
  expect_untouched();
}

TEST_P(EitherSickness, ThePeerOfTwoRejoinsWhetherItLeftBeforeOrAfterwards) {
  run({.nodes = 2, .home = "n1"});
  for (int restart = 0; restart < 3; ++restart) {
    stop("n2");
    pass(Seconds(10));
    set_disk("n1", GetParam());
    pass(Seconds(16));
    start("n2");
    pass(Seconds(10));
    expect_untouched();
  }
}

TEST_P(EitherSickness, AServiceIsRecoveredOnTheHealthyNode) {
  run({.home = "n1", .constraints = R"(<rsc_location id="next" rsc="web" node="n3" score="5"/>)"});
  set_disk("n3", GetParam());
  pass(Seconds(11));
  stop("n1");
  pass(Seconds(5));
  EXPECT_TRUE(real().active("n2", "web"));
}

// n1 and a repaired n3 could form a majority that lacks the change.
TEST_P(EitherSickness, ADiskStillCountsIfQuorumNeedsItsNode) {
  run({});
  set_disk("n3", GetParam());
  stop("n1");
  change_on("n2");
  EXPECT_NE(answer_after(Seconds(300)), true);
}

TEST_P(EitherSickness, ThePropertySwitchesTheRemedyOff) {
  run({.nodes = 2, .home = "n1", .properties = {{"sick-node-remedy", "false"}}});
  set_disk("n2", GetParam());
  change_on("n1");
  EXPECT_NE(answer_after(Seconds(300)), true);
  EXPECT_EQ(seen_by("n1", "n2"), GetParam());
}

TEST_F(SickDisks, OneOfTwoThatFailsIsLeftOutAtOnceAndTheChangeOutlastsABlackout) {
  run({.nodes = 2, .home = "n1"});
  set_disk("n1", DiskState::kFails);
  for (const char* author : {"n1", "n2"}) {
    change_on(author);
    EXPECT_EQ(answer_after(Milliseconds(500)), true) << author;
  }
  expect_untouched();
  const std::uint64_t epoch = node("n2").cib().version().epoch;
  for (const auto& m : cluster_->machines()) cluster_->crash_host(*m);
  set_disk("n1", DiskState::kWorks);
  for (const char* name : {"n1", "n2"}) {
    start(name);
    pass(Seconds(40));
  }
  EXPECT_EQ(node("n1").cib().version().epoch, epoch);
}

TEST_F(SickDisks, HalfOfTheDisksAreEnoughOnlyWithTheTieBreaker) {
  membership::QuorumOptions quorum;
  quorum.auto_tie_breaker = true;
  run({.nodes = 4, .quorum = quorum});
  set_disk("n3", DiskState::kFails);
  for (const std::string other : {"n4", "n1"}) {
    set_disk(other, DiskState::kFails);
    change_on("n2");
    EXPECT_EQ(answer_after(Seconds(1)), other != "n1");
    set_disk(other, DiskState::kWorks);
    pass(Seconds(10));
  }
}

TEST_F(SickDisks, NoChangeIsAcknowledgedThatNoDiskHas) {
  run({.nodes = 2, .home = "n1", .properties = {{"no-quorum-policy", "ignore"}}});
  for (const char* name : {"n1", "n2"}) set_disk(name, DiskState::kFails);
  change_on("n1");
  EXPECT_EQ(answer_after(Seconds(1)), false);
}

TEST_F(SickDisks, OneThatHangsIsLeftOutOnlyAfterAMinuteInWhichTheOtherWorked) {
  run({.nodes = 2, .home = "n2"});
  for (const char* name : {"n1", "n2"}) set_disk(name, DiskState::kHangs);
  change_on("n1");
  EXPECT_EQ(answer_after(Seconds(120)), std::nullopt);
  set_disk("n1", DiskState::kWorks);
  EXPECT_EQ(answer_after(Seconds(55)), std::nullopt);
  EXPECT_EQ(answer_after(Seconds(15)), true);
  expect_untouched();
}

}  // namespace
}  // namespace systole::sim
