#include "controller/fencing/fence_history.h"

#include <gtest/gtest.h>

#include "controller/fencing/fence_check.h"
#include "controller/fencing/history_keeper.h"
#include "tests/fixtures/fixtures.h"

namespace systole::controller {
namespace {

bool add_fencing_at(FenceHistory& history, std::size_t second, const std::string& target) {
  ipc::FenceOutcome event;
  event.set_target(target);
  event.set_action("off");
  event.add_failed_attempts("level 1 <\"bmc\">\nfailed");
  return history.add(WallTime(Seconds(second)), event);
}

void merge_pages(FenceHistory& into, const FenceHistory& from) {
  for (const std::string& page : from.pages()) ASSERT_TRUE(into.merge(page));
}

TEST(FenceHistoryTest, ACleanedEventStaysAwayButAnUnseenOneIsKept) {
  FenceHistory here, away;
  for (FenceHistory* history : {&here, &away}) {
    add_fencing_at(*history, 10, "n1");
    add_fencing_at(*history, 20, "n2");
  }
  add_fencing_at(away, 5, "n1");
  EXPECT_TRUE(here.clean("n1"));
  merge_pages(here, away);
  merge_pages(away, here);
  EXPECT_EQ(here.text(), away.text());
  ASSERT_EQ(here.events().size(), 2U);
  EXPECT_EQ(here.events()[0].target(), "n2");
  EXPECT_EQ(here.events()[1].completed(), 5);
}

TEST(FenceHistoryTest, IsBoundedAndForgetsNoCleanup) {
  FenceHistory here, away, restarted;
  add_fencing_at(away, 1, "n1");
  for (std::size_t i = 1; i <= 3000; ++i) add_fencing_at(here, i, "n1");
  EXPECT_EQ(here.events().size(), FenceHistory::kMostEvents);
  merge_pages(restarted, here);
  EXPECT_EQ(restarted.text(), here.text());
  restarted.clean("");
  merge_pages(restarted, away);
  EXPECT_TRUE(restarted.events().empty());
  EXPECT_TRUE(add_fencing_at(restarted, 3001, "n1"));
}

TEST(FenceHistoryTest, RefusesNewerFormatsAndDamage) {
  FenceHistory history;
  EXPECT_EQ(history.merge("<fencing-history format='2'/>").error().code, Errc::kUnsupported);
  EXPECT_EQ(history.merge("<fencing-history format='1'><eve").error().code, Errc::kParse);
}

TEST(FenceHistoryTest, MiswiredDevicesMergeInAnyOrderAndGoWithTheirEvent) {
  FenceHistory here, there;
  ipc::FenceOutcome event;
  event.set_target("n2");
  event.set_instead_of("n3");
  ipc::FenceOutcome other = event;
  add_miswired(event, "n3", "pdu");
  add_miswired(other, "n2", "pdu");
  here.add(WallTime(Seconds(1)), event);
  there.add(WallTime(Seconds(1)), other);
  merge_pages(here, there);
  merge_pages(there, here);
  EXPECT_EQ(here.text(), there.text());
  EXPECT_EQ(here.miswired().size(), 2U);
  EXPECT_EQ(here.events().at(0).instead_of(), "n3");
  here.clean("n2");
  EXPECT_TRUE(here.miswired().empty());
}

TEST(FenceHistoryTest, OnlyACleanupRemovesAnEventWithMiswiredDevices) {
  FenceHistory here, restarted;
  ipc::FenceOutcome event;
  event.set_target("n2");
  add_miswired(event, "n2", "pdu");
  here.add(WallTime(Seconds(1)), event);
  for (std::size_t i = 2; i <= 3000; ++i) add_fencing_at(here, i, "n2");
  ASSERT_TRUE(restarted.merge(here.text()));
  EXPECT_EQ(restarted.events().size(), FenceHistory::kMostEvents);
  EXPECT_EQ(restarted.miswired().size(), 1U);
  restarted.clean("n2");
  EXPECT_TRUE(restarted.miswired().empty());
}

// A node that survived long ago must not lose its fencing device by an upgrade.
TEST(FenceHistoryTest, AnEarlierReleasesHistoryOpensWholeAndNamesNoDeviceAsMiswired) {
  const std::string stored =
      fixtures::read_file(SYSTOLE_SOURCE_DIR "/tests/fixtures/33fda857/fencing-history");
  FenceHistory history;
  ASSERT_TRUE(history.merge(stored));
  EXPECT_EQ(history.text(), stored);
  EXPECT_EQ(std::ranges::count(history.events(), true, &ipc::FenceOutcome::survived), 1);
  EXPECT_TRUE(history.miswired().empty());
}

TEST(FenceHistoryTest, AnEventOfTheLastReleaseHasNoCauseAndACopyThatLostItsCauseGetsItBack) {
  const std::string stored =
      fixtures::read_file(SYSTOLE_SOURCE_DIR "/tests/fixtures/893dac9d/fencing-history");
  FenceHistory older, newer;
  ASSERT_TRUE(older.merge(stored));
  EXPECT_EQ(older.text(), stored);
  ASSERT_EQ(older.events().size(), 2U);
  EXPECT_EQ(std::ranges::count(older.events(), true, &ipc::FenceOutcome::has_cause), 0);

  stonith::Outcome outcome{.request = {.target = "n2", .action = "off"},
                           .completed = WallTime(Milliseconds(1500))};
  older.add(outcome.completed, to_event(outcome));
  outcome.request.cause = {FenceCause::Kind::kStopFailed, "fs"};
  outcome.request.requester = {.program = "controller", .node = "n1"};
  outcome.withdrawn = true;
  newer.add(outcome.completed, to_event(outcome));
  merge_pages(newer, older);
  merge_pages(older, newer);
  EXPECT_EQ(older.text(), newer.text());
  EXPECT_EQ(older.events().back().SerializeAsString(), to_event(outcome).SerializeAsString());
}

TEST(FenceHistoryTest, OnlyAFailureJustAfterTheSuccessOfTheSameRequestHasCrossedIt) {
  const auto outcome = [](bool succeeded, int second, const char* origin = "controller on n1") {
    return stonith::Outcome{.request = {.target = "n2", .action = "reboot", .origin = origin},
                            .succeeded = succeeded,
                            .completed = WallTime(Seconds(second))};
  };
  const auto crossed = [](const stonith::Outcome& newer, const stonith::Outcome& older) {
    const std::vector outcomes{newer, older};
    return crossed_success(outcomes, 0, Seconds(10)) != nullptr ||
           crossed_success(outcomes, 1, Seconds(10)) != nullptr;
  };
  EXPECT_TRUE(crossed(outcome(false, 103), outcome(true, 100)));
  EXPECT_FALSE(crossed(outcome(true, 103), outcome(false, 100))) << "a second attempt";
  EXPECT_FALSE(crossed(outcome(false, 111), outcome(true, 100)));
  EXPECT_FALSE(crossed(outcome(false, 103, "stonith_admin by root on n1"), outcome(true, 100)));
  stonith::Outcome next_life = outcome(false, 103);
  next_life.request.life.incarnation = Incarnation{2};
  EXPECT_FALSE(crossed(next_life, outcome(true, 100)));
}

TEST(FenceCheckTest, NamesEachContradictionWithItsInequality) {
  stonith::Device device;
  device.id = "pdu";
  stonith::Step step;
  step.timeout = Seconds(20);
  EXPECT_TRUE(timeout_conflicts(device, step, "n1", Seconds(15)).empty());
  device.parameters["power_timeout"] = "30";
  device.delay_base = step.delay_max = Seconds(15);
  device.delay_max = Seconds(5);
  const auto found = timeout_conflicts(device, step, "n1", Seconds(15));
  ASSERT_EQ(found.size(), 3U);
  EXPECT_NE(found[0].find("power_timeout (30 s) > its timeout (20 s)"), std::string::npos);
  EXPECT_NE(found[1].find("pcmk_delay_base (15 s) > pcmk_delay_max (5 s)"), std::string::npos);
  EXPECT_NE(found[2].find(">= priority-fencing-delay (15 s)"), std::string::npos);
}

TEST(FenceHistoryTest, ACleanedEventWithMiswiredDevicesStaysAwayHoweverOldItIs) {
  for (const std::size_t cleaned_at : {2U, 3000U}) {
    FenceHistory here, away, restarted;
    ipc::FenceOutcome event;
    event.set_target("n2");
    add_miswired(event, "n2", "pdu");
    for (FenceHistory* history : {&here, &away}) history->add(WallTime(Seconds(1)), event);
    for (std::size_t i = 2; i <= 3000; ++i) {
      add_fencing_at(here, i, "n1");
      if (i == cleaned_at) here.clean("n2");
    }
    ASSERT_TRUE(restarted.merge(here.text()));
    merge_pages(restarted, away);
    merge_pages(away, here);
    EXPECT_TRUE(restarted.miswired().empty()) << cleaned_at;
    EXPECT_EQ(away.text(), restarted.text()) << cleaned_at;
  }
}

TEST(FenceCheckTest, QuorumOutlastsALossByMajorityByTwoNodeOrByTheTieBreaker) {
  const std::vector<NodeLife> pair{{NodeId{1}, {}}, {NodeId{2}, {}}};
  membership::Quorum quorum{.quorate = true, .votes = 2, .expected_votes = 2, .threshold = 2};
  membership::QuorumOptions options;
  const auto outlasts = [&](unsigned id) {
    return quorum_outlasts({.id = NodeId{id}}, pair, quorum, options);
  };
  EXPECT_FALSE(outlasts(2));
  options.auto_tie_breaker = true;
  EXPECT_FALSE(outlasts(1));
  EXPECT_TRUE(outlasts(2));
  options.tie_breaker = membership::QuorumOptions::TieBreaker::kList;
  options.tie_breaker_nodes = {NodeId{7}, NodeId{2}};
  EXPECT_TRUE(outlasts(1));
  EXPECT_FALSE(outlasts(2));
  quorum.expected_votes = 3;
  EXPECT_FALSE(outlasts(1)) << "one of three is down";
  quorum.expected_votes = 2;
  quorum.threshold = 1;
  EXPECT_TRUE(outlasts(2)) << "two_node";
}

}  // namespace
}  // namespace systole::controller
