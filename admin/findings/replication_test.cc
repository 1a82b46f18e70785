// What status, health and what-if say of a replicated database, from reports that are made up.
#include <gmock/gmock.h>

#include "admin/changes/forecast.h"
#include "admin/edit/put_objects.h"
#include "admin/edit/read_objects.h"
#include "admin/findings/finding_text.h"
#include "admin/findings/services.h"
#include "admin/session/session.h"
#include "admin/testing/made_up_database.h"
#include "cib/reading/roll.h"
#include "pengine/analysis/replication_status.h"
#include "report/status/status.h"

namespace systole::cli {
namespace {

using testing::AllOf, testing::Contains, testing::ElementsAre, testing::HasSubstr, testing::IsEmpty,
    testing::Not;

// n1 is the primary, and n2 is in sync.
class Replicated : public testing::Test {
 protected:
  using State = cib::replication::State;
  using Obstacle = cib::replication::Obstacle;

  Replicated() {
    for (const char* node : {"n1", "n2"}) pengine::inject_node(document_, node, true, true);
    pengine::inject_quorum(document_, true);
    configure(std::string("primitive pdu stonith:x params pcmk_host_list=n1,n2,n3\n") +
              MadeUpDatabase::kConfiguration);
    agent_.replicate("n1", "n2");
    settle();
    agent_.replicate("n1", "n2");
  }

  void configure(const std::string& text) {
    crm::Configuration configuration(document_.root());
    const auto read = crm::read_objects(text, false);
    ASSERT_THAT(read.errors, IsEmpty());
    ASSERT_TRUE(crm::put_objects(configuration, read.objects, crm::Configuration::Put::kUpdate, nullptr));
  }
  void settle() {
    pengine::Situation situation{document_.clone()};
    pengine::settle(situation, now_);
    document_ = std::move(situation.document);
  }
  void add_third_node() {
    pengine::inject_node(document_, "n3", true, true);
    settle();
    agent_.replicate("n1", "n2");
  }
  void fence(const std::string& node) { pengine::inject_node(document_, node, false, true); }
  // Both run as replicas, as after a full stop.
  void demote() {
    configure("clone db-clone db meta promotable=true target-role=Unpromoted");
    settle();
    configure("clone db-clone db meta promotable=true target-role=Started");
    agent_.record({"n1", "n2"});
    for (const char* node : {"n1", "n2"}) agent_.report(node, {.state = State::kWaiting, .position = {1, 9}});
  }
  void leave_primary_alone(const MadeUpDatabase::Report& replica) {
    agent_.record({"n1"});
    agent_.report("n1", {.state = State::kPrimary}, "1010");
    agent_.report("n2", replica);
  }

  std::string status(const StatusOptions& options = {}) const {
    return render_status({.document = &document_, .now = now_}, options);
  }
  Findings findings() const {
    Findings all = service_findings(document_, pengine::cluster_status(document_, now_), now_);
    std::erase_if(all, [](const Finding& each) { return each.object != "db"; });
    return all;
  }
  // "GRADE KIND: TEXT. Remedy: REMEDY" of the only finding.
  std::string finding() const {
    const Findings all = findings();
    if (all.size() != 1) return fmt::format("{} findings", all.size());
    return fmt::format("{} {}: {}", all[0].grade_name(), all[0].kind_name(), all[0].sentence());
  }
  std::vector<std::string> primary_if(const std::vector<std::string>& events,
                                      const pengine::Present& present = {}) const {
    const auto result = pengine::what_if(document_, now_, events, present);
    if (!result) return {result.error().message};
    EXPECT_TRUE(result->settled);
    return std::ranges::find(result->services, "db", &pengine::ServiceOutcome::id)->promoted_after;
  }
  std::vector<std::string> dead_ends_if(const std::string& event) const {
    const auto result = pengine::what_if(document_, now_, {event});
    return result ? result->dead_ends : std::vector{result.error().message};
  }
  // What health says of the loss of each node.
  std::vector<std::string> unsurvived() const {
    std::vector<std::string> texts;
    for (const Finding& each : survival_findings(document_, now_, {}))
      if (each.object.starts_with('n')) texts.push_back(each.text);
    return texts;
  }

  cib::Document document_ = cib::Document::empty();
  MadeUpDatabase agent_{document_};
  WallTime now_{Seconds(1'800'000'000)};
};

TEST_F(Replicated, ASickDiskOverridesWhatItsNodeHasReported) {
  using cib::replication::Disk;
  agent_.pulse("n1", {.disk = Disk::kHangs, .detail = "/srv/pg"});
  EXPECT_THAT(finding(), HasSubstr("does not take writes: n1 has a disk that hangs (/srv/pg)"));
  EXPECT_THAT(status(), HasSubstr("a failover to n2 is possible"));
  agent_.pulse("n1", {.disk = Disk::kHangs, .flushes = true});
  EXPECT_THAT(finding(), HasSubstr("db on n1 has a disk that hangs"));
  agent_.pulse("n1", {.disk = Disk::kUnproven});
  EXPECT_THAT(findings(), IsEmpty());
  agent_.pulse("n2", {.disk = Disk::kFails});
  EXPECT_THAT(finding(), HasSubstr("n2 cannot write to its disk"));
  EXPECT_THAT(status(), HasSubstr("no replica is ready"));
}

TEST_F(Replicated, AnOldReportIsNotShownAsTrue) {
  agent_.pulse("n1", {.outdated = true});
  EXPECT_THAT(status(), AllOf(HasSubstr("n1: unknown; it has stopped reporting"), Not(HasSubstr("lag"))));
  EXPECT_THAT(status({.format = StatusFormat::kJson}), HasSubstr(R"("writable": false)"));
  EXPECT_THAT(finding(), HasSubstr("may not take writes"));
}

TEST_F(Replicated, StatusShowsEachCopyAndXmlStaysPacemakers) {
  EXPECT_THAT(status(), HasSubstr("\nReplication:\n  * db (sync): a failover to n2 is possible\n"
                                  "    * n1: primary\n    * n2: streaming, in sync, lag 2.0 KiB\n"));
  EXPECT_THAT(status({.format = StatusFormat::kJson}),
              AllOf(HasSubstr(R"("failover": "possible")"), HasSubstr(R"("lag_bytes": 2048)")));
  for (const StatusFormat format : {StatusFormat::kXml, StatusFormat::kLegacyXml})
    EXPECT_THAT(status({.format = format}), Not(HasSubstr("replication")));
  EXPECT_THAT(status({.only_resource = "ip"}), Not(HasSubstr("Replication")));
  EXPECT_THAT(status({.only_node = "n2"}),
              AllOf(HasSubstr("to n2 is possible"), Not(HasSubstr("n1: primary"))));
  EXPECT_THAT(findings(), IsEmpty());
  configure("primitive db ocf:pacemaker:Stateful");
  EXPECT_THAT(status(), Not(HasSubstr("Replication")));
}

TEST_F(Replicated, AReadyReplicaIsNoFailoverIfTheClusterWouldNotPromoteIt) {
  const cib::Document healthy = document_.clone();
  for (const char* obstacle :
       {"location never db-clone role=Promoted -inf: n2", "property maintenance-mode=true",
        "property stonith-enabled=false", "node n2 attributes standby=on",
        "primitive pdu stonith:x params pcmk_host_list=n2"}) {
    document_ = healthy.clone();
    configure(obstacle);
    EXPECT_THAT(status(), HasSubstr("no failover is possible, although a replica is ready")) << obstacle;
  }
  const pengine::Present majority{{.expected = 2, .two_node = false}};
  EXPECT_EQ(pengine::replicated_databases(healthy, now_, majority).at(0).failover,
            pengine::Failover::kPrevented);
}

TEST_F(Replicated, ATakeoverIsExaminedForWhatItWouldLeaveBehind) {
  const auto after = [&](const char* change) {
    configure(change);
    settle();
    return pengine::replicated_databases(document_, now_, {{.expected = 2, .two_node = true}}).at(0);
  };
  const auto usual = after("primitive other Dummy\nlocation pinned other -inf: n2");
  EXPECT_TRUE(usual.fences_failed_stop);
  EXPECT_FALSE(usual.strands_dependent);
  EXPECT_TRUE(after("colocation chain inf: other ip").strands_dependent);
  EXPECT_FALSE(after("primitive other Dummy meta target-role=Stopped").strands_dependent);
  EXPECT_TRUE(after("location banned ip -inf: n2").strands_dependent);
  const auto blocking = after("primitive db ocf:systole:PostgreSQL op stop on-fail=block");
  EXPECT_EQ(blocking.successor, "n2");
  EXPECT_FALSE(blocking.fences_failed_stop);
}

TEST_F(Replicated, TheReportOfALostNodeIsNotBelieved) {
  pengine::inject_node(document_, "n2", false, false);
  EXPECT_THAT(status(), AllOf(HasSubstr("because no replica is ready"), HasSubstr("n2: offline")));
}

TEST_F(Replicated, AReportsRecordCountsIfItIsNewer) {
  const cib::replication::Record newer{
      .version = {1, 2, 0}, .system = "7", .primary = "n1", .holders = {{"n1", {}}}};
  agent_.report("n1", {.state = State::kPrimary, .record = newer}, "1010");
  EXPECT_THAT(status(), HasSubstr("n2: streaming, not in sync"));
  const cib::replication::Record foreign{
      .version = {9, 1, 0}, .system = "8", .primary = "n2", .holders = {{"n2", {}}}};
  agent_.report("n2", {.state = State::kWaiting, .system = "8", .record = foreign});
  EXPECT_THAT(status(), HasSubstr("n2: waiting, not in sync"));
}

TEST_F(Replicated, AfterAColdStartTheRecordAloneDoesNotMakeACopyInSync) {
  demote();
  EXPECT_THAT(status(), HasSubstr("n2: waiting, in sync"));
  agent_.report("n2", {.state = State::kWaiting, .obstacle = Obstacle::kStale, .gone_back = true});
  EXPECT_THAT(status(), HasSubstr("n2: waiting, not in sync"));
  fence("n1");  // It has the last record, which no longer names n2.
  agent_.report("n2", {.state = State::kWaiting, .obstacle = Obstacle::kUnheard, .nodes = {"n1"}});
  EXPECT_THAT(status(), HasSubstr("n2: waiting, not known to be in sync"));
  agent_.report("n2", {.state = State::kRecovering});
  EXPECT_THAT(status(), HasSubstr("n2: recovering, not known to be in sync"));
  agent_.report("n2", {.state = State::kWaiting, .promotable = true}, "1000");
  EXPECT_THAT(status(), HasSubstr("n2: waiting, in sync"));
}

TEST_F(Replicated, ACopyUnderWayIsWrongAtOnceAndShowsItsProgress) {
  leave_primary_alone({.state = State::kCopying, .done = 1U << 30U, .total = 1ULL << 32U});
  EXPECT_THAT(status(), HasSubstr("n2: copying (25% of 4.0 GiB), not in sync"));
  EXPECT_THAT(finding(),
              HasSubstr("wrong no-takeover: no replica of db could take over from the primary on n1: n2 "
                        "is taking a copy (25% of 4.0 GiB). Remedy: wait"));
  leave_primary_alone({.state = State::kRewinding, .done = 2048, .total = 1024});
  EXPECT_THAT(finding(), HasSubstr("n2 is being rewound (2.0 KiB so far)"));
}

TEST_F(Replicated, AReplicasFaultIsOneFindingWithOrWithoutAnotherReplica) {
  const cib::Document two = document_.clone();
  for (const Obstacle obstacle : {Obstacle::kOtherDatabase, Obstacle::kNoAnswer, Obstacle::kUnrecorded,
                                  Obstacle::kNoConnection, Obstacle::kRepairFailed}) {
    const MadeUpDatabase::Report report{.state = State::kWaiting, .obstacle = obstacle, .detail = "why\x1b"};
    document_ = two.clone();
    leave_primary_alone(report);
    EXPECT_THAT(finding(), AllOf(HasSubstr("wrong no-takeover"), HasSubstr("(why\\x1b)"),
                                 Not(HasSubstr("wait:")), Not(HasSubstr("new copy"))));
    EXPECT_THAT(status(), HasSubstr("(why\\x1b)"));
    add_third_node();
    agent_.report("n3", report);
    EXPECT_THAT(finding(), HasSubstr("wrong replication: db on n3"));
  }
}

TEST_F(Replicated, ARollExcusesAReplicaThatCatchesUpButNoneThatHasAFault) {
  const cib::roll::Record record{.id = "r",
                                 .nodes = {"n2", "n1"},
                                 .phase = cib::roll::Phase::kSyncing,
                                 .since = static_cast<std::uint64_t>(epoch_seconds(now_)),
                                 .limit = 600};
  configure(fmt::format("property {}: {}=x", cib::roll::kSet, cib::roll::kProperty));
  cib::roll::property(document_).attribute("value") = record.text().c_str();
  leave_primary_alone({.state = State::kRewinding});
  EXPECT_THAT(finding(), AllOf(HasSubstr("note no-takeover"), HasSubstr("wait for the roll")));
  leave_primary_alone({.state = State::kWaiting, .obstacle = Obstacle::kNoConnection});
  EXPECT_THAT(finding(), HasSubstr("wrong no-takeover"));
  EXPECT_EQ(findings().at(0).follows, "");
}

TEST_F(Replicated, OnlyADatabaseCanBeChosen) {
  leave_primary_alone({.state = State::kWaiting, .system = "8", .obstacle = Obstacle::kOtherDatabase});
  EXPECT_THAT(finding(), AllOf(HasSubstr("n2 has another database in /srv/pg"),
                               HasSubstr("mv -T /srv/pg /srv/pg.other"), HasSubstr("n2 set db-chosen true")));
  leave_primary_alone({.state = State::kWaiting, .system = "none", .obstacle = Obstacle::kOtherDatabase});
  EXPECT_THAT(finding(), AllOf(HasSubstr("mv -T"), Not(HasSubstr("db-chosen"))));
}

TEST_F(Replicated, KeptDirectoriesAndAMissingRewindAreNotes) {
  agent_.report("n2", {.state = State::kStreaming, .promotable = true, .kept = 2}, "1000");
  EXPECT_THAT(finding(), HasSubstr("note replication: db on n2 has 2 directories"));
  agent_.report("n2", {.state = State::kStreaming, .promotable = true, .obstacle = Obstacle::kNoRewind},
                "1000");
  EXPECT_THAT(finding(), HasSubstr("note replication: db on n2 would need a whole copy"));
}

TEST_F(Replicated, WritesThatWaitAreWrong) {
  agent_.report("n1", {.state = State::kPrimary, .obstacle = Obstacle::kWritesWait, .nodes = {"n2"}}, "1010");
  EXPECT_THAT(finding(), HasSubstr("wrong writes-wait: writes to db wait: n2 does not confirm them"));
  EXPECT_THAT(status(), HasSubstr("no failover is possible"));
  pengine::inject_node(document_, "n2", false, false);
  EXPECT_THAT(finding(), HasSubstr("wrong writes-wait: writes to db wait: n2 is lost"));
  fence("n2");
  agent_.report("n1", {.state = State::kPrimary, .obstacle = Obstacle::kNoReplica}, "1010");
  EXPECT_THAT(finding(), HasSubstr("because of replication=strict: n2 is offline. Remedy: bring n2 back"));
}

TEST_F(Replicated, APrimaryThatStillReplaysIsWrong) {
  agent_.report("n1", {.state = State::kPromoting, .done = 512, .total = 1024}, "1010");
  EXPECT_THAT(finding(), HasSubstr("wrong no-primary: db is promoted, but does not take writes: n1 is still "
                                   "replaying WAL for its promotion (50% of 1.0 KiB)"));
}

TEST_F(Replicated, APrimaryThatIsBeingStoppedOnPurposeIsNoFinding) {
  agent_.report("n1", {.state = State::kStopped}, "1010");
  EXPECT_THAT(finding(),
              HasSubstr("wrong no-primary: db is promoted, but does not take writes: n1 is stopped"));
  for (const char* role : {"Stopped", "Unpromoted"}) {
    configure(fmt::format("clone db-clone db meta promotable=true target-role={}", role));
    EXPECT_THAT(findings(), IsEmpty()) << role;
  }
}

TEST_F(Replicated, APreviewSaysThatARestartMayMoveThePrimary) {
  const cib::Document before = document_.clone();
  configure("location there db-clone role=Promoted inf: n2");
  EXPECT_THAT(crm::preview_text(before, document_, now_, false),
              AllOf(HasSubstr("Promote"), Not(HasSubstr("anew"))));
  document_ = before.clone();
  configure("primitive db ocf:systole:PostgreSQL params replication=strict");
  EXPECT_THAT(crm::preview_text(before, document_, now_, false),
              HasSubstr("the agent of db chooses the primary anew"));
}

TEST_F(Replicated, TheAbsentNodeComesFirstAndAChoiceNamesItsCost) {
  demote();
  fence("n1");
  for (const Obstacle obstacle : {Obstacle::kStale, Obstacle::kUnheard}) {
    agent_.report("n2",
                  {.state = State::kWaiting, .position = {1, 9}, .obstacle = obstacle, .nodes = {"n1"}});
    EXPECT_EQ(
        finding(),
        "wrong no-primary: db has no primary: the newest data may be on n1, and n1 is offline. Remedy: bring "
        "n1 back; the database then continues by itself, and loses nothing. Only if the data of n1 is gone "
        "for good, choose the newest copy that is left: crm node status-attr n2 set db-chosen true. That "
        "loses every transaction that only n1 had, even if it was acknowledged");
  }
}

TEST_F(Replicated, AChosenCopyThatDoesNotRunIsNamedAsTheCause) {
  demote();
  ASSERT_TRUE(pengine::inject_op(document_, {"db", "stop", "n1"}, local_time(now_)));
  configure("location away db-clone -inf: n1");
  agent_.report("n1", {.state = State::kStopped, .position = {1, 5}});
  agent_.report(
      "n2", {.state = State::kWaiting, .position = {1, 9}, .obstacle = Obstacle::kUnheard, .nodes = {"n1"}});
  ASSERT_TRUE(memory_session(document_, {}, "")->set_attribute("n1", "db-chosen", "true"));
  EXPECT_THAT(finding(), AllOf(HasSubstr("n1 has been chosen"), HasSubstr("status-attr n1 delete db-chosen"),
                               Not(HasSubstr("set db-chosen"))));
}

TEST_F(Replicated, NoChoiceIsOfferedWhileTheAwaitedNodeRecovers) {
  demote();
  agent_.report("n1", {.state = State::kRecovering, .done = 1, .total = 4});
  agent_.report(
      "n2", {.state = State::kWaiting, .position = {1, 9}, .obstacle = Obstacle::kUnheard, .nodes = {"n1"}});
  EXPECT_THAT(finding(), AllOf(HasSubstr("note no-primary"), HasSubstr("n1 is replaying its WAL (25%"),
                               Not(HasSubstr("db-chosen"))));
  now_ += Seconds(600);
  EXPECT_THAT(finding(), AllOf(HasSubstr("wrong no-primary"), HasSubstr("Remedy: wait")));
  agent_.report("n1", {.state = State::kWaiting, .system = "none"});
  EXPECT_THAT(finding(), AllOf(HasSubstr("mount the data directory on n1"), HasSubstr("n2 set db-chosen")));
}

TEST_F(Replicated, TheChoiceIsAHolderOrElseTheLongestCopy) {
  add_third_node();
  demote();
  fence("n1");
  agent_.report(
      "n2", {.state = State::kWaiting, .position = {2, 5}, .obstacle = Obstacle::kUnheard, .nodes = {"n1"}});
  agent_.report(
      "n3",
      {.state = State::kWaiting, .position = {2, 9}, .obstacle = Obstacle::kStale, .nodes = {"n1", "n2"}});
  EXPECT_THAT(finding(), HasSubstr("n3 set db-chosen"));  // On one timeline, it has all that the holder has.
  agent_.report(
      "n3",
      {.state = State::kWaiting, .position = {3, 9}, .obstacle = Obstacle::kStale, .nodes = {"n1", "n2"}});
  EXPECT_THAT(finding(), AllOf(HasSubstr("may be on n1, and"), HasSubstr("n2 set db-chosen")));
  agent_.record({"n1"});
  EXPECT_THAT(finding(), HasSubstr("n3 set db-chosen"));
}

TEST_F(Replicated, AHolderThatHasLostWalIsNotPreferred) {
  demote();
  agent_.record({"n1"});
  agent_.report("n1", {.state = State::kWaiting, .position = {1, 5}, .obstacle = Obstacle::kStale});
  agent_.report(
      "n2", {.state = State::kWaiting, .position = {1, 9}, .obstacle = Obstacle::kStale, .nodes = {"n1"}});
  EXPECT_THAT(finding(),
              AllOf(HasSubstr("wrong no-primary: db has no primary: n1 has less WAL than it had before"),
                    HasSubstr("n2 set db-chosen")));
  EXPECT_THAT(primary_if({"n2 standby"}), IsEmpty());
}

TEST_F(Replicated, WhatOnlyAPersonCanDecideIsWrongAtOnce) {
  demote();
  for (const auto& [obstacle, words] : {std::pair(Obstacle::kNoDatabase, "no node has a database"),
                                        {Obstacle::kDiverged, "n1 lacks changes that are on n2"},
                                        {Obstacle::kDifferentDatabases, "n1 has another database than n2"}}) {
    agent_.report("n1", {.state = State::kWaiting, .obstacle = obstacle, .nodes = {"n2"}});
    agent_.report("n2", {.state = State::kWaiting, .obstacle = obstacle, .nodes = {"n1"}});
    EXPECT_THAT(finding(), HasSubstr(std::string("wrong no-primary: db has no primary: ") + words));
  }
}

TEST_F(Replicated, ASettingThatWouldBreakAPromotionOrAStartIsWrong) {
  const auto with = [&](MadeUpDatabase::Report report) {
    report.state = State::kPrimary;
    agent_.report("n1", report, "1010");
    return finding();
  };
  EXPECT_THAT(
      with({.checks = {.login_error = "no password"}}),
      HasSubstr("wrong upkeep: db on n1 refuses the agent's login, so a promotion could not succeed"));
  EXPECT_THAT(with({.checks = {.refused_reload = "typo\x1b"}}),
              AllOf(HasSubstr("wrong upkeep: db on n1 refuses every reload"), HasSubstr("(typo\\x1b)"),
                    HasSubstr("pg_reload_conf()")));
  EXPECT_THAT(with({.checks = {.refused_start = "why"}}),
              HasSubstr("wrong upkeep: db on n1 would fail at its next start (why)"));
  EXPECT_THAT(with({.bad_parameter = "why"}),
              AllOf(HasSubstr("wrong"), HasSubstr("crm resource param db set")));
  EXPECT_THAT(with({.disk_full = true}), HasSubstr("wrong upkeep: db on n1 has a full disk"));
  EXPECT_THAT(
      with({.impostors = {{"n2", "192.0.2.9"}}}),
      HasSubstr("wrong upkeep: db on n1 sends WAL to another server, at 192.0.2.9, under the name of n2"));
  with({.checks = {.refused_start = "why"}});
  agent_.pulse("n1", {.outdated = true});
  EXPECT_THAT(finding(), HasSubstr("may not take writes")) << "outdated checks do not count";
}

TEST_F(Replicated, AReplicaThatCannotBePromotedSaysWhyOnce) {
  agent_.report("n2", {.state = State::kStreaming, .checks = {.refused_reload = "typo"}});
  EXPECT_THAT(finding(), AllOf(HasSubstr("wrong no-takeover"), HasSubstr("n2 refuses every reload"),
                               Not(HasSubstr("wait:"))));
  EXPECT_THAT(primary_if({"db fails on n2", "n1 standby"}), IsEmpty());
}

TEST_F(Replicated, CommitsThatWaitForNoNodeNameTheirCause) {
  MadeUpDatabase::Report report{.state = State::kPrimary, .obstacle = Obstacle::kWritesWait, .detail = "why"};
  agent_.report("n1", report, "1010");
  EXPECT_THAT(finding(), HasSubstr("wrong writes-wait: writes to db wait: n1 cannot finish commits (why)"));
  EXPECT_THAT(status({.format = StatusFormat::kJson}), HasSubstr(R"("writable": false)"));
  report.checks.refused_reload = "typo";
  agent_.report("n1", report, "1010");
  EXPECT_THAT(finding(),
              AllOf(HasSubstr("(why); n1 refuses every reload"), HasSubstr("Remedy: correct that on n1")));
}

TEST_F(Replicated, WalThatTheArchiveLacksIsWrong) {
  agent_.report("n1", {.state = State::kPrimary, .checks = {.archive_error = "why"}}, "1010");
  EXPECT_THAT(finding(), HasSubstr("wrong archive: db on n1 does not archive its WAL (why)"));
  agent_.report("n1", {.state = State::kPrimary, .holes = {{"n2", "A to C"}}}, "1010");
  EXPECT_THAT(finding(), AllOf(HasSubstr("wrong upkeep: the WAL archive of db has a hole: A to C"),
                               HasSubstr("new base backup"), HasSubstr("n1 set db-dismiss-holes true")));
  agent_.report("n1", {.state = State::kPrimary, .position = {11, 0}, .gaps = {2, 10}}, "1010");
  EXPECT_THAT(
      finding(),
      AllOf(HasSubstr("wrong archive: the WAL archive of db may lack 00000002.history, 0000000A.history."),
            HasSubstr("new base backup"), HasSubstr("n1 set db-dismiss-holes true")));
  agent_.report("n1", {.state = State::kPrimary, .owed = {{"n3", "A to C"}}}, "1010");
  EXPECT_THAT(finding(),
              AllOf(HasSubstr("may lack A to C"), HasSubstr("bring n3 back"), HasSubstr("dismiss")));
  configure("node n3 attributes standby=on");
  pengine::inject_node(document_, "n3", true, true);
  settle();
  agent_.report("n3",
                {.backlog = {.files = 3, .first = "A", .directory = "/srv/pg.unarchived", .error = "why"}});
  EXPECT_THAT(finding(),
              AllOf(HasSubstr("wrong archive: db on n3 has yet to archive 3 WAL files"),
                    HasSubstr("with A (why). The archive may lack A to C"), HasSubstr("pg.unarchived")));
  EXPECT_THAT(status(), HasSubstr("n3: stopped, not in sync, 3 unarchived files"));
}

TEST_F(Replicated, ALeftSlotIsWrongIfItHoldsBackVacuum) {
  MadeUpDatabase::Report report{
      .state = State::kStreaming, .promotable = true, .checks = {.left_slots = {"cdc"}}};
  agent_.report("n2", report, "1000");
  EXPECT_THAT(finding(), HasSubstr("note upkeep: db on n2 has the unused replication slot cdc"));
  report.checks.feeds_back = true;
  agent_.report("n2", report, "1000");
  EXPECT_THAT(finding(), AllOf(HasSubstr("wrong upkeep"), HasSubstr("holds back vacuum"),
                               HasSubstr("on n2: SELECT pg_drop_replication_slot('cdc')")));
}

TEST_F(Replicated, WhatAnAdministratorHasLeftUnfinishedIsANote) {
  using Checks = cib::replication::Checks;
  const auto with = [&](const Checks& primary, const Checks& replica) {
    agent_.report("n1", {.state = State::kPrimary, .checks = primary}, "1010");
    agent_.report("n2", {.state = State::kStreaming, .promotable = true, .checks = replica}, "1000");
    return finding();
  };
  EXPECT_EQ(
      with({.pending_restart = {"port"}}, {.pending_restart = {"port"}}),
      "note upkeep: db on n1, n2 needs a restart for port. Remedy: crm resource restart db-clone --rolling");
  EXPECT_THAT(status(), HasSubstr("n1: primary, restart pending"));
  EXPECT_THAT(
      with({.unloaded_file = "/etc/a.conf"}, {}),
      AllOf(HasSubstr("note upkeep: db on n1 has not read /etc/a.conf"), HasSubstr("systemctl reload")));
  const Checks tuned{.done = true, .settings = {{"pg_hba.conf", "1"}, {"port", "2"}, {"work_mem", "3"}}};
  EXPECT_THAT(
      with(tuned, {.done = true, .settings = {{"pg_hba.conf", "4"}, {"port", "2"}}}),
      HasSubstr("note upkeep: the configuration of db differs between n1 and n2: pg_hba.conf, work_mem."));
  EXPECT_EQ(with(tuned, tuned), "0 findings");
  EXPECT_EQ(with(tuned, {}), "0 findings");
  EXPECT_THAT(with({.done = true, .failover_slots = {"a", "b"}}, {.done = true, .failover_slots = {"a"}}),
              HasSubstr("note upkeep: db on n2 has not synchronized the failover slot b,"));
  agent_.report("n1", {.state = State::kPrimary, .taken_back = {"primary_conninfo"}}, "1010");
  EXPECT_THAT(finding(), HasSubstr("note upkeep: db on n1 has undone ALTER SYSTEM for primary_conninfo"));
}

TEST_F(Replicated, StatusShowsTheReplayLagAndADormantCopy) {
  agent_.report("n1",
                {.state = State::kPrimary, .replicas = {{"n2", {0, 1, true}}}, .unreplayed = {{"n2", 2048}}},
                "1010");
  EXPECT_THAT(status(), HasSubstr("n2: streaming, in sync, lag 0 B, replay lag 2.0 KiB\n"));
  EXPECT_THAT(status({.format = StatusFormat::kJson}), HasSubstr(R"("replay_lag_bytes": 2048)"));
  demote();
  configure("clone db-clone db meta promotable=true target-role=Unpromoted");
  agent_.report("n1", {.state = State::kWaiting, .dormant = true});
  EXPECT_THAT(status(), HasSubstr("n1: waiting, in sync, dormant"));
  EXPECT_THAT(findings(), IsEmpty());
}

TEST_F(Replicated, HealthFailsWhileTheAgentOfRelease030Runs) {
  agent_.report("n2", {.state = State::kStreaming, .promotable = true}, "1000", 0);
  EXPECT_THAT(finding(), AllOf(HasSubstr("wrong postgresql-old-agent: db on n2 still has"),
                               HasSubstr("node standby NODE"), Not(HasSubstr("is down"))));
  agent_.report("n1", {.state = State::kPrimary}, "1010", 0);
  agent_.report("n2", {.state = State::kStreaming, .promotable = true, .old_name = true}, "1000");
  EXPECT_THAT(finding(),
              AllOf(HasSubstr("db on n1, n2 still has"), HasSubstr("down while n1 is in standby")));
  agent_.replicate("n1", "n2");
  EXPECT_THAT(findings(), IsEmpty());
}

TEST_F(Replicated, HealthFailsIfOnlySomeNodesArchive) {
  agent_.record({"n1", "n2"});
  agent_.report("n1", {.state = State::kPrimary, .checks = {.done = true, .settings = {{"port", "1"}}}},
                "1010");
  agent_.report("n2",
                {.state = State::kStreaming,
                 .promotable = true,
                 .checks = {.done = true, .settings = {{"archive_mode", "on"}, {"port", "1"}}}},
                "1000");
  const Findings all = findings();
  ASSERT_FALSE(all.empty());
  EXPECT_EQ(all.front().grade, Finding::Grade::kWrong);
  EXPECT_THAT(all.front().text, HasSubstr("archive_mode on for n2, but not for n1"));
}

TEST_F(Replicated, HealthFailsWhileTheArchiveMayHaveANewerTimelineThanThePrimary) {
  agent_.report("n1", {.state = State::kPrimary, .archived = {7, 0}}, "1010");
  agent_.report("n2", {.state = State::kStreaming, .position = {8, 0}, .promotable = true}, "1000");
  EXPECT_THAT(finding(), AllOf(HasSubstr("promoted by hand to timeline 8"), HasSubstr("--rolling")));
  agent_.report("n1", {.state = State::kPrimary}, "1010");
  EXPECT_THAT(findings(), IsEmpty());
}

TEST_F(Replicated, ADisputeNamesBothWaysOut) {
  leave_primary_alone({.state = State::kWaiting, .obstacle = Obstacle::kRepairFailed, .disputes = true});
  EXPECT_THAT(finding(), AllOf(HasSubstr("n2 has acknowledged transactions that the primary lacks"),
                               HasSubstr("n1 set db-chosen true"), HasSubstr("crm node standby n1"),
                               HasSubstr("n2 set db-chosen true"), Not(HasSubstr("tries again"))));
}

TEST_F(Replicated, ACopyThatHasGoneBackIsNotOfferedWhileAnotherHasMore) {
  demote();
  agent_.report(
      "n1", {.state = State::kWaiting, .position = {1, 5}, .obstacle = Obstacle::kStale, .gone_back = true});
  const auto says = [](const char* words) {
    return AllOf(
        HasSubstr("wrong no-primary: db has no primary: n1 has less WAL than it had before, as after a "
                  "restore; n2 has more WAL, but "),
        HasSubstr(words), Not(HasSubstr("n1 set db-chosen")));
  };
  agent_.report(
      "n2", {.state = State::kWaiting, .position = {1, 9}, .obstacle = Obstacle::kUnheard, .nodes = {"n1"}});
  EXPECT_THAT(finding(), says("n2 set db-chosen"));
  configure("location never db-clone role=Promoted -inf: n2");
  agent_.report("n2", {.state = State::kWaiting, .position = {1, 9}, .promotable = true}, "1000");
  EXPECT_THAT(finding(), says("constraint never"));
  configure("node n2 attributes standby=on");
  settle();
  agent_.report("n2", {.position = {1, 9}});
  EXPECT_THAT(finding(), says("db does not run on n2"));
  agent_.report("n2", {.position = {1, 3}});
  EXPECT_THAT(finding(), HasSubstr("n1 set db-chosen"));
}

TEST_F(Replicated, APreviewOfASwitchoverWarnsOfUnloggedTables) {
  const cib::Document before = document_.clone();
  for (const auto& [change, moves] :
       {std::pair("location there db-clone role=Promoted inf: n2", true),
        {"node n1 attributes standby=on", true},
        {"node n2 attributes standby=on", false},
        {"clone db-clone db meta promotable=true target-role=Stopped", false}}) {
    document_ = before.clone();
    configure(change);
    const std::string preview = crm::preview_text(before, document_, now_, false);
    EXPECT_EQ(preview.find("moves to n2. Unlogged tables are emptied") != std::string::npos, moves)
        << preview;
  }
}

TEST_F(Replicated, WhatIfPromotesNoCopyThatIsBehindAStoppedOne) {
  configure("clone db-clone db meta promotable=true target-role=Stopped");
  settle();
  agent_.report("n1", {.position = {1, 9}});
  agent_.report("n2", {.position = {1, 5}});
  EXPECT_THAT(primary_if({"db-clone starts"}), ElementsAre("n1"));
  EXPECT_THAT(primary_if({"n1 standby", "db-clone starts"}), IsEmpty());
}

TEST_F(Replicated, WhatIfFollowsTheAgentsScores) {
  EXPECT_THAT(primary_if({"n1 dies"}), ElementsAre("n2"));
  EXPECT_THAT(primary_if({"db fails"}), ElementsAre("n2")) << "a primary that has died loses its score";
  EXPECT_THAT(primary_if({"db fails on n2", "n1 dies"}), IsEmpty()) << "so does a replica that restarts";
  EXPECT_THAT(primary_if({"n2 leaves", "db fails"}), ElementsAre("n1")) << "it is the only holder";
  EXPECT_THAT(primary_if({"n2 leaves", "n1 dies", "n2 returns"}), IsEmpty());
  configure("location home db-clone role=Promoted 100: n1");
  EXPECT_THAT(primary_if({"db fails"}), ElementsAre("n1")) << "it returns once it has caught up";
}

TEST_F(Replicated, WithoutFencingTheLastOfTwoNodesWaits) {
  EXPECT_THAT(dead_ends_if("n2 dies"), IsEmpty());
  EXPECT_THAT(unsurvived(), IsEmpty());
  configure("property stonith-enabled=false");
  EXPECT_THAT(primary_if({"n1 dies"}), IsEmpty());
  EXPECT_THAT(dead_ends_if("n1 dies"),
              Contains(HasSubstr("db has no primary until n1 is fenced or is back")));
  EXPECT_THAT(dead_ends_if("n2 dies"), ElementsAre(HasSubstr("db lets writes wait until n2 is fenced")));
  EXPECT_THAT(unsurvived(), ElementsAre("if n1 dies, these are not recovered: db (promoted), ip",
                                        "if n2 dies, these are not recovered: db (writes)"));
  EXPECT_THAT(primary_if({"n1 leaves"}), ElementsAre("n2"));
  EXPECT_THAT(dead_ends_if("n2 leaves"), IsEmpty());
}

TEST_F(Replicated, WithoutFencingOnlyAPlainMajorityGoesOn) {
  add_third_node();
  configure("property stonith-enabled=false");
  EXPECT_THAT(primary_if({"n1 dies"}), ElementsAre("n2"));
  EXPECT_THAT(dead_ends_if("n2 dies"), IsEmpty());
  EXPECT_THAT(primary_if({"n1 dies"}, {{.device = 2}}), IsEmpty());
  EXPECT_THAT(primary_if({"n1 dies"}, {{.tie_breaker = true}}), IsEmpty());
  configure("property no-quorum-policy=ignore");
  EXPECT_THAT(primary_if({"n1 dies"}), IsEmpty());
}

TEST_F(Replicated, WhatIfPromisesNoPromotionThatTooFewDisksCouldRecord) {
  add_third_node();
  EXPECT_THAT(primary_if({"n1 dies"}, {{.expected = 3}}), ElementsAre("n2"));
  pugi::xml_node state = document_.section("status").find_child_by_attribute("uname", "n3");
  state.remove_child("transient_attributes");
  const std::string sick = R"(<transient_attributes id="t"><instance_attributes id="i">)"
                           R"(<nvpair id="s" name="#sick" value="format=1 disk=hangs"/>)"
                           R"(</instance_attributes></transient_attributes>)";
  state.append_buffer(sick.data(), sick.size());
  EXPECT_THAT(primary_if({"n1 dies"}, {{.expected = 3}}), IsEmpty());
  EXPECT_THAT(primary_if({"n1 dies"}, {{.expected = 3, .without_majority = true}}), ElementsAre("n2"));
}

TEST_F(Replicated, WhatIfSaysThatAStrictPrimaryWaitsWithoutAReplica) {
  constexpr auto kStrict = cib::replication::Mode::kStrict;
  agent_.report("n1", {.state = State::kPrimary, .mode = kStrict}, "1010");
  agent_.report("n2", {.state = State::kStreaming, .mode = kStrict, .promotable = true}, "1000");
  for (const char* event : {"n1 dies", "n2 standby"})
    EXPECT_THAT(dead_ends_if(event), ElementsAre(HasSubstr("because of replication=strict"))) << event;
  EXPECT_THAT(dead_ends_if("db fails on n2"), IsEmpty());
  EXPECT_THAT(unsurvived(), Contains("if n1 dies, these are not recovered: db (writes)"));
}

TEST_F(Replicated, WhatIfGivesNoScoreToACopyUnderWay) {
  leave_primary_alone({.state = State::kCopying});
  EXPECT_THAT(primary_if({"n1 dies"}), IsEmpty());
  EXPECT_THAT(primary_if({"n1 standby"}), IsEmpty());
}

TEST_F(Replicated, AStoppedDatabaseStartsOnlyWithAllItsHolders) {
  configure("clone db-clone db meta promotable=true target-role=Stopped");
  settle();
  for (const char* node : {"n1", "n2"}) agent_.report(node, {.state = State::kStopped});
  EXPECT_THAT(findings(), IsEmpty());
  EXPECT_THAT(primary_if({"db-clone starts"}), ElementsAre("n1"));
  EXPECT_THAT(primary_if({"n1 standby", "db-clone starts"}), ElementsAre("n2"));
  EXPECT_THAT(primary_if({"n2 leaves", "db-clone starts"}), IsEmpty());
}

}  // namespace
}  // namespace systole::cli
