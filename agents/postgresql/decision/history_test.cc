// Restored copies, and primaries that were shut down cleanly.
#include <functional>

#include "agents/postgresql/decision/deciding_test.h"

namespace systole::agents::postgresql {
namespace {

TEST_F(Deciding, ANewKeeperKnowsFromTheMarkThatItsReplicaWasRestored) {
  at_.server.streams_timeline = 3;
  after();
  at_.mark = Mark::from(at_.mark.text()).value_or(Mark{});
  memory_ = {};
  --at_.server.position.lsn;
  lose_peer(true);
  const Decision decision = after();
  EXPECT_TRUE(decision.report.gone_back && !decision.promotion);
  restart();
  at_.cluster.chosen = true;
  EXPECT_GT(after().promotion.value_or(Record{}).version.era, record_.version.era);
}

TEST_F(Deciding, ACopyThatHasLostARecordVouchesOnlyIfAnotherNodeHasIt) {
  at_.mark = {.system = "db", .version = {100, 2, 1}};
  EXPECT_EQ(decide_while_stopped(at_).report.record, std::nullopt);
  leave_record();
  EXPECT_EQ(decide_while_stopped(at_).report.record, record_);
}

TEST_F(Deciding, TheLastPrimaryWithLessWalThanItsReplicaWaitsEvenAfterThatHasLeft) {
  become_primary();
  at_.promoted = false;
  at_.server.phase = Phase::kReplica;
  restart();
  peer().state = State::kWaiting;
  peer().position = {3, 901};
  peer().port = 5432;
  after();
  const Decision waits = after(Seconds(60));
  EXPECT_TRUE(waits.report.gone_back && waits.score == Decision::kNever && !waits.follow);
  lose_peer(true);
  at_.cluster.by_majority = at_.cluster.has_majority = true;
  EXPECT_EQ(after().report.obstacle, Obstacle::kStale);
}

TEST_F(Deciding, ARestartedHolderWaitsForAStoppedNodeWithMoreWalAndTakesItFromARunningOne) {
  restart();
  peer().state = State::kStopped;
  peer().position = {3, 901};
  after();
  const Decision waits = after(Seconds(60));
  EXPECT_TRUE(waits.report.nodes == Nodes{"n1"} && !waits.promotion && !waits.follow);
  peer().state = State::kWaiting;
  peer().port = 5432;
  const Decision takes = after();
  EXPECT_TRUE(takes.follow && takes.identity == Decision::Identity::kNone && !takes.promotion);
  at_.server.position.lsn = 901;
  const Decision goes_on = after();
  EXPECT_TRUE(goes_on.promotion && goes_on.unfollow);
}

TEST_F(Deciding, NothingIsRewoundToAPrimaryThatHasLostWhatItHadSent) {
  at_.server.streams_timeline = 3;
  at_.server.forks = peer().forks;
  after();
  at_.server.streams_timeline = 0;
  restart();
  record({{100, 3, 1}, "db", "n1", 2, 4, 800, {{"n1", {1, 2}}}});
  peer().position.timeline = 4;
  peer().forks.push_back({3, 850});
  const Mark mark = at_.mark;
  const Decision decision = after();
  EXPECT_TRUE(decision.report.disputes && decision.step == Step::kNone);
  record({{100, 4, 1}, "db", "n1", 2, 4, 800, {{"n1", {1, 2}}}});
  EXPECT_TRUE(after().report.disputes);
  at_.mark = mark;  // If it had returned only now, another node might have led in between.
  EXPECT_EQ(after().step, Step::kCopy);
  at_.mark = decision.mark;
  record({{200, 1, 0}, "db", "n1", 4, 4, 800, {{"n1", {1, 2}}}});  // A person has confirmed it.
  EXPECT_EQ(after().step, Step::kCopy);
}

TEST_F(Deciding, AFormerPrimaryIsRewoundOnlyAsFarAsItsReplicaHadNotConfirmed) {
  become_primary();
  at_.server.senders["n1"] = {true, 850, 850};
  after();
  at_.promoted = false;
  at_.server = {.phase = Phase::kReplica, .position = {3, 900}, .forks = peer().forks, .replayed_all = true};
  restart();
  record({{100, 3, 1}, "db", "n1", 2, 4, 800, {{"n1", {1, 2}}}});
  peer().state = State::kPrimary;
  peer().position.timeline = 4;
  peer().forks.push_back({3, 849});
  const Mark mark = at_.mark;
  EXPECT_TRUE(after().report.disputes);
  at_.mark = mark;
  peer().forks.back().lsn = 850;
  EXPECT_EQ(after().step, Step::kRewind);
}

TEST_F(Deciding, APersonEndsADisputeByChoosingThePrimary) {
  become_primary();
  peer().disputes = at_.cluster.chosen = true;
  EXPECT_GT(after().write.value_or(Record{}).version.era, record_.version.era);
}

TEST_F(Deciding, APrimaryThatWasRestoredToTheEndOfItsArchiveWaitsForAChoice) {
  become_primary();
  after();
  memory_ = {};
  at_.server.phase = Phase::kReplica;  // It is still recovering.
  EXPECT_EQ(after().step, Step::kNone);
  at_.server.phase = Phase::kPrimary;
  at_.server.position = {4, 950};
  EXPECT_TRUE(after().disown);
}

TEST_F(Deciding, APromotionSkipsTheTimelineOfARestoreThatWasNotChosen) {
  peer() = {.state = State::kWaiting,
            .life = {1, 1},
            .system = "db",
            .position = {4, 700},
            .obstacle = Obstacle::kUnrecorded};
  after();
  memory_ = {};
  lose_peer(true);
  EXPECT_EQ(after().promotion.value_or(Record{}).timeline, 5U);
}

TEST_F(Deciding, AReplicaInSyncWaitsForTheCopyThatAPersonHasChosen) {
  peer().state = State::kStopped;
  at_.cluster.peers["n1"].chosen = true;
  const Decision decision = after();
  EXPECT_TRUE(decision.score == Decision::kNever && !decision.promotion);
}

TEST_F(Deciding, ARestoredBaseBackupLetsCommitsWaitBeforeItTakesConnections) {
  become_primary();
  at_.cluster.left_alone = at_.data.unfinished = true;
  at_.server = {.phase = Phase::kStarting};
  EXPECT_EQ(after().awaited, (Awaited{.blocked = true}));
}

TEST_F(Deciding, ACleanlyStoppedPrimaryStaysStoppedAndGoesOnWithItsTimeline) {
  shut_down_cleanly();
  restart();
  const Decision waits = after();
  EXPECT_TRUE(waits.report.dormant && waits.step == Step::kNone);
  ASSERT_EQ(waits.promotion.value_or(Record{}).timeline, 3U);
  at_.data.record = at_.cluster.record = waits.promotion;
  at_.promoted = at_.resumes = true;
  EXPECT_EQ(after().step, Step::kNone);  // The other holder has not heard of it yet.
  peer().record = waits.promotion;
  const Decision resumes = after();
  EXPECT_TRUE(resumes.step == Step::kResume && resumes.awaited == Awaited{{"n1"}});
  at_.resumes = false;
  EXPECT_EQ(after().step, Step::kFail);
}

TEST_F(Deciding, ADormantNodeThatIsNotPromotedStartsForAHolderThatNeedsItsWal) {
  shut_down_cleanly();
  peer().position.lsn = 850;
  peer().obstacle = Obstacle::kUnheard;
  peer().nodes = {"n2"};
  EXPECT_EQ(after().step, Step::kNone);
  EXPECT_EQ(after(Seconds(30)).step, Step::kStart);
}

TEST_F(Deciding, ADormantNodeStoresTheRecordOfAnotherPromotionBeforeItStarts) {
  shut_down_cleanly();
  record({{100, 3, 0}, "db", "n1", 2, 4, 800, record_.holders});
  const Decision decision = after();
  EXPECT_TRUE(decision.step == Step::kStart && decision.store == at_.cluster.record);
}

TEST_F(Deciding, ItNeedsANewTimelineIfAnybodyMayHaveMoreOfTheOldOne) {
  shut_down_cleanly();
  restart();
  const Situation before = at_;
  const std::map<std::string, std::function<void()>> reasons = {
      {"it has crashed", [&] { at_.data.clean = false; }},
      {"it is a backup", [&] { at_.data.unfinished = true; }},
      {"a person has chosen it", [&] { at_.cluster.chosen = true; }},
      {"its mark is further",
       [&] { at_.mark = {.system = "db", .version = record_.version, .position = {3, 901}}; }},
      {"it has gone on once since", [&] { record({{100, 3, 0}, "db", "n2", 2, 3, 800, record_.holders}); }},
      {"another node is promoted", [&] { record({{100, 3, 0}, "db", "n1", 2, 4, 800, record_.holders}); }}};
  for (const auto& [reason, make_true] : reasons) {
    at_ = before;
    make_true();
    EXPECT_EQ(after().step, Step::kStart) << reason;
  }
}

TEST_F(Deciding, TheFirstStartKeepsTheTimelineAndAReplicaOnItCanFollow) {
  shut_down_cleanly();
  at_.cluster.record = at_.data.record = peer().record = std::nullopt;
  const Record first = after().promotion.value_or(Record{});
  EXPECT_EQ(std::pair(first.timeline, first.first_timeline), std::pair(3U, 4U));
}

TEST_F(Deciding, ARewoundCopyThatNeverGetsTheWalToBecomeConsistentIsReplaced) {
  leave_record();
  at_.data.unfinished = true;
  const ServerFacts waits{.phase = Phase::kStarting, .position = {3, 512}}, tries{.phase = Phase::kStarting};
  at_.server = waits;
  after();
  memory_.replication_error = "";
  at_.server = tries;
  EXPECT_EQ(after(Seconds(60)).step, Step::kNone);
  at_.server = waits;
  EXPECT_EQ(after().step, Step::kCopy);
}

TEST_F(Deciding, AServerThatKeepsDyingIsGivenUpAndALongRecoveryIsNot) {
  at_.deaths = kMostDeaths - 1;
  at_.server = {};
  EXPECT_EQ(after().step, Step::kStart);
  at_.server.phase = Phase::kStarting;
  const Decision recovers = after(std::chrono::hours(5));
  EXPECT_TRUE(recovers.step == Step::kNone && !recovers.recovered);
  ++at_.deaths;
  at_.server = {};
  memory_ = {};
  EXPECT_EQ(after().step, Step::kGiveUp);
}

TEST_F(Deciding, AReplicaThatTakesNoConnectionsIsPromotedOnceItSleepsAtTheEndOfItsWal) {
  lose_peer(true);
  at_.data.segment_size = 100;
  at_.data.wal = {{3, 950}, {}, 3};
  at_.server = {.phase = Phase::kStarting, .position = {3, 800}, .starts_alone = true, .sleeps = true};
  EXPECT_FALSE(after().promotion);
  at_.server.position.lsn = 900;
  EXPECT_TRUE(after().promotion);
}

}  // namespace
}  // namespace systole::agents::postgresql
