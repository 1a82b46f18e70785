// The rules of docs/design/sbd.md, one by one, in whole clusters with a token of 1 s.
#include <gmock/gmock.h>

#include "cib/reading/nodes.h"
#include "sim/sbd/run_sbd.h"
#include "sim/sbd/sbd_cluster.h"

namespace systole::sim {
namespace {

class SharedDiskFencing : public testing::Test {
 protected:
  using Names = std::vector<std::string>;
  using Path = SbdWorld::Path;
  using Report = cib::fencing::SbdReport;

  void form(unsigned nodes, unsigned disks, Seconds msgwait = Seconds(14),
            const std::string& resources = {}) {
    ClusterShape shape;
    shape.nodes = nodes;
    shape.default_token = default_token_;
    shape.sbd = {disks, {Seconds(5), msgwait}, pretimeout_};
    site_.emplace(world_, shape, resources);
    site_->disks().ends_at_once = 0;  // Nothing may rely on that.
    ASSERT_TRUE(site_->run_until([this] { return site_->is_whole(); }, Seconds(60)));
    site_->run_for(Seconds(3));
    holder_ = site_->holders().at(0);
    other_ = holder_ == "n1" ? "n2" : "n1";
  }
  void TearDown() override { EXPECT_EQ(site_ ? site_->violation() : "", ""); }

  void lose_all(Path path) {
    for (const auto& m : site_->cluster().machines()) site_->disks().set_paths(m->name, path);
  }
  Report report(const std::string& node) {
    return cib::fencing::sbd_report_of(cib::node_state(site_->machine(other_).node->cib().document(), node))
        .value();
  }
  stonith::Outcome fence(const std::string& target) {
    site_->outcomes.clear();
    site_->fence(other_, target);
    EXPECT_TRUE(site_->run_until([this] { return !site_->outcomes.empty(); }, Seconds(200)));
    return site_->outcomes.at(0);
  }
  void write_order(std::size_t disk, const std::string& node) {
    const stonith::sbd::Sight sight = site_->disks().sight(disk, node);
    site_->disks().content(disk).at(sight.header.mail_at(sight.slot.value())) = 2;
  }
  void stop(const std::string& node) {
    site_->stop(node);
    ASSERT_TRUE(site_->run_until([&] { return !site_->machine(node).alive(); }, Seconds(30)));
  }
  void power_off(const std::string& node) {
    site_->machine(node).awaited = true;
    site_->cluster().crash_host(site_->machine(node));
  }

  World world_{11};
  std::optional<SbdCluster> site_;
  Seconds pretimeout_{};
  bool default_token_ = false;
  std::string holder_, other_;
};

TEST_F(SharedDiskFencing, AStorageOutageResetsNobodyAndIsReported) {
  form(2, 1);
  for (const Path path : {Path::kFails, Path::kHangs}) {
    lose_all(path);
    site_->run_for(Seconds(60));
    EXPECT_EQ(report(holder_).disks.at(0).state, cib::fencing::SbdDisk::State::kFailed);
    lose_all(Path::kWorks);
    site_->run_for(Seconds(3));
    EXPECT_EQ(report(holder_).disks.at(0).state, cib::fencing::SbdDisk::State::kGood);
  }
  EXPECT_EQ(site_->resets, Names());
  EXPECT_EQ(site_->stops, 0U);
}

TEST_F(SharedDiskFencing, WithShortTimeoutsOnlyANodeThatHasRunNothingEscapesItsReset) {
  form(3, 1, Seconds(10));
  EXPECT_EQ(report(holder_).survival, Report::Survival::kShortTimeouts);
  EXPECT_EQ(report(holder_).needed_msgwait, Seconds(14));
  lose_all(Path::kFails);
  site_->run_for(Seconds(120));
  EXPECT_EQ(site_->resets, Names{holder_});
  for (const auto& m : site_->cluster().machines())
    EXPECT_TRUE(m->guard && !m->alive()) << m->name << " waits";
  lose_all(Path::kWorks);
  EXPECT_TRUE(site_->run_until([this] { return site_->is_whole(); }, Seconds(60)));
}

// The pretimeout and msgwait in seconds, and whether the pretimeout stays.
class SharedDiskPretimeout : public SharedDiskFencing,
                             public testing::WithParamInterface<std::tuple<int, int, bool>> {};
INSTANTIATE_TEST_SUITE_P(Times, SharedDiskPretimeout,
                         testing::Values(std::tuple(3, 19, false), std::tuple(3, 23, true),
                                         std::tuple(4, 30, false)));

TEST_P(SharedDiskPretimeout, NodesWithoutDisksOutliveTheLossOfAnother) {
  const auto [pretimeout, msgwait, stays] = GetParam();
  pretimeout_ = Seconds(pretimeout);
  default_token_ = true;  // A pause of the ring is then longer than the watchdog's timeout.
  form(3, 1, Seconds(msgwait));
  EXPECT_EQ(site_->machine(holder_).guard->hardware().value().pretimeout, stays ? pretimeout_ : Seconds());
  EXPECT_EQ(report(holder_).survival, Report::Survival::kSurvives);
  lose_all(Path::kFails);
  site_->run_for(Seconds(30));
  power_off(other_);
  site_->run_for(Seconds(60));
  EXPECT_EQ(site_->resets, Names());
}

TEST_F(SharedDiskFencing, ANodeThatHasRunNothingLeavesBeforeItsPretimeout) {
  pretimeout_ = Seconds(3);
  form(3, 1, Seconds(20), R"(<primitive id="old" class="stonith" type="fence_sbd"/>)");
  lose_all(Path::kFails);
  site_->run_for(Seconds(60));
  EXPECT_EQ(site_->resets, Names{holder_});
}

TEST_F(SharedDiskFencing, BesideAnAgentThatIgnoresViewsANodeNeedsItsDisks) {
  form(3, 1, Seconds(14), R"(<primitive id="old" class="stonith" type="fence_sbd"/>)");
  EXPECT_EQ(report(holder_).survival, Report::Survival::kForeignDevice);
  site_->disks().set_paths(holder_, Path::kHangs);
  site_->run_for(Seconds(14));
  EXPECT_EQ(site_->resets, Names{holder_});
}

TEST_F(SharedDiskFencing, AMemberWithoutDisksIsResetBeforeItsFailedStopCountsAsFenced) {
  form(3, 1);
  site_->disks().set_paths(holder_, Path::kFails);
  site_->cluster().real().local_faults[{holder_, "web"}] = LocalFault::kStuck;
  ASSERT_TRUE(site_->run_until([this] { return !site_->outcomes.empty(); }, Seconds(60)));
  EXPECT_TRUE(site_->outcomes[0].succeeded) << site_->outcomes[0].reason;
  EXPECT_EQ(site_->resets, Names{holder_});
}

TEST_F(SharedDiskFencing, OneOfTwoNodesOutlivesItsDiskOnlyIfTheOtherHasShutDown) {
  form(2, 1);
  stop(other_);
  lose_all(Path::kFails);
  site_->run_for(Seconds(60));
  EXPECT_EQ(site_->resets, Names());
  site_->disks().set_paths(other_, Path::kWorks);
  site_->start(other_);
  ASSERT_TRUE(site_->run_until([this] { return site_->is_whole(); }, Seconds(60)));
  power_off(other_);
  site_->run_for(Seconds(20));
  EXPECT_EQ(site_->resets, Names{holder_});
}

TEST_F(SharedDiskFencing, AMessageOnAMinorityOfTheDisksFencesNobody) {
  form(3, 3);
  for (const auto& m : site_->cluster().machines()) {
    site_->disks().set_path(m->name, 0, Path::kHangs);
    site_->disks().set_path(m->name, 1, Path::kFails);
  }
  const stonith::Outcome outcome = fence(holder_);
  EXPECT_FALSE(outcome.succeeded);
  EXPECT_THAT(outcome.reason, testing::HasSubstr("/dev/sbd0: it does not answer"));
  EXPECT_EQ(site_->resets, Names());
  // Otherwise a member that hears of this outcome late would seem to answer the next request.
  ASSERT_TRUE(site_->run_until([this] { return site_->outcomes.size() == 3; }, Seconds(5)));
  site_->disks().set_path(other_, 1, Path::kWorks);
  site_->machine(holder_).awaited = true;
  const stonith::Outcome second = fence(holder_);
  EXPECT_TRUE(second.succeeded) << "one disk that hangs delays nothing: " << second.reason;
}

TEST_F(SharedDiskFencing, TheMessageOfACancelledFencingResetsNobodyWhenTheDiskReturns) {
  form(3, 1);
  site_->disks().set_paths(holder_, Path::kFails);
  write_order(0, holder_);
  site_->run_for(Seconds(60));
  site_->disks().set_paths(holder_, Path::kWorks);
  site_->run_for(Seconds(60));
  EXPECT_EQ(site_->resets, Names());
  EXPECT_EQ(report(holder_).disks.at(0).state, cib::fencing::SbdDisk::State::kGood);
}

class SharedDiskNodes : public SharedDiskFencing, public testing::WithParamInterface<unsigned> {};
INSTANTIATE_TEST_SUITE_P(Count, SharedDiskNodes, testing::Values(2U, 3U));

TEST_P(SharedDiskNodes, ANodeThatBootsAtOnceDoesNotCancelItsFencing) {
  form(GetParam(), 1);
  site_->fence(other_, holder_);
  const auto is_ordered = [this] { return is_order(site_->disks().sight(0, holder_).mail.message); };
  ASSERT_TRUE(site_->run_until(is_ordered, Seconds(30)));
  power_off(holder_);
  site_->start(holder_);
  site_->run_for(Seconds(2));
  EXPECT_THAT(site_->machine(holder_).guard->why_waiting(), testing::HasSubstr("it was fenced"));
  ASSERT_TRUE(site_->run_until([this] { return site_->is_whole(); }, Seconds(60)));
  ASSERT_FALSE(site_->outcomes.empty());
  for (const stonith::Outcome& outcome : site_->outcomes) EXPECT_TRUE(outcome.succeeded) << outcome.reason;
}

TEST_F(SharedDiskFencing, AnOrderThatCannotBeClearedFromOneOfThreeDisksKeepsNoNodeOut) {
  form(3, 3);
  power_off(holder_);
  site_->run_for(Seconds(30));
  ASSERT_TRUE(is_order(site_->disks().sight(2, holder_).mail.message));
  site_->disks().set_path(holder_, 2, Path::kReadOnly);
  site_->start(holder_);
  EXPECT_TRUE(site_->run_until([this] { return site_->is_whole(); }, Seconds(60)));
}

TEST_F(SharedDiskFencing, OneOfTwoDisksIsNoMajority) {
  form(2, 2);
  site_->disks().set_path(holder_, 0, Path::kFails);
  site_->run_for(Seconds(30));
  EXPECT_EQ(site_->resets, Names());
  power_off(other_);
  site_->run_for(Seconds(20));
  EXPECT_EQ(site_->resets, Names{holder_});
}

TEST_F(SharedDiskFencing, ARestartedDaemonObeysItsMessageAndDoesNotPutTheResetOff) {
  form(3, 1);
  site_->cluster().crash_daemon(site_->machine(holder_));
  write_order(0, holder_);
  site_->run_for(Seconds(4));
  site_->start(holder_);
  site_->run_for(Milliseconds(1100));
  EXPECT_EQ(site_->resets, Names{holder_});
  EXPECT_TRUE(is_order(site_->disks().sight(0, holder_).mail.message));
}

TEST_F(SharedDiskFencing, ATimerThatADaemonWithoutDisksHasLeftRunningIsNotTakenOver) {
  form(3, 1);
  Cluster::Machine& machine = site_->machine(holder_);
  site_->cluster().crash_daemon(machine);
  ASSERT_TRUE(machine.host->files().remove(Paths().run + "/sbd"));  // Such a daemon keeps none.
  site_->start(holder_);
  site_->run_for(Milliseconds(5100));
  EXPECT_EQ(site_->resets, Names{holder_});
}

TEST_F(SharedDiskFencing, OnlyANodeThatHasLeftServicesRunningCannotBeFencedAfterAColdStart) {
  form(3, 3);
  site_->set_maintenance(other_, true);
  site_->run_for(Seconds(2));
  Names idle;
  for (const auto& m : site_->cluster().machines()) {
    stop(m->name);
    if (m->name != holder_) idle.push_back(m->name);
    EXPECT_FALSE(site_->disks().is_armed(m->name));
  }
  for (const std::string& node : idle) power_off(node);
  for (const std::string& node : idle) site_->start(node);
  site_->run_for(Seconds(5));
  site_->set_maintenance(other_, false);
  site_->run_for(Seconds(200));
  EXPECT_EQ(site_->holders(), Names{holder_});
  EXPECT_THAT(fence(holder_).reason, testing::HasSubstr("has stopped while services ran there"));
  site_->start(holder_);
  ASSERT_TRUE(site_->run_until([this] { return site_->is_whole(); }, Seconds(60)));
  EXPECT_EQ(site_->resets, Names());
  for (const auto& m : site_->cluster().machines()) site_->stop(m->name);
  site_->run_for(Seconds(30));
  site_->outcomes.clear();
  for (const std::string& node : idle) site_->start(node);
  ASSERT_TRUE(site_->run_until([this] { return !site_->holders().empty(); }, Seconds(120)));
  EXPECT_TRUE(site_->outcomes.at(0).succeeded);
}

TEST_F(SharedDiskFencing, InMaintenanceANodeWithoutARecordedServiceRetiresItsSlotsToo) {
  form(3, 1);
  const std::string idle = holder_ == "n3" ? "n2" : "n3";
  site_->set_maintenance(other_, true);
  site_->run_for(Seconds(2));
  stop(idle);
  EXPECT_TRUE(site_->disks().sight(0, idle).retired);
  EXPECT_FALSE(fence(idle).succeeded) << "a service may have been started there by hand";
  site_->start(idle);
  const auto taken_back = [&] { return site_->disks().sight(0, idle).can_be_fenced(); };
  ASSERT_TRUE(site_->run_until(taken_back, Seconds(60)));
  EXPECT_TRUE(site_->disks().is_armed(idle));
  EXPECT_TRUE(site_->machine(idle).guard->found_services());
  EXPECT_EQ(site_->resets, Names());
}

TEST_F(SharedDiskFencing, InMaintenanceNoNodeEscapesItsReset) {
  form(3, 1, Seconds(10));
  site_->set_maintenance(other_, true);
  site_->run_for(Seconds(2));
  lose_all(Path::kFails);
  site_->run_for(Seconds(120));
  EXPECT_THAT(site_->resets, testing::UnorderedElementsAre("n1", "n2", "n3"));
}

TEST_F(SharedDiskFencing, ADaemonThatCannotRetireItsSlotsLeavesTheWatchdogRunning) {
  form(3, 1);
  site_->set_maintenance(other_, true);
  site_->disks().set_paths(holder_, Path::kFails);
  site_->run_for(Seconds(2));
  site_->stop(holder_);
  site_->run_for(Seconds(20));
  EXPECT_EQ(site_->resets, Names{holder_});
}

TEST_F(SharedDiskFencing, ADiskThatAppearsLateWithAnOldMessageCountsAfterItsProbation) {
  using State = cib::fencing::SbdDisk::State;
  form(3, 3);
  power_off(holder_);
  site_->run_for(Seconds(30));
  write_order(2, holder_);
  site_->disks().set_path(holder_, 2, Path::kFails);
  site_->start(holder_);
  ASSERT_TRUE(site_->run_until([this] { return site_->is_whole(); }, Seconds(60)));
  site_->disks().set_path(holder_, 1, Path::kFails);
  site_->disks().set_path(holder_, 2, Path::kWorks);
  site_->run_for(Seconds(60));
  EXPECT_EQ(report(holder_).disks.at(2).state, State::kProbation)
      << "a new message could be on disks 1 and 2";
  site_->disks().set_path(holder_, 1, Path::kWorks);
  site_->run_for(Seconds(3));
  EXPECT_EQ(report(holder_).disks.at(2).state, State::kGood);
  EXPECT_EQ(site_->resets, Names());
}

TEST_F(SharedDiskFencing, TwoPathsToOneDiskAreNoMajority) {
  form(3, 3);
  site_->disks().content(1) = site_->disks().content(0);
  for (const auto& m : site_->cluster().machines()) site_->disks().set_path(m->name, 2, Path::kFails);
  site_->run_for(Seconds(3));
  EXPECT_THAT(report(holder_).disks.at(1).problem, testing::HasSubstr("UUID of another disk"));
  EXPECT_FALSE(fence(holder_).succeeded);
}

TEST(SharedDiskSeeds, ASeedPassesAndHasOneDigest) {
  const SeedResult first = run_sbd(1, {}), second = run_sbd(1, {});
  EXPECT_EQ(first.violation, "") << first.summary;
  EXPECT_EQ(first.digest, second.digest);
}

}  // namespace
}  // namespace systole::sim
