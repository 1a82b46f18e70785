// Identities, settings that are not in force, slots and the archive.
#include "agents/postgresql/decision/archive_rules.h"
#include "agents/postgresql/decision/deciding_test.h"
#include "agents/postgresql/decision/standing.h"

namespace systole::agents::postgresql {
namespace {

using Identity = Decision::Identity;
using Starter = ServerFacts::Starter;

TEST_F(Deciding, OnlyAReplicaThatTheAgentHasStartedGetsTheMembersName) {
  EXPECT_EQ(after().identity, Identity::kOwn);
  at_.server.starter = Starter::kPerson;
  at_.cluster.left_alone = true;
  EXPECT_EQ(after().step, Step::kNewLife);
  restart();
  const Decision by_hand = after();
  EXPECT_TRUE(by_hand.follow && by_hand.identity == Identity::kNone && by_hand.report.by_hand);
  at_.cluster.left_alone = false;
  EXPECT_EQ(after().step, Step::kRestart);
}

TEST_F(Deciding, AReplicaOfTheOldAgentsPrimaryLeavesTheHoldersAndWaitsAsItIs) {
  peer().level = 0;
  const Decision leaves = after();
  EXPECT_EQ(leaves.step, Step::kNewLife);
  EXPECT_EQ(leaves.score, Decision::kNever);
  restart();
  leave_record();
  memory_.replication_error = "";
  const Decision waits = after(Seconds(600));
  EXPECT_EQ(waits.step, Step::kNone);
  EXPECT_EQ(waits.report.obstacle, Obstacle::kNoConnection);
  EXPECT_FALSE(waits.follow || waits.report.promotable);
  const Report primary = peer();
  lose_peer(true);
  EXPECT_FALSE(after().promotion);
  at_.cluster.peers["n1"] = {1, false, primary};
  peer().level = kLevel;
  EXPECT_TRUE(after().follow);
}

TEST_F(Deciding, AHolderThatSaysItDoesNotStreamIsDismissedWhoeverConfirmsInItsName) {
  become_primary();
  at_.server.senders["n1"].address = "192.0.2.9";
  after();
  peer().state = State::kConnecting;
  after();
  const Report report = after(Seconds(15)).report;
  EXPECT_TRUE(report.dismissed.contains("n1"));
  EXPECT_EQ(report.impostors, (std::map<std::string, std::string>{{"n1", "192.0.2.9"}}));
}

TEST_F(Deciding, AHolderWhoseNameASecondServerUsesIsDismissed) {
  become_primary();
  after();
  at_.server.namesakes["n1"] = "192.0.2.9";
  const Report report = after(Seconds(6)).report;
  EXPECT_TRUE(report.dismissed.contains("n1") && report.impostors == at_.server.namesakes);
}

TEST_F(Deciding, WritesAreSaidToWaitByWhatIsInForce) {
  record_.holders.erase("n1");
  become_primary();
  at_.server.senders.clear();
  at_.server.in_force = Awaited{{"n1"}};
  EXPECT_EQ(after().report.obstacle, Obstacle::kNone);
  EXPECT_EQ(after(Seconds(3)).report.obstacle, Obstacle::kWritesWait);
  at_.server.in_force = Awaited{};
  at_.server.waiting_commit = 7;
  EXPECT_EQ(after().report.obstacle, Obstacle::kNone);
  at_.server.waiting_commit = 8;
  EXPECT_EQ(after(Seconds(3)).report.obstacle, Obstacle::kNone);
  EXPECT_EQ(after(Seconds(3)).report.obstacle, Obstacle::kWritesWait);
}

TEST_F(Deciding, AHolderForWhichCommitsDoNotWaitIsDismissed) {
  become_primary();
  at_.server.in_force = Awaited{};
  after();
  EXPECT_TRUE(after(Seconds(3)).report.dismissed.contains("n1"));
}

TEST_F(Deciding, AWorkingPrimaryIsNotStoppedForAReplicaThatCouldNotServe) {
  at_.server.checks.refused_reload = "syntax error";
  EXPECT_EQ(after().score, Decision::kNever);
  lose_peer(true);
  EXPECT_EQ(after().score, Decision::kSecond);
  at_.server.checks.login_error = "no password supplied";
  EXPECT_FALSE(after().promotion);
}

TEST_F(Deciding, ARunningServerThatCouldNotBeStartedAgainIsNotTakenOver) {
  become_primary();
  at_.cluster.record = at_.data.record = peer().record = std::nullopt;
  EXPECT_EQ(after().score, Decision::kNever);
  at_.server.checks.refused_start = "listen_addresses is 'localhost'";
  EXPECT_EQ(after().score, Decision::kIsPrimary);
}

TEST_F(Deciding, QueriesAreEndedOnlyIfTheyHoldUpAPromotion) {
  at_.server.streams_timeline = 3;
  after();
  at_.server.replay_blocked = true;
  at_.server.replayed_all = false;
  EXPECT_FALSE(after().end_queries);
  lose_peer(true);
  at_.data.record = at_.cluster.record = after().promotion;
  at_.promoted = true;
  EXPECT_TRUE(after().end_queries);
}

TEST_F(Deciding, AFormerPrimaryDropsItsSlotsThatKeepDeadRowsAndThoseThatHaveMoved) {
  at_.server.streams_timeline = 3;
  peer().replicas = {{"n3", {0, 700, true}}, {"n4", {0, 700, true}}};
  peer().checks.failover_slots = {"moved"};
  at_.server.pinning_slots = {"n3"};
  at_.server.failover_slots = {"moved", "only_here"};
  const Decision decision = after();
  EXPECT_EQ(decision.slots, (std::map<std::string, std::uint64_t>{{"n4", 700}}));
  EXPECT_EQ(decision.drop_slots, Nodes{"moved"});
}

// This node is promoted on timeline 4. The former primary had not archived two whole segments.
class Owing : public Deciding {
 protected:
  Owing() {
    at_.data.segment_size = 256;
    at_.server.streams_timeline = 3;
    peer().archived = {3, 256};
    after();
    const auto former = at_.cluster.peers["n1"];
    lose_peer(true);
    at_.data.record = at_.cluster.record = after().promotion;
    at_.cluster.peers["n1"] = former;
    peer().state = State::kStopped;
    at_.promoted = true;
    at_.server = {.phase = Phase::kPrimary, .position = {4, 950}, .forks = {{3, 900}}};
  }
  bool is_forgotten() {
    const Decision decision = after();
    return decision.write && !decision.write->debts.contains("n1");
  }
  const std::map<std::string, std::string> segments_ = {
      {"n1", "000000030000000000000001 to 000000030000000000000002"}};
};

TEST_F(Owing, ADebtLastsUntilTheFormerPrimaryHasArchivedAll) {
  EXPECT_EQ(after().report.owed, segments_);
  peer().backlog = {.files = 1, .collected = 3};
  at_.cluster.holes_dismissed = true;
  EXPECT_FALSE(is_forgotten());
  at_.cluster.holes_dismissed = false;
  peer().backlog.files = 0;
  EXPECT_TRUE(is_forgotten());
}

// The former primary has not noted in the record that it archives, as with the agent of release 0.4.0.
TEST_F(Owing, ASuccessorWithoutArchiveModeLeavesAHole) {
  peer().backlog.collected = 3;
  confirm(after());
  at_.server.position.lsn = 2000;
  at_.server.archived = {4, 1792};
  EXPECT_EQ(after().report.holes,
            (std::map<std::string, std::string>{
                {"n2 (without archive_mode)", "000000040000000000000003 and later segments"}}));
}

TEST_F(Owing, AWipedFormerPrimaryLeavesAHoleUntilItIsDismissed) {
  peer().state = State::kCopying;
  confirm(after());
  peer().backlog.collected = 5;  // It has been the primary again.
  EXPECT_EQ(after().report.holes, segments_);
  at_.cluster.holes_dismissed = true;
  const Decision forgets = after();
  EXPECT_FALSE(forgets.end_dismissal);
  confirm(forgets);
  const Decision decision = after();
  EXPECT_TRUE(decision.end_dismissal && decision.report.holes.empty());
}

TEST_F(Owing, WhatIsFoundInTheArchiveIsNoLongerOwed) {
  peer().backlog.files = 1;
  EXPECT_TRUE(debts_to_look_for(at_.cluster, after().report).empty());
  lose_peer(true);
  EXPECT_EQ(debts_to_look_for(at_.cluster, after().report), (std::vector<Record::Debt>{{{3, 256}, 3}}));
  at_.data.found_segments[{3, 256}] = segment_at(512, at_.server.forks, 4, 256);
  const Decision narrows = after();
  EXPECT_EQ(narrows.report.owed.at("n1"), "000000030000000000000002 to 000000030000000000000002");
  confirm(narrows);
  EXPECT_EQ(segment_at(768, at_.server.forks, 4, 256), (Position{4, 768}));
  at_.data.found_segments[{3, 512}] = {4, 768};
  EXPECT_TRUE(is_forgotten());
}

// This node is the primary on timeline 3, which has begun at 500.
class ArchiveMode : public Deciding {
 protected:
  using Holes = std::map<std::string, std::string>;
  ArchiveMode() {
    become_primary();
    at_.data.segment_size = 256;
    at_.server.forks = {{1, 100}, {2, 500}};
  }
  // The server has started at `from`, and writes up to `to`.
  Holes run(bool archives, std::uint64_t from, std::uint64_t to) {
    Holes holes;
    for (const std::uint64_t lsn : {from, to}) {
      at_.server.redo = at_.server.position.lsn = lsn;
      at_.server.archived = archives ? Position{at_.server.position.timeline, lsn / 256 * 256} : Position{};
      if (const Decision decision = after(); decision.write) confirm(decision);
      const Decision settled = after();
      EXPECT_FALSE(settled.write);
      holes = settled.report.holes;
    }
    return holes;
  }
};

TEST_F(ArchiveMode, TheTimeBeforeTheFirstArchivingIsNoHole) {
  EXPECT_EQ(run(false, 900, 2000), Holes{});
  EXPECT_EQ(run(true, 2000, 3000), Holes{});
}

TEST_F(ArchiveMode, APauseIsAHoleOnceArchivingGoesOnAndCannotBeDismissedBefore) {
  run(true, 900, 1000);
  at_.cluster.holes_dismissed = true;
  EXPECT_EQ(run(false, 1030, 2000), Holes{});
  at_.cluster.holes_dismissed = false;
  EXPECT_EQ(run(true, 2000, 3000),
            (Holes{{"n2 (without archive_mode)", "000000030000000000000004 and later segments"}}));
  at_.cluster.holes_dismissed = true;
  EXPECT_EQ(run(true, 3000, 3000), Holes{});
}

TEST_F(ArchiveMode, APauseWithinOneSegmentIsNoHole) {
  run(true, 900, 1000);
  run(false, 1030, 1100);
  EXPECT_EQ(run(true, 1100, 3000), Holes{});
}

TEST_F(Deciding, AReplicaDropsADismissalThatWasMeantForThePrimary) {
  at_.cluster.holes_dismissed = true;
  EXPECT_TRUE(after().end_dismissal);
}

// This node is the primary on timeline 6, whose history has skipped 2 and 5.
class Gaps : public Deciding {
 protected:
  using Timelines = std::set<std::uint32_t>;
  void lead_with(std::uint32_t histories) {
    record_.first_timeline = 3;
    record_.timeline = 6;
    record_.histories = histories;
    become_primary();
    at_.server.position = at_.server.archived = {6, 900};
    at_.server.forks = {{1, 100}, {3, 300}, {4, 500}};
  }
  Report settled() {
    if (const Decision decision = after(); decision.write) confirm(decision);
    const Decision decision = after();
    EXPECT_FALSE(decision.write);
    return Report::from(decision.report.text()).value_or(Report{});
  }
};

TEST_F(Gaps, EachTimelineSinceTheLastArchivedHistoryIsOneUntilItIsClosed) {
  lead_with(3);
  at_.server.history_pending = true;
  EXPECT_EQ(after().report.gaps, (Timelines{4, 5}));
  EXPECT_EQ(gaps_to_close(settled()), Timelines{});
  at_.server.history_pending = false;
  EXPECT_EQ(gaps_to_close(settled()), (Timelines{4, 5}));
  at_.data.closed_gaps = {4};
  EXPECT_EQ(settled().gaps, Timelines{5});
  at_.data.closed_gaps.clear();
  EXPECT_EQ(settled().gaps, Timelines{5});
}

TEST_F(Gaps, WithARecordOfThePreviousReleaseAllFormerTimelinesCountUntilTheyAreDismissed) {
  lead_with(0);
  EXPECT_EQ(settled().gaps, (Timelines{2, 3, 4, 5}));
  at_.cluster.holes_dismissed = true;
  const Decision forgets = after();
  EXPECT_FALSE(forgets.end_dismissal);
  confirm(forgets);
  EXPECT_TRUE(after().end_dismissal);
  at_.cluster.holes_dismissed = false;
  EXPECT_EQ(settled().gaps, Timelines{});
}

TEST_F(Gaps, ADatabaseWithoutAnArchiveHasNone) {
  lead_with(3);
  at_.server.archived = {};
  const Decision decision = after();
  EXPECT_TRUE(decision.report.gaps.empty() && !decision.write);
}

TEST_F(Gaps, TheyOutlastAChoiceButNotTheDatabase) {
  record_.gaps = {2};
  lead_with(3);
  const Record chosen = Standing(at_).new_era(7);
  EXPECT_TRUE(chosen.gaps == Timelines{2} && chosen.histories == 3);
  at_.data.system = "another";
  const Record first = Standing(at_).new_era(7);
  EXPECT_TRUE(first.gaps.empty() && first.histories == 6);
}

TEST_F(Gaps, OnlyATimelineThatAChoiceHasLeftBehindMustNotBeOverwritten) {
  lead_with(0);
  EXPECT_TRUE(may_be_another_history(2, at_.server.forks, record_));
  EXPECT_FALSE(may_be_another_history(5, at_.server.forks, record_));
  record_.first_timeline = 6;
  EXPECT_FALSE(may_be_another_history(4, at_.server.forks, record_));
}

TEST_F(Gaps, AFailingArchiverIsSparedAPlaceholder) {
  lead_with(6);
  at_.server.pending_of_former_timelines = {"00000004.history", "00000005.history"};
  at_.server.checks.archive_error = "it fails";
  EXPECT_EQ(after().skip_archiving, std::vector<std::string>{"00000005.history"});
}

TEST_F(Deciding, OnlyWalOfThePrimarysHistoryIsArchived) {
  Origin origin{"db", 100, 256, 2};
  Report own{.state = State::kWaiting};
  const auto verdict = [&](const char* name) { return decide(name, origin, at_.cluster, own); };
  EXPECT_EQ(verdict("000000020000000000000001"), Verdict::kHold);  // It may be chosen yet.
  own.state = State::kRewinding;
  EXPECT_EQ(verdict("000000020000000000000000"), Verdict::kArchive);
  EXPECT_EQ(verdict("000000020000000000000001"), Verdict::kDiscard);  // Timeline 3 begins within it.
  EXPECT_EQ(verdict("000000020000000000000001.partial"), Verdict::kArchive);
  EXPECT_EQ(verdict("00000002.history"), Verdict::kArchive);
  EXPECT_EQ(verdict("00000004.history"), Verdict::kDiscard);
  origin.era = 99;
  EXPECT_EQ(verdict("000000020000000000000000"), Verdict::kDiscard);
  EXPECT_EQ(verdict("00000001.history"), Verdict::kArchive);
}

TEST_F(Deciding, ACompleteSegmentWithoutAStatusIsOwedUnlessTheMarkKnowsBetter) {
  shut_down_cleanly();
  at_.data.segment_size = 256;
  const std::vector<std::string> names = {"000000030000000000000000", "000000030000000000000001",
                                          "000000030000000000000002", "000000030000000000000003"};
  EXPECT_EQ(unarchived_files(names, {names[0] + ".ready", names[1] + ".done"}, at_.data,
                             {.system = "db", .archived = {3, 256}}),
            std::vector{names[2]});
}

TEST_F(Deciding, AReplicaAtTheEndOfASwitchedSegmentIsNotAheadOfItsPrimary) {
  become_primary();
  at_.data.segment_size = 256;
  at_.server.senders["n1"].replayed = 1024;
  EXPECT_FALSE(after().disown);
  ++at_.server.senders["n1"].replayed;
  EXPECT_TRUE(after().disown);
}

TEST_F(Deciding, AFailingArchiverIsSparedTheSegmentInWhichAFormerTimelineEnded) {
  become_primary();
  at_.data.segment_size = 256;
  at_.server.forks = {{1, 100}, {2, 500}};
  const std::vector<std::string> needless = {"000000020000000000000001", "000000020000000000000001.partial"};
  at_.server.pending_of_former_timelines = {"00000002.history", "000000020000000000000000", needless[0],
                                            needless[1]};
  EXPECT_TRUE(after().skip_archiving.empty());
  at_.server.checks.archive_error = "it fails";
  EXPECT_EQ(after().skip_archiving, needless);
  at_.server.forks.clear();
  EXPECT_TRUE(after().skip_archiving.empty());
}

TEST_F(Deciding, WithoutAPrimaryOnlyTheCleanlyStoppedLastOneArchives) {
  shut_down_cleanly();
  Origin origin{"db", 100, 256, 3};
  EXPECT_EQ(decide("000000030000000000000002", origin, at_.cluster, {}), Verdict::kWait);
  origin.clean = true;
  EXPECT_EQ(
      decide("000000030000000000000002", Origin::from(origin.text()).value_or(Origin{}), at_.cluster, {}),
      Verdict::kArchive);
}

}  // namespace
}  // namespace systole::agents::postgresql
