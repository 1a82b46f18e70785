#include "controller/clocks.h"

#include <gtest/gtest.h>

#include <vector>

#include "controller/testing/test_cluster.h"

namespace systole::controller {
namespace {

class ClocksTest : public ::testing::Test {
 protected:
  // A change of n2, whose clock is so far ahead, that took so long to come.
  void change(Duration ahead, Duration way = Milliseconds(2)) {
    loop_.run_for(Seconds(20));
    clocks_.heard("n2", loop_.wall() - way + ahead);
  }
  TestLoop loop_;
  unsigned sent_ = 0;
  std::vector<std::string> said_;
  Clocks clocks_{
      {.clock = &loop_, .timers = &loop_},
      Logger([this](Level, std::string_view, std::string_view message) { said_.emplace_back(message); },
             "clocks"),
      [this](const wire::Message&) { ++sent_; }};
};

TEST_F(ClocksTest, ClocksThatNearlyAgreeAreNotTalkedOf) {
  for (const Seconds off : {Seconds(0), Seconds(3), Seconds(-3), Seconds(9), Seconds(-9)}) change(off);
  EXPECT_TRUE(said_.empty());
  EXPECT_EQ(clocks_.ahead().size(), 1U);
  EXPECT_EQ(sent_, 0U);
}

TEST_F(ClocksTest, AClockThatIsYearsOffIsToldOfOnceAndSoIsItsReturn) {
  for (const int sign : {1, -1}) {
    for (int i = 0; i < 3; ++i) change(sign * std::chrono::hours(20 * 365 * 24));
    ASSERT_EQ(said_.size(), 1U);
    EXPECT_EQ(said_[0].find(fmt::format("the clock of n2 is 7{} days {} this node's", sign > 0 ? 299 : 300,
                                        sign > 0 ? "ahead of" : "behind")),
              0U)
        << said_[0];
    for (int i = 0; i < 3; ++i) change({});
    ASSERT_EQ(said_.size(), 2U);
    EXPECT_EQ(said_[1], "the clock of n2 agrees with this node's again");
    said_.clear();
  }
}

TEST_F(ClocksTest, AChangeThatWasLongOnItsWayBlamesNoClockButTwoThatAgreeDo) {
  change({}, Seconds(90));
  change({}, Seconds(30));
  change({});
  EXPECT_TRUE(said_.empty());
  change(Seconds(-60));
  EXPECT_TRUE(said_.empty());
  change(Seconds(-60));
  EXPECT_EQ(said_.size(), 1U);
}

TEST_F(ClocksTest, AskingEndsWhenTheClockIsRightOrItsNodeHasLeft) {
  for (const bool leaves : {false, true}) {
    change(Seconds(100));
    loop_.run_for(Seconds(70));
    EXPECT_EQ(std::exchange(sent_, 0), 2U);
    if (leaves)
      clocks_.on_view({"n1"});
    else
      clocks_.heard("n2", loop_.wall());
    loop_.run_for(Seconds(290));  // Until the regular comparison.
    EXPECT_EQ(sent_, 0U);
  }
  EXPECT_TRUE(clocks_.ahead().empty());
  change({});
  EXPECT_EQ(said_.back(), "the clock of n2 agrees with this node's again") << "when it has returned";
}

TEST(ClocksInACluster, AllMembersOfAnIdleClusterNoticeThatAClockWasSet) {
  for (const Seconds step : {Seconds(172'800), Seconds(-172'800), Seconds(60), Seconds(-60)}) {
    TestCluster cluster(3);
    for (const char* node : {"n1", "n2", "n3"}) cluster.boot(node);
    ASSERT_TRUE(cluster.settle());
    cluster.run_for(Seconds(100));
    cluster.clock_is_wrong("n1", step);
    cluster.run_for(Seconds(30));
    for (const char* other : {"n2", "n3"}) {
      EXPECT_EQ(std::chrono::round<Seconds>(cluster.node(other).status().clocks_ahead["n1"]), step);
      EXPECT_EQ(std::chrono::round<Seconds>(cluster.node("n1").status().clocks_ahead[other]), -step);
    }
  }
}

TEST(ClocksInACluster, ACorrectedClockIsNoticedWithinAMinuteWithoutAnyChange) {
  for (const Seconds wrong : {Seconds(7200), Seconds(-7200)}) {
    TestCluster cluster(3);
    cluster.clock_is_wrong("n2", wrong);
    for (const char* node : {"n1", "n2", "n3"}) cluster.boot(node);
    ASSERT_TRUE(cluster.settle());
    const auto differences = [&] {
      unsigned count = 0;
      for (const char* node : {"n1", "n2", "n3"})
        for (const auto& [other, ahead] : cluster.node(node).status().clocks_ahead)
          count += std::chrono::abs(ahead) > Clocks::kMost ? 1 : 0;
      return count;
    };
    cluster.run_for(Seconds(100));
    EXPECT_EQ(differences(), 4U);
    cluster.clock_is_wrong("n2", {});
    cluster.run_for(Seconds(40));
    EXPECT_EQ(differences(), 0U);
  }
}

TEST_F(ClocksTest, AnIdleClusterComparesItsClocksEveryFewMinutes) {
  clocks_.on_view({"n1", "n2"});
  loop_.run_for(Seconds(290));
  EXPECT_EQ(sent_, 0U);
  loop_.run_for(Seconds(60));
  EXPECT_EQ(sent_, 3U);
}

}  // namespace
}  // namespace systole::controller
