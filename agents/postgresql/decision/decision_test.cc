#include "agents/postgresql/decision/decision.h"

#include <gtest/gtest.h>

#include <functional>

#include "agents/postgresql/decision/deciding_test.h"

namespace systole::agents::postgresql {
namespace {

TEST_F(Deciding, AReplicaInSyncTakesOverAtOnceOnANewTimeline) {
  at_.cluster.record =
      Record{{100, 3, 0}, "db", "n1", 2, 4, 800, record_.holders};  // Its promotion was cut short.
  lose_peer(true);
  const Decision decision = after();
  EXPECT_EQ(decision.score, Decision::kInSync);
  EXPECT_EQ(decision.promotion, (Record{{100, 4, 0}, "db", "n2", 2, 5, 800, record_.holders}));
}

TEST_F(Deciding, APromotionBeginsOnlyWhenNoOtherHolderCanMissIt) {
  lose_peer(false);
  EXPECT_EQ(after().score, Decision::kInSync);
  EXPECT_EQ(after().promotion, std::nullopt);
  at_.cluster.peers["n1"] = {1, false, Report{.life = {1, 1}, .system = "db", .record = record_}};
  at_.data.record = at_.cluster.record = after().promotion;
  at_.promoted = true;
  EXPECT_EQ(after().step, Step::kNone);
  peer().record = at_.data.record;
  EXPECT_EQ(after().step, Step::kPromote);
}

TEST_F(Deciding, ARestartedReplicaWaitsUnlessAMajorityVouchesForItsRecord) {
  restart();
  lose_peer(true);
  const Decision waits = after();
  EXPECT_EQ(waits.score, Decision::kNever);
  EXPECT_EQ(waits.promotion, std::nullopt);
  EXPECT_EQ(waits.report.obstacle, Obstacle::kUnheard);
  EXPECT_EQ(waits.report.nodes, Nodes{"n1"});
  at_.cluster.by_majority = at_.cluster.has_majority = true;
  EXPECT_EQ(after().score, Decision::kRestarted);
  at_.cluster.record.reset();  // The CIB was replaced.
  EXPECT_EQ(after().score, Decision::kNever);
}

TEST_F(Deciding, AfterARestartTheLastPrimaryGoesFirstButNotForEver) {
  restart();
  peer() = {
      .state = State::kWaiting, .life = {1, 2}, .system = "db", .record = record_, .position = {3, 899}};
  EXPECT_EQ(after().score, Decision::kRestarted);
  ++peer().position.lsn;
  EXPECT_EQ(after().score, Decision::kNever);
  EXPECT_EQ(after(Seconds(3)).score, Decision::kSecond);
}

TEST_F(Deciding, AHolderThatHasLostItsDataVouchesForNothing) {
  restart();
  peer() = {.state = State::kWaiting, .life = {1, 2}};
  EXPECT_EQ(after().report.obstacle, Obstacle::kUnheard);
}

TEST_F(Deciding, AHolderThatCannotRenewItsReportVouchesForNothing) {
  restart();
  peer().state = State::kWaiting;
  EXPECT_TRUE(after().promotion);
  for (const Pulse& pulse : {Pulse{.disk = Disk::kHangs}, Pulse{.outdated = true}}) {
    at_.cluster.peers["n1"].pulse = pulse;
    EXPECT_EQ(after().report.obstacle, Obstacle::kUnheard);
  }
}

TEST_F(Deciding, ARecordInADataDirectoryOutlastsAnOlderCib) {
  leave_record();
  at_.cluster.record = record_;
  peer().state = State::kStopped;
  restart();
  EXPECT_EQ(after().report.obstacle, Obstacle::kStale);
}

TEST_F(Deciding, ARestoredBackupIsNoHolder) {
  lose_peer(true);
  at_.server.position.lsn = 799;
  EXPECT_EQ(after().promotion, std::nullopt);
}

TEST_F(Deciding, APersonsChoiceBeginsAnEraAndLapsesOnceThereIsAPrimary) {
  at_.cluster.chosen = true;
  EXPECT_EQ(after().unchoose, Nodes{"n2"});
  restart();
  lose_peer(true);
  EXPECT_EQ(after().promotion, (Record{{5000, 1, 0}, "db", "n2", 4, 4, 900, {{"n2", {20, 1}}}}));
}

TEST_F(Deciding, APrimaryEndsTheChoiceOfANodeWhoseInstanceIsStopped) {
  become_primary();
  EXPECT_EQ(after().unchoose, Nodes{});
  peer().state = State::kStopped;
  at_.cluster.peers["n1"].chosen = true;
  EXPECT_EQ(after().unchoose, Nodes{"n1"});
}

TEST_F(Deciding, WithoutARecordOneCopyMustContainAllOthers) {
  at_.cluster.record = at_.data.record = std::nullopt;
  at_.server.forks = {{1, 100}, {2, 500}};
  peer() = {.state = State::kWaiting, .life = {1, 1}, .system = "db", .position = {2, 500}};
  EXPECT_EQ(after().score, Decision::kRestarted);
  peer().position.lsn = 501;
  EXPECT_EQ(after().report.obstacle, Obstacle::kDiverged);
  peer().position = {3, 901};
  EXPECT_EQ(after().score, Decision::kNever);
  at_.server = {};
  memory_ = {};
  peer().system = "other";
  EXPECT_EQ(after().report.obstacle, Obstacle::kDifferentDatabases);
  EXPECT_EQ(after().step, Step::kNone);
  lose_peer(true);
  EXPECT_EQ(after().report.obstacle, Obstacle::kUnheard);
}

TEST_F(Deciding, AnotherDatabaseIsNotEvenStarted) {
  leave_record();
  at_.server = {};
  for (const auto kind :
       {DataFacts::Kind::kDatabase, DataFacts::Kind::kDamaged, DataFacts::Kind::kOtherFiles}) {
    at_.data = {kind, "other", Record{{9999, 1, 0}, "other", "n2", 2, 2, 0, {{"n2", at_.life}}}};
    const Decision decision = after();
    EXPECT_EQ(decision.report.obstacle, Obstacle::kOtherDatabase);
    EXPECT_TRUE(decision.step == Step::kNone && !decision.awaited && !decision.store && !decision.follow);
  }
}

TEST_F(Deciding, ADivergedCopyLeavesTheRecordAndIsThenRewoundOrElseCopied) {
  at_.server.position = {2, 501};
  EXPECT_EQ(after().step, Step::kNewLife);
  restart();
  EXPECT_EQ(after().step, Step::kNone);
  leave_record();
  EXPECT_EQ(after().step, Step::kRewind);
  at_.cluster.left_alone = true;
  EXPECT_EQ(after().step, Step::kNone);
  at_.cluster.left_alone = false;
  memory_.rewind_spent = true;
  EXPECT_EQ(after().step, Step::kCopy);
  memory_.copy_spent = true;
  EXPECT_EQ(after().report.obstacle, Obstacle::kRepairFailed);
  EXPECT_EQ(after().step, Step::kNone);
}

TEST_F(Deciding, AFormerPrimaryThatHadGoneOnAloneIsKeptWhole) {
  leave_record();
  at_.data.record = Record{{100, 1, 5}, "db", "n2", 2, 2, 0, {{"n2", at_.life}}};
  at_.server.position = {2, 501};
  const Decision decision = after();
  EXPECT_TRUE(decision.step == Step::kCopy && !decision.store);
}

TEST_F(Deciding, ACopyOfAnotherEraIsKeptWholeUnlessItCanFollow) {
  record({{200, 1, 0}, "db", "n1", 3, 3, 800, {{"n1", {1, 1}}}});
  EXPECT_EQ(after().step, Step::kCopy);  // Its timeline 3 is another one.
  at_.server.position = {2, 501};
  EXPECT_EQ(after().step, Step::kCopy);
  at_.server.position = {2, 500};
  EXPECT_TRUE(after().follow);
  at_.data.disowned = true;  // It has run as a primary by hand.
  EXPECT_EQ(after().step, Step::kCopy);
}

TEST_F(Deciding, APrimaryThatRecoversFromACrashForLongSaysSo) {
  become_primary();
  after();
  at_.server = {.phase = Phase::kStarting};
  EXPECT_EQ(after().report.obstacle, Obstacle::kNone);
  EXPECT_EQ(after(Seconds(5)).report.obstacle, Obstacle::kNoAnswer);
}

TEST_F(Deciding, AReplicaIsCopiedForMissingWalButNotForAWrongPassword) {
  leave_record();
  peer().oldest_wal = 1000;
  after();
  memory_.replication_error = "password authentication failed";
  EXPECT_EQ(after(Seconds(100)).report.obstacle, Obstacle::kNoConnection);
  EXPECT_EQ(after(Seconds(100)).step, Step::kNone);
  memory_.replication_error = "";
  EXPECT_EQ(after().step, Step::kCopy);
}

TEST_F(Deciding, CommitsWaitForALostReplicaUntilItIsFencedAndTheRecordIsStored) {
  become_primary();
  after();
  lose_peer(false);
  at_.server.senders.clear();
  const Decision waits = after(Seconds(60));
  EXPECT_EQ(waits.write, std::nullopt);
  EXPECT_EQ(waits.report.obstacle, Obstacle::kWritesWait);
  lose_peer(true);
  const Decision writes = after();
  EXPECT_EQ(holders(writes.write), Nodes{"n2"});
  at_.cluster.record = writes.write;  // In this node's CIB, but not confirmed.
  EXPECT_EQ(after().awaited, Awaited{{"n1"}});
  confirm(after());
  EXPECT_EQ(after().awaited, Awaited{});
  at_.policy.mode = Mode::kStrict;
  EXPECT_EQ(after().awaited, (Awaited{.blocked = true}));
}

TEST_F(Deciding, AReplicaThatStallsIsAskedToLeave) {
  become_primary();
  after();
  at_.server.position.lsn = 950;
  EXPECT_TRUE(after(Seconds(4)).report.dismissed.empty());
  const Decision asks = after(Seconds(2));
  EXPECT_TRUE(asks.report.dismissed.contains("n1") && !asks.write);
  ++peer().life.number;
  EXPECT_EQ(holders(after().write), Nodes{"n2"});
}

TEST_F(Deciding, APrimaryThatHasRestartedOrLostItsMajorityDoesNotGoOnAlone) {
  become_primary();
  lose_peer(true);
  at_.cluster.by_majority = true;
  EXPECT_EQ(after().write, std::nullopt);
  at_.cluster.by_majority = false;
  restart();  // The other node may have been promoted meanwhile.
  EXPECT_EQ(after().write, std::nullopt);
  EXPECT_EQ(after().awaited, Awaited{{"n1"}});
}

TEST_F(Deciding, OnlyAReplicaThatMayNeedARewindCausesACheckpoint) {
  become_primary();
  at_.server.senders.clear();
  peer().state = State::kWaiting;
  EXPECT_FALSE(after().checkpoint);
  peer().life = {1, 2};
  confirm(after());
  EXPECT_TRUE(after().checkpoint);
  at_.server.rewindable = true;
  EXPECT_FALSE(after().checkpoint);
}

TEST_F(Deciding, AReplicaJoinsOnlyWithAllThatWasCommittedWithoutIt) {
  record_.holders.erase("n1");
  become_primary();
  const Decision first = after();
  EXPECT_TRUE(first.awaited == Awaited{{"n1"}} && first.checkpoint && !first.write);
  at_.server.position.lsn = 950;
  at_.server.proven = first.awaited;
  EXPECT_EQ(after().write, std::nullopt);
  at_.server.senders["n1"].flushed = 950;
  const Decision adds = after();
  EXPECT_EQ(holders(adds.write), (Nodes{"n1", "n2"}));
  EXPECT_EQ(adds.store, adds.write);  // So commits go on waiting, whatever becomes of the write.
}

TEST_F(Deciding, AnAsynchronousPrimaryWaitsOnlyAtItsLimit) {
  at_.policy = {Mode::kAsync, 100};
  become_primary();
  at_.server.position.lsn = 1000;
  EXPECT_EQ(after().awaited, Awaited{});
  ++at_.server.position.lsn;
  const Decision decision = after();
  EXPECT_TRUE(decision.awaited == Awaited{{"n1"}} && decision.report.dismissed.contains("n1"));
}

TEST_F(Deciding, APrimaryWithRestoredDataTakesNoWritesUntilItIsChosen) {
  become_primary();
  at_.server.durable = 900;
  after();
  memory_ = {};
  at_.server.senders.clear();
  at_.server.durable = --at_.server.position.lsn;
  const Decision refuses = after();
  EXPECT_TRUE(refuses.disown && refuses.score == Decision::kNever &&
              refuses.awaited == (Awaited{.blocked = true}));
  at_.data.record.reset();
  at_.cluster.chosen = true;
  confirm(after());
  EXPECT_EQ(at_.cluster.record, (Record{{5000, 1, 0}, "db", "n2", 3, 3, 899, {{"n2", at_.life}}}));
  EXPECT_EQ(after().awaited, Awaited{});
}

TEST_F(Deciding, AReplicaThatAPersonStopsIsNoLongerInSync) {
  at_.cluster.left_alone = true;
  at_.server = {};
  EXPECT_EQ(after().step, Step::kNewLife);
  at_.data = {.kind = DataFacts::Kind::kOtherFiles};  // Its directory is half removed already.
  EXPECT_EQ(after().step, Step::kNewLife);
  peer().state = State::kStopped;
  EXPECT_EQ(after().step, Step::kNewLife);
}

TEST_F(Deciding, AReplicaWhoseWalHasGoneBackIsNotPromotedUntilItHasCaughtUp) {
  at_.server.streams_timeline = 3;
  EXPECT_EQ(after().score, Decision::kInSync);
  --at_.server.position.lsn;
  EXPECT_EQ(after().score, Decision::kNever);
  peer().state = State::kStopped;
  EXPECT_EQ(after().report.obstacle, Obstacle::kStale);
  EXPECT_EQ(after().step, Step::kNewLife);
  restart();
  EXPECT_EQ(after().report.obstacle, Obstacle::kStale);
  ++at_.server.position.lsn;
  EXPECT_EQ(after().score, Decision::kRestarted);
}

TEST_F(Deciding, AReplicaThatReplaysItsWalAgainStaysInSync) {
  at_.server.streams_timeline = 3;
  after();
  lose_peer(true);
  const ServerFacts before = std::exchange(at_.server, {.phase = Phase::kReplica, .position = {0, 850}});
  const Decision replays = after();
  EXPECT_EQ(replays.step, Step::kNone);
  EXPECT_EQ(replays.report.state, State::kRecovering);
  at_.server = before;
  EXPECT_EQ(after().score, Decision::kInSync);
}

TEST_F(Deciding, ANewCopyIsNotComparedWithTheOneThatItReplaces) {
  at_.server.streams_timeline = 3;
  after();
  Situation copied = at_;
  --copied.server.position.lsn;
  leave_record();
  at_.data = {};
  at_.server = {};
  EXPECT_EQ(after().step, Step::kCopy);
  copied.mark = at_.mark;
  at_ = copied;
  EXPECT_EQ(after().step, Step::kNone);
  EXPECT_EQ(after().score, Decision::kInSync);
}

TEST_F(Deciding, AChosenHolderBeginsAnEraUnlessItIsInSync) {
  peer().state = State::kStopped;
  at_.cluster.chosen = true;
  EXPECT_EQ(after().promotion.value_or(Record{}).version.era, record_.version.era);
  restart();
  EXPECT_GT(after().promotion.value_or(Record{}).version.era, record_.version.era);
}

TEST_F(Deciding, ARestoredReplicaThatFollowsALaterPrimaryIsJudgedByThatPrimarysWal) {
  at_.server.streams_timeline = 3;
  after();
  ++record_.version.term;
  record(record_);
  --at_.server.position.lsn;
  EXPECT_EQ(after().step, Step::kNewLife);
  EXPECT_EQ(after().score, Decision::kInSync);
}

TEST_F(Deciding, APrimaryThatWasStartedAtBootTakesNoWritesAfterAnotherWasPromoted) {
  at_.promoted = true;
  at_.server.phase = Phase::kPrimary;
  const Decision decision = after();
  EXPECT_EQ(decision.score, Decision::kNever);
  EXPECT_EQ(decision.awaited, (Awaited{.blocked = true}));
}

TEST_F(Deciding, AWriteThatWasNotConfirmedIsRepeatedUnchangedAndTheWaitIsTold) {
  become_primary();
  after();
  at_.server.senders.clear();
  ++peer().life.number;
  at_.cluster.record = after().write;
  memory_.apply_error = "no space";
  at_.server.position.lsn = 950;
  const Decision again = after(Seconds(6));
  EXPECT_EQ(holders(again.write), Nodes{"n2"});
  EXPECT_EQ(again.write, at_.cluster.record);
  EXPECT_EQ(again.report.obstacle, Obstacle::kWritesWait);
  EXPECT_EQ(again.report.detail, "no space");
}

TEST_F(Deciding, APromotionIsRepeatedUnchangedUntilItsTimelineMayHaveBeenUsed) {
  lose_peer(true);
  at_.cluster.record = after().promotion;
  EXPECT_EQ(after().promotion, at_.cluster.record);
  at_.data.record = at_.cluster.record;
  EXPECT_EQ(after().promotion.value_or(Record{}).timeline, 5U);
}

TEST_F(Deciding, AFailedPromotionDoesNotDisqualifyAHolderThatWasInSync) {
  peer() = {.life = {1, 2}, .system = kUnknownSystem};
  const Life before = std::exchange(at_.life, {2, 7});
  EXPECT_EQ(after().report.obstacle, Obstacle::kUnheard);
  at_.attempt = at_.life;  // That life was never in the record.
  EXPECT_EQ(after().promotion, std::nullopt);
  at_.attempt = before;
  EXPECT_TRUE(after().promotion);
  leave_record();
  EXPECT_EQ(after().promotion, std::nullopt);
}

TEST_F(Deciding, AnUnreadableCopyFailsAndMayStillBeTheNewest) {
  at_.data = {.kind = DataFacts::Kind::kUnreadable};
  at_.server = {};
  const Decision decision = after();
  EXPECT_TRUE(decision.step == Step::kFail && decision.score == Decision::kNever);
  EXPECT_EQ(decision.report.system, kUnknownSystem);
}

TEST_F(Deciding, APrimaryDoesNotCountItsOwnStallAgainstAReplica) {
  become_primary();
  after();
  at_.server.position.lsn = 950;
  at_.disk.stalled = Seconds(119);
  EXPECT_TRUE(after(Seconds(120)).report.dismissed.empty());
  EXPECT_FALSE(after(Seconds(5)).report.dismissed.empty());
  at_.cluster.peers["n1"].pulse = Pulse{.given_up = peer().life};
  EXPECT_EQ(holders(after().write), Nodes{"n2"});
}

TEST_F(Deciding, AReplicaWhoseWritesFailIsAskedToLeaveAtOnceButNotByASickPrimary) {
  become_primary();
  at_.cluster.peers["n1"].pulse = Pulse{.disk = Disk::kFails};
  EXPECT_FALSE(after().report.dismissed.empty());
  at_.disk.last = Disk::kFails;
  EXPECT_TRUE(after().report.dismissed.empty());
}

TEST_F(Deciding, APromotionDoesNotWaitForAHolderWhoseDiskHangs) {
  become_primary();
  at_.server.phase = Phase::kReplica;
  peer().record.reset();
  at_.cluster.peers["n1"].pulse = Pulse{.disk = Disk::kHangs};
  EXPECT_TRUE(after().report.dismissed.contains("n1"));
  at_.cluster.peers["n1"].pulse = Pulse{.disk = Disk::kHangs, .given_up = peer().life};
  EXPECT_EQ(after().step, Step::kPromote);
}

TEST_F(Deciding, AHolderWhoseDiskHangsIsDismissedInAnIdleDatabaseToo) {
  become_primary();
  at_.server.senders["n1"].flushed = at_.server.position.lsn;
  after();
  EXPECT_TRUE(after(Seconds(10)).report.dismissed.empty());
  at_.cluster.peers["n1"].pulse = Pulse{.disk = Disk::kHangs};
  EXPECT_TRUE(after().report.dismissed.contains("n1"));
}

TEST_F(Deciding, AReplicaStaysInSyncWithAPrimaryWhoseDiskHangs) {
  at_.cluster.peers["n1"].pulse = Pulse{.disk = Disk::kHangs};
  after();
  memory_.replication_error = "";
  EXPECT_EQ(after(Seconds(100)).score, Decision::kInSync);
}

// This node's disk hangs, and that of n1 works.
class Watching : public Deciding {
 protected:
  Watching() { peer().promotable = true; }
  // The decision after so many rounds of a second, or the first one with a failure.
  SentryDecision hang(int seconds, const std::function<void()>& meanwhile = [] {}) {
    SentryDecision decision;
    for (; seconds > 0 && !decision.failure; --seconds) {
      at_.now += Seconds(1);
      at_.disk.waiting += Seconds(1);
      pulse_.answer = sentry_.question;
      meanwhile();
      at_.cluster.peers["n1"].pulse = pulse_;
      decision = decide(at_, facts_, sentry_);
    }
    return decision;
  }

  Pulse pulse_{.disk = Disk::kWrites};
  SentryFacts facts_{{.reported = at_.now}, {"n1"}};
  SentryMemory sentry_{.now = at_.now};
};

TEST_F(Watching, AHangIsToldSoonAndThePrimaryIsReplacedAfterItsLimit) {
  become_primary();
  EXPECT_EQ(hang(10).pulse.disk, Disk::kHangs);
  EXPECT_TRUE(hang(3).pulse.outdated);
  EXPECT_FALSE(hang(47).withdraw);
  EXPECT_TRUE(hang(1).failure);
}

TEST_F(Watching, OnlyTimeInWhichTheReplicaCouldWriteCounts) {
  become_primary();
  hang(11);
  pulse_.disk = Disk::kHangs;
  EXPECT_FALSE(hang(120).failure);
  pulse_.disk = Disk::kWrites;
  at_.now += Seconds(100);  // Nor does a pause of the machine.
  EXPECT_FALSE(hang(61).failure);
  EXPECT_TRUE(hang(1).failure);
}

TEST_F(Watching, APrimaryWhoseWritesFailDoesNotWaitForThatLimit) {
  become_primary();
  EXPECT_TRUE(hang(3, [&] { at_.disk = {Disk::kFails}; }).failure);
}

TEST_F(Watching, APrimaryStaysUnlessItsReplacementWouldHelp) {
  become_primary();
  const std::map<std::string, std::function<void()>> reasons = {
      {"its disk is only full", [&] { at_.disk = {Disk::kUnproven}; }},
      {"its WAL advances", [&] { ++facts_.progress.flushed; }},
      {"the remedy is off", [&] { at_.cluster.remedies_sickness = false; }},
      {"there is no fencing", [&] { facts_.successor.fences = false; }},
      {"maintenance", [&] { at_.cluster.left_alone = true; }},
      {"the cluster would promote nobody", [&] { facts_.successor.node.clear(); }},
      {"the replica's disk is full", [&] { pulse_.disk = Disk::kUnproven; }},
      {"the replica's disk has just begun to hang", [&] { pulse_.answer = 7; }},
      {"an asynchronous replica lags",
       [&] {
         at_.policy.mode = Mode::kAsync;
         facts_.progress.reported = at_.now;
         facts_.report.replicas["n1"].lag = 1;
       }},
      {"the replica's report is outdated", [&] { pulse_.outdated = true; }},
      {"the replica has given up its place", [&] { pulse_.given_up = peer().life; }},
      {"the replica is not ready", [&] { peer().promotable = false; }}};
  const auto before = std::tuple(at_, pulse_, facts_, sentry_);
  for (const auto& [reason, make_true] : reasons) {
    std::tie(at_, pulse_, facts_, sentry_) = before;
    EXPECT_FALSE(hang(200, make_true).withdraw) << reason;
  }
}

TEST_F(Watching, AnAsynchronousReplicaWithAllWalReplacesThePrimary) {
  become_primary();
  at_.policy.mode = Mode::kAsync;
  facts_.report.replicas["n1"].lag = 0;
  EXPECT_TRUE(hang(61, [&] { facts_.progress.reported = at_.now; }).failure);
}

TEST_F(Watching, AReplicaAnswersOnlyAfterAWriteThatBeganAfterTheQuestion) {
  at_.disk.proven = at_.now;
  pulse_.question = 7;
  EXPECT_EQ(hang(3).pulse.answer, 0U);
  at_.disk.proven = at_.now;
  EXPECT_EQ(hang(1).pulse.answer, 7U);
}

TEST_F(Watching, ADemotionWaitsForEachPromotableReplicaUntilItAnswersOrIsSick) {
  become_primary();
  facts_.question = 7;
  EXPECT_EQ(hang(1).pulse.question, 7U);
  peer().promotable = false;
  EXPECT_FALSE(has_untested_successor(at_.cluster, 7));
  peer().promotable = true;
  std::optional<Pulse>& pulse = at_.cluster.peers["n1"].pulse;
  pulse = Pulse{.disk = Disk::kWrites, .answer = 6};
  EXPECT_TRUE(has_untested_successor(at_.cluster, 7));
  EXPECT_FALSE(has_untested_successor(at_.cluster, 6));
  pulse = Pulse{.disk = Disk::kHangs};
  EXPECT_FALSE(has_untested_successor(at_.cluster, 7));
}

TEST_F(Watching, AReplicaGivesUpItsPlaceOnlyWhenThePrimaryAsks) {
  const SentryDecision stays = hang(200);
  EXPECT_TRUE(stays.withdraw && !stays.end_life && !stays.failure);
  EXPECT_EQ(after().score, Decision::kNever);
  peer().dismissed["n2"] = at_.life;
  const SentryDecision leaves = hang(1);
  EXPECT_TRUE(leaves.end_life && leaves.pulse.given_up == at_.life);
  ++at_.life.number;
  EXPECT_FALSE(hang(1).end_life);
}

}  // namespace
}  // namespace systole::agents::postgresql
