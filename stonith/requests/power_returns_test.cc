#include "stonith/requests/power_returns.h"

#include <gmock/gmock.h>

#include "stonith/testing/test_cluster.h"

namespace systole::stonith {
namespace {

using testing::ElementsAre, testing::HasSubstr, testing::IsEmpty;

class PowerReturn : public testing::Test {
 protected:
  void start(unsigned nodes, const std::vector<std::pair<std::string, std::string>>& more = {}) {
    std::vector<std::pair<std::string, std::string>> parameters{{"pcmk_host_list", "n1 n2 n3 n4 n5"}};
    parameters.insert(parameters.end(), more.begin(), more.end());
    cluster_.emplace(nodes, device("bmc", parameters));
    for (auto& [id, node] : cluster_->nodes) node->fencer->on_quorum(true, nodes > 2);
  }
  // n1 reboots the lost node, and the device refuses "on" for so long.
  void reboot(unsigned lost, Duration refusal) {
    std::vector<unsigned> others;
    for (const auto& [id, node] : cluster_->nodes)
      if (id != lost) others.push_back(id);
    cluster_->view(others);
    bmc().refuses_on_until = cluster_->time.now() + refusal;
    cluster_->fence(1, cluster_->request(fmt::format("n{}", lost), "reboot"));
    pass(Milliseconds(500));
    ASSERT_EQ(cluster_->answers.size(), 1U) << "the recovery waits for on";
    ASSERT_TRUE(cluster_->answers[0].succeeded);
  }
  void pass(Duration time) { cluster_->time.run(time); }
  Behaviour& bmc() { return cluster_->plant.devices["bmc"]; }
  Fencer& fencer(unsigned node) { return *cluster_->nodes[node]->fencer; }
  bool is_off(const std::string& node) const { return cluster_->plant.off.contains("bmc " + node); }
  std::ptrdiff_t tries() const { return std::ranges::count(cluster_->plant.calls, "n1 bmc on n3"); }
  // The reasons of the failures that `node` has heard of.
  std::vector<std::string> failures(unsigned node = 1) {
    std::vector<std::string> reasons;
    for (const Outcome& outcome : fencer(node).history())
      if (outcome.request.action == "on" && !outcome.succeeded && outcome.device == "bmc")
        reasons.push_back(outcome.reason);
    return reasons;
  }

  std::optional<TestCluster> cluster_;
};

TEST_F(PowerReturn, OnIsRepeatedUntilTheDeviceTakesIt) {
  start(3);
  reboot(3, Seconds(60));
  pass(Seconds(59));
  EXPECT_TRUE(is_off("n3"));
  pass(Seconds(12));
  EXPECT_FALSE(is_off("n3"));
  const auto needed = tries();
  pass(Seconds(200));
  EXPECT_EQ(tries(), needed);
  EXPECT_THAT(failures(), IsEmpty());
}

TEST_F(PowerReturn, AfterTwoMinutesEveryMemberHearsOfTheFailure) {
  start(3);
  reboot(3, Seconds(1000));
  pass(Seconds(118));
  EXPECT_THAT(failures(), IsEmpty());
  pass(Seconds(15));
  EXPECT_THAT(failures(2), ElementsAre("on ended with 1: out of order; it was repeated for 120 s"));
  pass(Seconds(2000));
  EXPECT_TRUE(is_off("n3"));
}

class ResumedPower : public PowerReturn {
 protected:
  void restart(unsigned id, std::uint64_t incarnation = 2) {
    cluster_->nodes[id]->processes->dead = true;
    gone_.push_back(std::move(cluster_->nodes[id]));
    gone_.back()->fencer.reset();
    cluster_->boot(id, incarnation);
  }
  void meet(const std::vector<unsigned>& ids, bool quorate) {
    for (const unsigned id : ids) fencer(id).on_quorum(quorate, cluster_->nodes.size() > 2);
    cluster_->view(ids);
    pass(Seconds(1));
  }
  std::vector<std::unique_ptr<TestCluster::Node>> gone_;
};

TEST_F(ResumedPower, OneOtherMemberSendsTheOn) {
  start(5);
  reboot(5, Seconds(10));
  restart(1);
  cluster_->plant.calls.clear();
  pass(Seconds(10));
  meet({2, 3, 4}, true);
  pass(Seconds(600));
  EXPECT_THAT(cluster_->plant.calls, ElementsAre("n2 bmc on n5"));
  EXPECT_THAT(failures(2), IsEmpty());
}

TEST_F(ResumedPower, OneOfTwoNodesSendsItAfterItsRestartWithoutQuorum) {
  start(2);
  reboot(2, Seconds(2));
  restart(1);
  meet({1}, false);
  pass(Seconds(5));
  EXPECT_FALSE(is_off("n2"));
  cluster_->plant.off.insert("bmc n2");
  restart(1, 3);
  meet({1}, false);
  pass(Seconds(700));
  EXPECT_TRUE(is_off("n2")) << "a debt is paid once";
}

TEST_F(ResumedPower, ItIsOwedFromTheMomentOfTheOff) {
  start(2);
  cluster_->view({1});
  bmc().late = Seconds(5);
  cluster_->fence(1, cluster_->request("n2", "reboot"));
  pass(Seconds(1));
  restart(1);
  cluster_->plant.off.insert("bmc n2");
  meet({1}, false);
  pass(Seconds(30));
  EXPECT_FALSE(is_off("n2"));
}

TEST_F(ResumedPower, ItWaitsForThoseWhoMayKnowOfALaterDecision) {
  start(3);
  reboot(3, Seconds(2));
  restart(1);
  meet({1}, false);
  pass(Seconds(60));
  meet({2}, false);
  fencer(2).confirm("n3", "root");
  pass(Seconds(1));
  restart(2);
  meet({1, 2}, true);
  pass(Seconds(700));
  EXPECT_TRUE(is_off("n3"));
  EXPECT_THAT(failures(), IsEmpty());
}

TEST_F(ResumedPower, AfterTenMinutesItIsOnlyReported) {
  start(3);
  reboot(3, Seconds(2));
  restart(1);
  meet({2}, false);
  pass(Seconds(610));
  EXPECT_THAT(failures(2), ElementsAre(HasSubstr("ten minutes have passed")));
  meet({1, 2}, true);
  pass(Seconds(60));
  EXPECT_TRUE(is_off("n3"));
}

TEST_F(ResumedPower, NotBesideAMemberOfThePreviousRelease) {
  start(3);
  reboot(3, Seconds(2));
  restart(1);
  cluster_->level = membership::kLevels.oldest;
  meet({1, 2}, true);
  pass(Seconds(700));
  EXPECT_TRUE(is_off("n3"));
}

TEST_F(PowerReturn, ConfiguredRetriesLimitIt) {
  start(3, {{"pcmk_on_retries", "1"}});
  reboot(3, Seconds(60));
  pass(Seconds(200));
  EXPECT_EQ(tries(), 2);
  EXPECT_THAT(failures(), ElementsAre(HasSubstr("pcmk_on_retries")));
}

TEST_F(PowerReturn, ItEndsWhenTheNodeReadsAsOn) {
  start(3);
  reboot(3, Seconds(60));
  cluster_->plant.off.clear();
  pass(Seconds(200));
  EXPECT_EQ(tries(), 1);
  EXPECT_THAT(failures(), IsEmpty());
}

TEST_F(PowerReturn, ANodeThatHasJoinedAndIsShutDownAgainStaysOff) {
  start(3);
  reboot(3, Seconds(30));
  cluster_->boot(3, 2);
  cluster_->view({1, 2, 3});
  cluster_->view({1, 2});
  pass(Seconds(200));
  EXPECT_TRUE(is_off("n3"));
  EXPECT_THAT(failures(), IsEmpty());
}

TEST_F(PowerReturn, AConfirmationEndsIt) {
  start(3);
  reboot(3, Seconds(30));
  fencer(2).confirm("n3", "root");
  pass(Seconds(200));
  EXPECT_TRUE(is_off("n3"));
  EXPECT_THAT(failures(), IsEmpty());
}

// The worst case. The device is slow and takes "on" again after 5 s, so some "on" is under way at most
// moments.
TEST_F(PowerReturn, NoOnFollowsALaterOffWheneverThatIsAskedFor) {
  for (Milliseconds delay{0}; delay < Seconds(14); delay += Milliseconds(170)) {
    for (const char* limit : {"1", "-1"}) {
      start(3, {{"pcmk_action_limit", limit}});
      cluster_->view({1, 2});
      bmc().late = Seconds(2);
      bmc().refuses_on_until = cluster_->time.now() + Seconds(7);
      cluster_->fence(1, cluster_->request("n3", "reboot"));
      pass(delay);
      cluster_->fence(2, cluster_->request("n3", "off"));
      pass(Seconds(200));
      ASSERT_EQ(cluster_->answers.size(), 2U);
      EXPECT_TRUE(cluster_->answers[1].succeeded);
      ASSERT_TRUE(is_off("n3")) << delay.count() << " ms, limit " << limit;
    }
  }
}

TEST_F(PowerReturn, ItYieldsToALaterRebootAndGoesOnWhenThatHasFailed) {
  start(3);
  reboot(3, Seconds(5));
  bmc().hangs = true;
  Request again = cluster_->request("n3", "reboot");
  again.life.incarnation = Incarnation{2};
  cluster_->fence(2, again);
  pass(Seconds(39));  // Both members try for 20 s.
  EXPECT_EQ(tries(), 1);
  bmc().hangs = false;
  pass(Seconds(10));
  EXPECT_FALSE(cluster_->answers.at(1).succeeded);
  EXPECT_FALSE(is_off("n3"));
}

TEST_F(PowerReturn, AMinorityStillMakesTheFirstTryThatHasYielded) {
  start(5);
  for (const unsigned node : {1U, 2U}) fencer(node).on_quorum(false);
  cluster_->view({1, 2});
  bmc().late = Seconds(2);
  cluster_->fence(1, cluster_->request("n3", "reboot"));
  pass(Seconds(3));
  ASSERT_EQ(tries(), 1);
  bmc().fails = 6;  // Every "off" of the second request.
  Request again = cluster_->request("n3", "reboot");
  again.life.incarnation = Incarnation{2};
  cluster_->fence(2, again);
  pass(Seconds(30));
  EXPECT_FALSE(cluster_->answers.at(1).succeeded);
  EXPECT_EQ(tries(), 2);
  EXPECT_FALSE(is_off("n3"));
}

TEST_F(PowerReturn, TheFencingOfAnotherNodeDoesNotWaitForIt) {
  start(5);
  reboot(3, Seconds(1));
  bmc().hangs = true;
  pass(Seconds(2));
  ASSERT_TRUE(fencer(1).gives_power());
  bmc().hangs = false;
  cluster_->fence(1, cluster_->request("n4"));
  pass(Milliseconds(400));
  EXPECT_TRUE(cluster_->answers.at(1).succeeded);
  pass(Seconds(1));
  EXPECT_FALSE(is_off("n3"));
}

TEST_F(PowerReturn, ANodeThatIsCutOffStopsBecauseItWouldMissAnOff) {
  start(5);
  reboot(3, Seconds(30));
  fencer(1).on_quorum(false);
  cluster_->view({1});
  pass(Seconds(200));
  EXPECT_TRUE(is_off("n3"));
  EXPECT_THAT(failures(), ElementsAre(HasSubstr("other nodes may decide")));
}

TEST_F(PowerReturn, ANodeThatHasLeftStops) {
  start(2);
  reboot(2, Seconds(30));
  fencer(1).on_left();
  pass(Seconds(200));
  EXPECT_TRUE(is_off("n2"));
}

TEST_F(PowerReturn, AfterAStandstillTheMembershipIsHeardFirst) {
  start(5);
  reboot(3, Seconds(5));
  cluster_->time.stand_still(Seconds(30));
  pass(Seconds(1));
  fencer(1).on_quorum(false);
  cluster_->view({1});
  pass(Seconds(200));
  EXPECT_TRUE(is_off("n3"));
}

TEST_F(PowerReturn, OnlyAPartitionThatHearsEveryOrderRepeats) {
  const std::vector<std::pair<Standing, bool>> cases{
      {{true, true, 5, 1}, true},     // It has lost another member, and still has quorum.
      {{false, false, 2, 0}, true},   // The survivor of two.
      {{false, false, 3, 1}, true},   // It needs the target for quorum, and the third node alone has none.
      {{false, true, 3, 1}, false},   // It may be the one that is cut off.
      {{false, false, 4, 2}, false},  // The others may win the tie.
      {{false, false, 5, 3}, false}};
  for (const auto& [standing, repeats] : cases)
    EXPECT_EQ(hears_every_order(standing), repeats) << standing.others_out << " of " << standing.nodes;
}

}  // namespace
}  // namespace systole::stonith
