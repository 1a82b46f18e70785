// What releases 0.4.0 and 0.5.0 have stored (tests/fixtures/README.md) opens whole.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>

#include "admin/findings/checks/check_results.h"
#include "admin/findings/routing/routed_addresses.h"
#include "admin/findings/weak_spots.h"
#include "admin/operations/roll/roll_proof.h"
#include "admin/operations/roll/roll_retreat.h"
#include "agents/postgresql/archive/backlog.h"
#include "agents/postgresql/archive/orphan.h"
#include "agents/postgresql/instance.h"
#include "agents/postgresql/repair.h"
#include "agents/process/record.h"
#include "balancer/ipvs/fake_table.h"
#include "balancer/ipvs/host.h"
#include "balancer/ipvs/ledger.h"
#include "balancer/ipvs/machine.h"
#include "base/os/asio_runtime.h"
#include "base/text.h"
#include "cib/agents/basis.h"
#include "cib/document/bzip2.h"
#include "cib/fencing/sbd_report.h"
#include "cib/identity/export_state.h"
#include "cib/identity/identity.h"
#include "cib/journal/sqlite_journal.h"
#include "cib/merge/ancestry.h"
#include "cib/reading/sickness.h"
#include "cib/replica/dropped_list.h"
#include "cib/tree/marks.h"
#include "cli/crm/planned/roll_absence.h"
#include "cli/crm/planned/roll_outcome.h"
#include "cli/fencing/secret_store.h"
#include "controller/availability/cluster_events.h"
#include "controller/availability/encoding.h"
#include "controller/fencing/fence_history.h"
#include "controller/health/ledger.h"
#include "controller/left_attributes.h"
#include "controller/local/crash_record.h"
#include "controller/local/resource_records.h"
#include "controller/local/started_format.h"
#include "controller/records/known_nodes.h"
#include "lrmd/watch/passing_failures.h"
#include "membership/config/roster.h"
#include "membership/node/device_record.h"
#include "membership/quorum/quorum_owner.h"
#include "membership/testing/memory_files.h"
#include "membership/totem/life.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/service_review.h"
#include "pengine/observed/stop_records.h"
#include "qdevice/qnetd/last_votes.h"
#include "stonith/sbd/boot_record.h"
#include "stonith/sbd/layout.h"
#include "tests/fixtures/fixtures.h"

namespace systole {
namespace {

namespace availability = controller::availability;
namespace postgresql = agents::postgresql;
namespace replication = cib::replication;
namespace sbd = stonith::sbd;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::IsSupersetOf;
using testing::UnorderedElementsAre;

class Release040 : public testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directories(directory); }
  void TearDown() override {
    journal.reset();
    std::filesystem::remove_all(directory);
  }

  static std::string path_of(const std::string& name) {
    const std::string path = fixtures::path("../aa109139/" + name);
    EXPECT_TRUE(std::filesystem::exists(path)) << path;
    return path;
  }
  static std::string stored(const std::string& name) { return fixtures::read_file(path_of(name)); }
  static cib::Document document(const std::string& name) {
    return cib::Document::parse(stored(name)).value();
  }
  static cib::Document with_nodes(const std::string& name) {
    return cib::Document::parse("<cib><configuration>" + stored(name) + "</configuration><status/></cib>")
        .value();
  }
  static cib::Document with_attribute(const std::string& name) {
    cib::Document made = cib::Document::empty();
    pugi::xml_node state = made.section("status").append_child("node_state");
    state.append_attribute("uname") = "n1";
    pugi::xml_node pair =
        state.append_child("transient_attributes").append_child("instance_attributes").append_child("nvpair");
    pair.append_attribute("name") = name.c_str();
    pair.append_attribute("value") = stored("attributes/" + name).c_str();
    return made;
  }
  static availability::Record availability_record(const std::string& name) {
    auto read = availability::read_file(name, to_bytes(stored(name))).value();
    EXPECT_EQ(read.damaged_bytes, 0U);
    return std::move(read.record);
  }
  static membership::ClusterConfig cluster(const std::string& name, unsigned nodes) {
    membership::ClusterConfig config;
    config.totem.cluster_name = name;
    for (unsigned id = 1; id <= nodes; ++id) config.nodes.push_back({NodeId{id}, fmt::format("n{}", id), {}});
    return config;
  }

  void put(const std::string& place, std::initializer_list<const char*> names) {
    for (const char* name : names) files.files[place + "/" + name] = {to_bytes(stored(name))};
  }
  void copy(const std::string& name) const {
    std::filesystem::copy(path_of(name), directory, std::filesystem::copy_options::recursive);
  }
  cib::Journal::Loaded load_journal() {
    journal = std::make_unique<cib::SqliteJournal>(directory / "journal.sqlite", runtime.timers(), Logger());
    cib::Journal::Loaded loaded = journal->load().value();
    EXPECT_THAT(loaded.damage, IsEmpty());
    return loaded;
  }
  postgresql::Layout database() const {
    postgresql::Layout layout;
    layout.data = directory / "main";
    return layout;
  }

  const std::filesystem::path directory =
      std::filesystem::temp_directory_path() / fmt::format("systole-release-040-{}", getpid());
  const Paths paths;
  AsioRuntime runtime;
  membership::MemoryFiles files;
  std::unique_ptr<cib::SqliteJournal> journal;
};

// --- The journal and the configuration --------------------------------------------------------------------

TEST_F(Release040, TheJournalOfAStoppedDaemonWithItsAncestryItsDroppedChangeAndTheMajority) {
  copy("stopped");
  copy("majority");
  const auto loaded = load_journal();
  EXPECT_EQ(cib::to_xml(loaded.document.value().section("configuration"), true), stored("stopped.xml"));
  EXPECT_EQ(journal->history(100).value().size(), 6U);
  EXPECT_EQ(loaded.unsaved_majority, (RingId{65, NodeId{1}}));

  pugi::xml_document xml;
  ASSERT_TRUE(xml.load_string(loaded.records.at("ancestry").c_str()));
  const cib::Ancestry ancestry = cib::Ancestry::from_xml(xml.document_element()).value();
  EXPECT_EQ(ancestry.to_xml(), loaded.records.at("ancestry"));
  EXPECT_TRUE(ancestry.passes_through(loaded.document.value()));

  cib::DroppedList dropped(runtime.timers(), Logger(), *journal, [](const std::string&) {});
  dropped.start(loaded.records, journal->history(100).value());
  ASSERT_EQ(dropped.changes().size(), 1U);
  EXPECT_EQ(dropped.changes()[0].summary, "added nvpair cib-bootstrap-options-minor");
}

TEST_F(Release040, TheJournalOfAKilledDaemon) {
  copy("killed");
  fixtures::write_file(directory / "journal.sqlite-wal",
                       stored("killed/journal.sqlite-wal") + std::string(8192, '\0'));
  const auto loaded = load_journal();
  EXPECT_EQ(cib::to_xml(loaded.document.value().section("configuration"), true), stored("killed.xml"));
  EXPECT_EQ(journal->history(100).value().size(), 7U);
}

TEST_F(Release040, TheIdentityAndTheRecordOfTheExport) {
  copy("disk/state");
  auto loaded = load_journal();
  const cib::ClusterIdentity identity{"b3de4c5f6108b0bdebafee541e3c9926", true, {"second", ""}};
  EXPECT_EQ(cib::ClusterIdentity::take_from(loaded.document.value()), identity);
  EXPECT_EQ(loaded.records.at("cluster-id"), identity.id);
  EXPECT_TRUE(
      cib::ExportRecord::parse(loaded.records.at(cib::ExportRecord::kKey)).knows(stored("disk/cib/cib.xml")));
  for (const char* name : {"disk/cib/cib.xml", "disk/cib/cib-4.raw"})
    EXPECT_TRUE(cib::have_same_configuration(document(name), loaded.document.value())) << name;
}

TEST_F(Release040, ANoticeAndTheConfigurationThatWasSetAside) {
  copy("disk/state");
  const auto loaded = load_journal();
  cib::DroppedList dropped(runtime.timers(), Logger(), *journal, [](const std::string&) {});
  dropped.start(loaded.records, journal->history(100).value());
  ASSERT_EQ(dropped.notices().size(), 1U);
  const cib::Notice notice = dropped.notices()[0];
  EXPECT_EQ(notice.kind, cib::Notice::Kind::kNewCluster);
  EXPECT_EQ(notice.cluster, "first");
  EXPECT_EQ(notice.to_xml(), loaded.records.at(notice.id));
  const cib::Document aside =
      document("disk/state/" + std::filesystem::path(notice.path).filename().string());
  EXPECT_EQ(aside.version(), notice.version);
  EXPECT_TRUE(aside.section("resources").find_child_by_attribute("id", "shop"));
}

TEST_F(Release040, TheMarksOfAStopAndOfTheMoveOfAPrimary) {
  const cib::Document marked = document("marked.xml");
  const pugi::xml_node stop = marked.root().select_node("//nvpair[@name='target-role']").node();
  const pugi::xml_node move = marked.section("constraints").child("rsc_location");
  EXPECT_TRUE(cib::tree::has_mark(stop));
  EXPECT_FALSE(cib::tree::has_mark(stop, cib::tree::Mark::kPromoted));
  EXPECT_TRUE(cib::tree::has_mark(move));
  EXPECT_TRUE(cib::tree::has_mark(move, cib::tree::Mark::kPromoted));
  EXPECT_FALSE(cib::tree::has_stale_marks(marked.root()));
}

TEST_F(Release040, TheBaseOfAnEditedCopy) {
  const cib::Document edited = document("edited.xml");
  cib::Document present = document("marked.xml");
  EXPECT_EQ(cib::basis_of(edited.root(), present), cib::Basis::kPresent);
  present.root().select_node("//nvpair[@name='db-data-status']").node().attribute("value") = "STREAMING";
  EXPECT_EQ(cib::basis_of(edited.root(), present), cib::Basis::kOlder);
}

TEST_F(Release040, EachStageOfAStopFailure) {
  using enum pengine::StopFailureRecord::Stage;
  for (const auto& [name, stage] :
       {std::pair{"fenced", kFenced}, {"recovered", kRecovered}, {"excluded", kExcluded}, {"off", kOff}}) {
    const std::string file = fmt::format("stop-failures/{}.xml", name);
    const auto records = pengine::stop_failure_records(with_nodes(file));
    ASSERT_EQ(records.size(), 1U) << name;
    EXPECT_EQ(records[0].stage, stage);
    EXPECT_EQ(records[0].failure.node, stage == kOff ? "guest" : "n2");
    EXPECT_EQ(records[0].failure.resource, "db");
    EXPECT_THAT(stored(file), HasSubstr('"' + records[0].attribute_value() + '"'));
  }
}

TEST_F(Release040, ANodeThatWasFencedAfterItsRemovalIsEnteredAsDown) {
  const auto updates =
      controller::removed_node_updates(with_nodes("nodes-removed.xml"), cluster("fixture", 2), true);
  ASSERT_EQ(updates.size(), 1U);
  EXPECT_THAT(updates[0].xml, testing::ContainsRegex("<node_state .*uname=\"n3\""));
}

TEST_F(Release040, TheSicknessOfANode) {
  EXPECT_EQ(cib::Sickness::from(stored("attributes/sick")),
            (cib::Sickness{cib::Sickness::Disk::kFails,
                           "cannot write /var/lib/systole/probe: Read-only file system"}));
}

TEST_F(Release040, ASecretAndItsHistory) {
  copy("disk/secrets");
  const cli::SecretStore store(directory, "second", {directory / "authkey"});
  const auto mark = [](const char* value) { return lrmd::secret_mark("second", "web/fake", value); };
  EXPECT_EQ(store.read("web/fake"), "present-value");
  EXPECT_EQ(store.list().value().at("web/fake"),
            (lrmd::SecretCopy{
                lrmd::SecretCopy::State::kIntact, mark("present-value"), {{mark("former-value"), 1}}}));
}

// --- Membership and quorum --------------------------------------------------------------------------------

TEST_F(Release040, TheRingAndTheQuorumStateStayWithTheirCluster) {
  put("/state", {"ring-1", "quorum-1", "quorum-1.cluster"});
  ASSERT_TRUE(membership::claim_quorum_state(files, "/state", NodeId{1}, cluster("fixture", 3), Logger()));
  const auto state = membership::RingState::begin_life(files, runtime.clock(), "/state", NodeId{1}, Logger());
  ASSERT_TRUE(state) << state.error().message;
  EXPECT_GT(raw(state->self().incarnation), 1799176612891U);
  EXPECT_EQ(state->ring_sequence(), 64U);
  EXPECT_THAT(state->quorum().electorates.seated.electors, ElementsAre(NodeId{1}, NodeId{2}));
  EXPECT_EQ(to_text(state->quorum()), stored("quorum-1"));
  EXPECT_EQ(files.files.size(), 3U);
}

TEST_F(Release040, TheQuorumStateIsSetAsideInAnotherCluster) {
  put("/state", {"quorum-1", "quorum-1.cluster"});
  ASSERT_TRUE(membership::claim_quorum_state(files, "/state", NodeId{1}, cluster("other", 3), Logger()));
  EXPECT_EQ(as_text(files.files["/state/quorum-1.set-aside"].content), stored("quorum-1"));
}

TEST_F(Release040, TheQuorumDeviceThatCounts) {
  put("/state", {"quorum-device-1"});
  const auto record =
      membership::DeviceRecord::load(files, "/state", NodeId{1}, cluster("fixture", 2), Logger());
  EXPECT_EQ(record.value().found(), (membership::CountedDevice{"10.77.0.200:5403", 1}));
}

TEST_F(Release040, TheDiscoveredNodes) {
  const auto roster = membership::parse_roster(stored("nodes"), "nodes").value();
  EXPECT_EQ(roster.nodes.size(), 2U);
  EXPECT_EQ(to_text(roster), stored("nodes"));
}

TEST_F(Release040, TheVotesOfAnArbitrator) {
  put("/state", {"votes"});
  EXPECT_TRUE(qdevice::check_last_votes_format(files, "/state/votes"));
  EXPECT_EQ(qdevice::take_last_votes(files, "/state/votes"),
            (qdevice::LastVotes{{"fixture", {{1, NodeId{1}}, 0, {NodeId{1}, NodeId{2}}}}}));
}

// --- What a daemon leaves to its successor ----------------------------------------------------------------

TEST_F(Release040, AStartRecord) {
  put(paths.run, {"started/web.started"});
  ASSERT_TRUE(controller::check_started_format(files, paths.started()));
  const controller::ResourceRecords records(files, paths.started(), Logger());
  ASSERT_NE(records["web"].started, nullptr);
  EXPECT_EQ(records["web"].started->type(), "Dummy");
  EXPECT_EQ(records["web"].started->parameters().at("fake"), "one");
}

TEST_F(Release040, TheMarkOfAResourceThatMayHaveBeenStartedByHand) {
  put(paths.run, {"started-by-hand/web"});
  const controller::ResourceRecords records(files, paths.started(), Logger());
  EXPECT_FALSE(records["web"].is_unused());
  EXPECT_TRUE(records["db"].is_unused());
}

TEST_F(Release040, ACrashDuringAnAction) {
  put(paths.run, {"crashes", "started-unfinished/web.action"});
  const controller::ResourceRecords records(files, paths.started(), Logger());
  EXPECT_EQ(records["web"].unfinished->parameters().at("op_sleep"), "10");
  controller::CrashRecord crashes(files, paths, Logger());
  EXPECT_TRUE(crashes.follows_crash());
  const Time noted{Milliseconds(1246166)};
  const controller::Absence absence = crashes.note_start(noted + Seconds(5)).value();
  EXPECT_EQ(absence.time, Seconds(20));
  EXPECT_EQ(absence.reason, "the daemon crashed before the start of web had succeeded");
}

TEST_F(Release040, TheAttributesOfADaemonThatHasLeftServicesRunning) {
  put(paths.run, {"left-attributes"});
  const auto left = controller::LeftAttributes::load(files, paths).value();
  EXPECT_EQ(left.incarnation(), Incarnation{1799176691227});
  std::map<std::string, std::string> values;
  for (const pugi::xml_node pair : left.attributes().child("instance_attributes"))
    values[pair.attribute("name").value()] = pair.attribute("value").value();
  EXPECT_THAT(values, IsSupersetOf({testing::Pair("master-db", "10"), testing::Pair("pingd", "100")}));
  // The primary of that CIB is the one that the file names, so no score is outdated, even for another node.
  EXPECT_THAT(left.outdated_scores(document("marked.xml"), "n1", LocalTime{}), IsEmpty());
}

TEST_F(Release040, AnObstacleIsKeptWhenAnotherIsAdded) {
  put(paths.run, {"obstacles"});
  lrmd::PassingFailures failures({.clock = &runtime.clock(), .timers = &runtime.timers(), .files = &files},
                                 Logger(), paths, {[](const auto&) { return 0; }, {}, {}});
  failures.on_failure({"web", "start", {}}, "192.0.2.1 /carrier=1");
  EXPECT_EQ(as_text(files.files[paths.run + "/obstacles"].content),
            stored("obstacles") + "web\tstart\t0\t0\t192.0.2.1 /carrier=1\n");
}

// --- Fencing ----------------------------------------------------------------------------------------------

TEST_F(Release040, TheFencingHistoryWithItsCauses) {
  controller::FenceHistory history;
  ASSERT_TRUE(history.merge(stored("fencing-history")));
  std::vector<std::string> causes;
  for (const ipc::FenceOutcome& event : history.events()) causes.push_back(event.cause().kind());
  EXPECT_THAT(causes, ElementsAre("node-lost", "administrator"));
  EXPECT_EQ(history.text(), stored("fencing-history"));
}

TEST_F(Release040, TheFencingHistoryWithANodeThatWasNotSwitchedOnAgain) {
  controller::FenceHistory history;
  ASSERT_TRUE(history.merge(stored("fencing-history-left-off")));
  const auto failed = history.failed_power_ons();
  ASSERT_EQ(failed.size(), 1U);
  EXPECT_EQ(failed[0].second.target(), "n3");
  EXPECT_EQ(failed[0].second.device(), "pdu");
  EXPECT_EQ(history.text(), stored("fencing-history-left-off"));
}

TEST_F(Release040, TheSbdRecordsOfABoot) {
  EXPECT_EQ(sbd::parse_boot_record(stored("sbd-armed"), {"/a"}), (sbd::BootRecord{true, {}}));
  EXPECT_EQ(sbd::parse_boot_record(stored("sbd-disarmed"), {"/a"}), (sbd::BootRecord{false, {}}));
}

TEST_F(Release040, TheSbdReportOfANodeThatHasLostADisk) {
  using cib::fencing::SbdDisk;
  const auto report = cib::fencing::parse_sbd_report(stored("attributes/sbd")).value();
  EXPECT_EQ(report.reader, cib::fencing::SbdReport::Reader::kSystole);
  EXPECT_EQ(report.needed_msgwait, Seconds(24));
  ASSERT_EQ(report.disks.size(), 3U);
  EXPECT_EQ(report.disks[0].state, SbdDisk::State::kGood);
  EXPECT_EQ(report.disks[2].state, SbdDisk::State::kFailed);
  EXPECT_EQ(cib::fencing::sbd_report_text(report), stored("attributes/sbd"));
}

TEST_F(Release040, AnSbdDiskWithARetiredSlot) {
  const Bytes disk = to_bytes(cib::bunzip2(stored("sbd-disk.bz2"), SIZE_MAX).value());
  const sbd::Header header = sbd::decode_header(disk).value();
  EXPECT_EQ(header.watchdog, Seconds(8));
  EXPECT_EQ(header.msgwait, Seconds(24));
  std::vector<std::string> names;
  for (unsigned number = 0; number < header.slots; ++number) {
    const sbd::Slot slot = sbd::decode_slot(header, ByteView(disk).subspan(header.name_at(number)));
    EXPECT_EQ(slot.mail.message, sbd::Message::kClear);
    if (slot.in_use) names.push_back(slot.name);
  }
  EXPECT_THAT(names, UnorderedElementsAre("n1", sbd::retired_name("n2")));
}

// --- Availability and health ------------------------------------------------------------------------------

TEST_F(Release040, TheAvailabilityRecordWithTheFencingOfALostNode) {
  const availability::Record record = availability_record("availability");
  EXPECT_TRUE(std::ranges::any_of(record.states().at("app"), [](const auto& entry) {
    return availability::fencing_of(*entry).has_value();
  }));
  for (const char* node : {"n2", "n3"})
    EXPECT_TRUE(record.events().contains(availability::node_series(node))) << node;
}

TEST_F(Release040, TheAvailabilityRecordWithARollAndADrill) {
  using Event = availability::ClusterEvent;
  const availability::Record record = availability_record("availability-planned");
  std::vector<std::pair<Event::Kind, std::string>> events;
  for (const char* series : {availability::kRollSeries, availability::kDrillSeries}) {
    for (const availability::Entry* entry : record.events().at(series)) {
      const Event event = availability::cluster_event_of(*entry).value();
      events.emplace_back(event.kind(), event.node() + event.resource());
    }
  }
  using testing::Pair;
  EXPECT_THAT(events, ElementsAre(Pair(Event::ROLL_TURN, "n1"), Pair(Event::ROLL_TURN, "n2"),
                                  Pair(Event::ROLL_ENDED, ""), Pair(Event::DRILL_BEGAN, "n2server"),
                                  Pair(Event::DRILL_PASSED, "n2server")));
}

TEST_F(Release040, TheAvailabilityRecordWithAResourceThatRanTwiceAndThenHadNoNode) {
  const availability::Record record = availability_record("availability-outages");
  std::vector<std::string> causes;
  for (const availability::Entry* entry : record.states().at("web"))
    if (entry->state == availability::State::kUnplanned) causes.push_back(entry->cause);
  EXPECT_THAT(causes, ElementsAre(availability::causes::kRanTwice, availability::causes::kNoNode));
}

TEST_F(Release040, TheIncidentsOfHealthAlertsWithTheirEffects) {
  controller::health::Ledger ledger;
  ledger.merge(controller::health::parse_incidents(stored("health-alerts")).value());
  EXPECT_EQ(ledger.all().size(), 3U);
  ASSERT_EQ(ledger.ongoing().size(), 2U);
  EXPECT_EQ(ledger.ongoing()[0]->finding.object, "web");
  EXPECT_EQ(ledger.ongoing()[0]->effects, (controller::health::Effects{{"/outage/app", {"app"}}}));
  EXPECT_EQ(controller::health::incidents_text(ledger.all()), stored("health-alerts"));
}

// --- Rolls and drills -------------------------------------------------------------------------------------

TEST_F(Release040, TheJobAndTheProgressOfARoll) {
  const auto record = cib::roll::Record::from(stored("roll-progress")).value();
  EXPECT_EQ(record.node(), "n1");
  EXPECT_EQ(record.phase, cib::roll::Phase::kAway);
  EXPECT_EQ(record.text(), stored("roll-progress"));
  const auto job = crm::roll::Job::from(stored("roll-job")).value();
  EXPECT_EQ(job.command, "systemctl pass command; test ! -e /srv/broken");
  EXPECT_EQ(job.stage, crm::roll::Job::Stage::kRunning);
  EXPECT_TRUE(job.knows_failures);
  EXPECT_EQ(job.last, record);
  EXPECT_EQ(job.text(), stored("roll-job"));
}

TEST_F(Release040, TheCibThatARollKeepsWhileItsNodeIsAway) {
  const cib::Document kept = document("roll-cib.xml");
  EXPECT_EQ(cib::roll::read(kept), cib::roll::Record::from(stored("roll-progress")));
  EXPECT_THAT(crm::roll::served_elsewhere(kept, pengine::cluster_status(kept, LocalTime{}), "n1"),
              ElementsAre("writer", "address", "server"));
}

// Absence::tend() reads the content of both files, but it would also control this host's services.
TEST_F(Release040, TheFilesOfARollThatWaitsForItsReboot) {
  using Stage = crm::roll::Job::Stage;
  auto job = crm::roll::Job::from(stored("roll-job")).value();
  EXPECT_EQ(stored("roll.left"), job.id);
  EXPECT_EQ(number_from<int>(trimmed(stored("roll.status"))), 0);
  copy("roll.left");
  cli::Context context;
  context.paths.run = directory;
  job.stage = Stage::kRebooting;
  crm::roll::Absence(context, job, [] { return Result<void>(); }).withdraw();
  EXPECT_EQ(job.stage, Stage::kRan);
}

TEST_F(Release040, TheOutcomeOfARollFromTheFileAndFromTheAttribute) {
  Paths own;
  own.state = path_of("");
  const auto outcome = crm::roll::last_outcome(own, cib::Document::empty()).value();
  EXPECT_TRUE(outcome.complete);
  EXPECT_EQ(outcome.ended, 1799176770U);
  EXPECT_THAT(outcome.last.value().nodes, ElementsAre("n1", "n2"));
  EXPECT_EQ(outcome.text(), stored("roll-outcome"));
  EXPECT_EQ(cib::roll::newest_outcome(with_attribute("systole-roll-outcome")), outcome);
}

TEST_F(Release040, TheHoldOfADrillWithItsProgress) {
  const auto hold = cib::drill::read(with_attribute("systole-drill")).value();
  EXPECT_EQ(hold.until, 1799176810);
  EXPECT_EQ(hold.report, (cib::drill::Report{1799176773050, cib::drill::Failure::kKill, "n2", "server"}));
}

// --- Agents -----------------------------------------------------------------------------------------------

TEST_F(Release040, ThePostgreSqlRecordFromTheCibAndFromTheDataDirectory) {
  const auto record = replication::Record::from(stored("postgresql/record")).value();
  EXPECT_EQ(record.primary, "n1");
  EXPECT_EQ(record.holders.size(), 2U);
  EXPECT_EQ(record.text(), stored("postgresql/record"));
  postgresql::Layout layout;
  layout.data = path_of("postgresql");
  EXPECT_EQ(postgresql::stored_record(layout), record);
}

TEST_F(Release040, ThePostgreSqlReportsAndAPulse) {
  for (const std::string role : {"primary", "replica"}) {
    const std::string text = stored("postgresql/" + role + "-report");
    const auto report = replication::Report::from(text).value();
    EXPECT_EQ(report.is_primary(), role == "primary");
    EXPECT_EQ(report.promotable, role == "replica");
    EXPECT_EQ(report.checks.settings.size(), 5U);
    EXPECT_EQ(report.text(), text);
  }
  const auto pulse = replication::Pulse::from(stored("postgresql/pulse")).value();
  EXPECT_EQ(pulse.disk, replication::Disk::kWrites);
  EXPECT_EQ(pulse.text(), stored("postgresql/pulse"));
}

TEST_F(Release040, TheWalThatAFormerPrimaryOwesToTheArchive) {
  const auto record = replication::Record::from(stored("postgresql/owed.record")).value();
  EXPECT_EQ(record.debts.at("n1"), (replication::Record::Debt{{1, 8U << 20}, 1}));
  const auto primary = replication::Report::from(stored("postgresql/owed-report")).value();
  EXPECT_EQ(primary.owed.at("n1"), "000000010000000000000008 to 00000001000000000000000B");
  EXPECT_EQ(primary.text(), stored("postgresql/owed-report"));
  const auto former = replication::Report::from(stored("postgresql/owing-report")).value();
  EXPECT_EQ(former.backlog.first, "000000010000000000000008");
  EXPECT_EQ(former.text(), stored("postgresql/owing-report"));
  copy("postgresql");
  EXPECT_EQ(postgresql::backlog_origin(database()),
            (postgresql::Origin{record.system, record.version.era, 1U << 20, 1, true}));
}

TEST_F(Release040, HowFarAPostgreSqlCopyHasCome) {
  copy("postgresql");
  const postgresql::Mark mark = postgresql::stored_mark(database());
  EXPECT_EQ(mark.author, "n2");
  EXPECT_EQ(mark.position.timeline, 2U);
  EXPECT_EQ(mark.resource, "db");
  EXPECT_EQ(mark.text(), trimmed(stored("postgresql/main.reached")));
}

// The file begins with the number of the data directory's inode, which the test must make its own.
TEST_F(Release040, AnUnfinishedRewind) {
  std::filesystem::create_directory(database().data);
  struct stat status{};
  ASSERT_EQ(::stat(database().data.c_str(), &status), 0);
  const std::string text = stored("postgresql/main.rewinding");
  fixtures::write_file(directory / "main.rewinding",
                       std::to_string(status.st_ino) + text.substr(text.find_first_not_of("0123456789")));
  EXPECT_EQ(postgresql::unfinished_rewind(database()),
            "/var/lib/postgresql/15/main.kept-20270105T192753Z-wal");
}

TEST_F(Release040, AnUnfinishedExchangeIsFinished) {
  constexpr std::string_view kPlace = "/var/lib/postgresql/15";
  std::string steps = stored("postgresql/main.exchange");
  for (std::size_t at = 0; (at = steps.find(kPlace, at)) != std::string::npos; ++at)
    steps.replace(at, kPlace.size(), directory.string());
  fixtures::write_file(directory / "main.exchange", steps);
  std::filesystem::create_directories(directory / "main/old");
  std::filesystem::create_directories(directory / "main.systole-new/new");
  ASSERT_TRUE(postgresql::finish_exchange(database()));
  EXPECT_TRUE(std::filesystem::exists(directory / "main/new"));
  EXPECT_TRUE(std::filesystem::exists(directory / "main.kept-20270105T192805Z/old"));
  EXPECT_FALSE(std::filesystem::exists(directory / "main.exchange"));
}

TEST_F(Release040, TheRecordsOfAProcessThatRunsAndOfOneThatHasEnded) {
  const auto running = agents::process::load_record(path_of("resource-agents/Process-running"));
  EXPECT_EQ(running.keeper, 39);
  EXPECT_EQ(running.program, 40);
  EXPECT_FALSE(running.status);
  const auto ended = agents::process::load_record(path_of("resource-agents/Process-ended"));
  EXPECT_EQ(ended.describe_end(), "exited with status 3. Its last output: no licence");
}

TEST_F(Release040, TheSettingsInTheLoadBalancersLedgerAreRestored) {
  struct Written : balancer::Settings {
    Result<std::string> read(const std::string& key) override { return values[key]; }
    Result<void> write(const balancer::Setting& setting) override {
      values[setting.key] = setting.value;
      return {};
    }
    std::map<std::string, std::string> values;
  } settings;
  fixtures::write_file(directory / "ledger", stored("lvs-ledger"));
  auto ledger = balancer::Ledger::open(directory).value();
  for (const char* owner : {"LVSRealServer 10.77.0.100", "LVSRealServer 10.77.0.101"}) {
    EXPECT_EQ(ledger.in_force(owner).size(), 6U);
    ASSERT_TRUE(ledger.claim(owner, {}, settings, Logger()));
  }
  EXPECT_EQ(settings.values.size(), 7U);
  EXPECT_EQ(settings.values["sysctl net/ipv4/conf/all/arp_ignore"], "0");
  EXPECT_EQ(settings.values["address 10.77.0.100 on lo"], "no");
}

// --- Release 0.5.0. tests/system/test_stored_formats.py opens most of its files. --------------------------

std::string of_release_050(const std::string& name) { return fixtures::content("../f1406bde/" + name); }

TEST(Release050, ThePostgreSqlRecordWithAGapAndATimeWithoutArchiving) {
  const std::string text(trimmed(of_release_050("postgresql/systole.record")));
  const auto record = replication::Record::from(text).value();
  EXPECT_EQ(record.histories, 2U);
  EXPECT_THAT(record.gaps, ElementsAre(2U));
  EXPECT_TRUE(record.debts.contains("archive in use"));
  EXPECT_EQ(record.debts.at("hole of n2 (without archive_mode)").timeline, 2U);
  EXPECT_EQ(record.text(), text);
}

TEST(Release050, ThePostgreSqlReportWithAGapAndAHole) {
  const std::string text = of_release_050("postgresql/primary-report");
  const auto report = replication::Report::from(text).value();
  EXPECT_THAT(report.gaps, ElementsAre(2U));
  EXPECT_EQ(report.holes.at("n2 (without archive_mode)"),
            "00000002000000000000000C to 00000002000000000000000D");
  EXPECT_EQ(report.text(), text);
}

TEST(Release050, TheAvailabilityRecordWithARestartAndARollout) {
  using Event = availability::ClusterEvent;
  const std::string content = fixtures::content("../cbbeef4b/availability");
  const auto read = availability::read_file("availability", to_bytes(content)).value();
  EXPECT_EQ(read.damaged_bytes, 0U);
  std::vector<Event::Kind> kinds;
  for (const auto& series : read.record.events())
    for (const availability::Entry* entry : series.second)
      if (const auto event = availability::cluster_event_of(*entry)) kinds.push_back(event->kind());
  for (const Event::Kind kind : {Event::RESTART_ASKED, Event::ROLLOUT_BEGAN, Event::ROLLOUT_HALTED})
    EXPECT_THAT(kinds, testing::Contains(kind));
}

std::vector<std::string> causes_in(const std::string& fixture, const std::string& resource) {
  const auto read = availability::read_file(fixture, to_bytes(fixtures::content(fixture))).value();
  std::vector<std::string> causes;
  for (const availability::Entry* entry : read.record.states().at(resource)) causes.push_back(entry->cause);
  return causes;
}

TEST(Release050, TheCausesOfARestartAndOfAProgramThatHasEnded) {
  EXPECT_THAT(causes_in("../cbbeef4b/availability", "web"), testing::Contains(std::string("restart")));
  EXPECT_THAT(causes_in("../f1406bde/availability-ended", "job"), testing::Contains(std::string("ended")));
}

TEST(Release050, ThePreferenceOfAHaltedRollEndsWithThatRoll) {
  cib::Document halted = cib::Document::parse(of_release_050("retreat.xml")).value();
  const pugi::xml_node constraints = halted.section("constraints");
  ASSERT_TRUE(constraints.find_child_by_attribute("id", "systole-roll-back-server"));
  crm::roll::end_retreats(crm::Configuration(halted.root()), std::nullopt);
  EXPECT_FALSE(constraints.find_child_by_attribute("id", "systole-roll-back-server"));
  EXPECT_TRUE(constraints.find_child_by_attribute("id", "home"));
}

std::string of_later_050(const std::string& name) { return fixtures::content("../04103fd7/" + name); }

constexpr std::int64_t kLastCheck = 1799580373;  // The newest result in checks.xml.
constexpr LocalTime kAfterLastCheck{WallTime(Seconds(kLastCheck + 2))};

std::vector<std::string> texts_of(const cli::Findings& findings, cli::Finding::Grade grade) {
  std::vector<std::string> texts;
  for (const cli::Finding& finding : findings)
    if (finding.grade == grade) texts.push_back(finding.text);
  return texts;
}

TEST(Release050, AServiceIsDownSinceItsFirstFailedCheck) {
  const cib::Document checks = cib::Document::parse(of_later_050("checks.xml")).value();
  const auto outages = pengine::review_services(checks, kAfterLastCheck).outages;
  ASSERT_EQ(outages.size(), 1U);
  EXPECT_EQ(outages[0].id, "deaf");
  EXPECT_EQ(outages[0].state, pengine::Outage::State::kUnhealthy);
  EXPECT_EQ(outages[0].since, kLastCheck - 5);
}

TEST(Release050, ACheckThatHasBeenRefusedForLongIsWrong) {
  const cib::Document checks = cib::Document::parse(of_later_050("checks.xml")).value();
  EXPECT_THAT(texts_of(cli::agent_findings(checks, kAfterLastCheck), cli::Finding::Grade::kWrong),
              ElementsAre(HasSubstr("locked is degraded on n1")));
}

TEST(Release050, TheEndOfACertificate) {
  constexpr std::int64_t kEnd = 1799493659;
  const cib::Document checks = cib::Document::parse(of_later_050("checks.xml")).value();
  const auto notes_at = [&](std::int64_t time) {
    const LocalTime now{WallTime(Seconds(time))};
    return texts_of(cli::check_result_findings(checks, pengine::cluster_status(checks, now), now),
                    cli::Finding::Grade::kNote);
  };
  EXPECT_THAT(notes_at(kEnd - 1), ElementsAre(HasSubstr("secure gets on n1 expires")));
  EXPECT_THAT(notes_at(kEnd + 1), ElementsAre(HasSubstr("secure gets on n1 has expired")));
}

TEST(Release050, BgpSessionsThatAnnounceNothingDifferFromMissingOnes) {
  const cib::Document routed = cib::Document::parse(of_later_050("bgp.xml")).value();
  const auto findings =
      cli::routed_address_findings(routed, pengine::cluster_status(routed, kAfterLastCheck));
  EXPECT_THAT(texts_of(findings, cli::Finding::Grade::kWrong),
              UnorderedElementsAre(HasSubstr("n1 announced none of its IPv4"),
                                   HasSubstr("n1 announced none of its IPv6"),
                                   HasSubstr("n3 has no BGP session for IPv6")));
  EXPECT_THAT(
      texts_of(findings, cli::Finding::Grade::kGood),
      UnorderedElementsAre(testing::EndsWith("IPv4: 1 on n2, 1 on n3"), testing::EndsWith("IPv6: 1 on n2")));
}

// The directory stands for one below /run. The PostgreSQL agent takes it for that of the resource "db".
class Release050BelowRun : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::copy(fixtures::path("../04103fd7/resource-agents"), run,
                          std::filesystem::copy_options::recursive);
    ::setenv("HA_RSCTMP", run.c_str(), 1);
    ::setenv("OCF_RESOURCE_INSTANCE", "db", 1);
  }
  void TearDown() override {
    ::unsetenv("HA_RSCTMP");
    ::unsetenv("OCF_RESOURCE_INSTANCE");
    std::filesystem::remove_all(run);
  }

  // For a number that only the recording machine could have.
  void replace_in(const std::string& name, const std::string& recorded, const std::string& own) const {
    std::string text = fixtures::read_file(run / name);
    fixtures::write_file(run / name, text.replace(text.find(recorded), recorded.size(), own));
  }

  const std::filesystem::path run =
      std::filesystem::temp_directory_path() / fmt::format("systole-release-050-{}", getpid());
};

TEST_F(Release050BelowRun, TheGapOfTheSecondTimelineIsClosed) {
  fixtures::write_file(run / "PostgreSQL-db/closed-gaps", of_release_050("postgresql/closed-gaps"));
  EXPECT_THAT(postgresql::Instance().closed_gaps(), ElementsAre(2U));
}

TEST_F(Release050BelowRun, ThreeSegmentsWereFoundUpToTheNextTimeline) {
  EXPECT_THAT(
      postgresql::Instance().found_segments(),
      ElementsAre(testing::Pair(replication::Position{2, 13U << 20}, replication::Position{3, 16U << 20})));
}

TEST_F(Release050BelowRun, AnArchiveCommandGoesOnForAsLongAsItsProcessGroup) {
  const pid_t leader = ::fork();
  ASSERT_NE(leader, -1);
  if (leader == 0) {
    ::sleep(60);
    ::_exit(0);
  }
  EXPECT_EQ(::setpgid(leader, leader), 0);
  replace_in("PostgreSQL-db.archiving", "220", std::to_string(leader));
  EXPECT_TRUE(postgresql::archive_command_goes_on());
  ::kill(leader, SIGKILL);
  ::waitpid(leader, nullptr, 0);
  EXPECT_FALSE(postgresql::archive_command_goes_on());
}

TEST_F(Release050BelowRun, AnArchivedSegmentIsKnownByItsNameInodeAndTime) {
  const std::filesystem::path segment = run / "00000001000000000000000B";
  fixtures::write_file(segment, "");
  struct stat status{};
  ASSERT_EQ(::stat(segment.c_str(), &status), 0);
  replace_in("PostgreSQL-db.archived", "11061371", std::to_string(status.st_ino));
  EXPECT_FALSE(postgresql::is_archived_by_orphan(segment));
  const timespec written{.tv_sec = 1799580111, .tv_nsec = 294749645};
  const std::array times{written, written};
  ASSERT_EQ(::utimensat(AT_FDCWD, segment.c_str(), times.data(), 0), 0);
  EXPECT_TRUE(postgresql::is_archived_by_orphan(segment));
}

TEST_F(Release050BelowRun, TheLabelsOfADirectorsAddressesAreRestored) {
  struct Labelled : balancer::Machine {
    Result<std::string> read_sysctl(const std::string&) override { return "0"; }
    Result<void> write_sysctl(const std::string&, const std::string&) override { return {}; }
    std::vector<std::string> list_sysctls(const std::string&) override { return {}; }
    Result<std::string> run(const std::vector<std::string>&, const std::string&) override { return ""; }
    Result<std::optional<std::uint32_t>> read_label(const Address& address) override {
      return labels[to_string(address)];
    }
    Result<void> write_label(const Address& address, std::optional<std::uint32_t> label) override {
      labels[to_string(address)] = label;
      return {};
    }
    std::map<std::string, std::optional<std::uint32_t>> labels;
  } machine;
  using Labels = decltype(machine.labels);
  fixtures::write_file(run / "ledger", of_later_050("lvs-ledger"));
  balancer::FakeTable table;
  balancer::Host host("web", table, Logger(), machine, run.string());
  ASSERT_TRUE(host.repair());
  EXPECT_EQ(machine.labels, (Labels{{"fd77::100", 99U}, {"fd77::101", 99U}}));
  ASSERT_TRUE(host.undo());
  EXPECT_EQ(machine.labels, (Labels{{"fd77::100", std::nullopt}, {"fd77::101", 7U}}));
}

}  // namespace
}  // namespace systole
