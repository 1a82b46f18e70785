// A cluster keeps its configuration when hosts with a past join it, and never takes itself for foreign.
#include <gmock/gmock.h>

#include "cib/journal/notes.h"
#include "cib/testing/replica_test_bus.h"
#include "cib/tree/elements.h"

namespace systole::cib {
namespace {

using testing::HasSubstr;

class HostsWithAPast : public testing::Test {
 protected:
  using Nodes = std::vector<unsigned>;
  static constexpr const char* kExport = "/cib/cib.xml";

  HostsWithAPast() { bus_.shares = true; }

  // Writes corosync.conf on these nodes, and restarts them.
  void configure(const Nodes& on, const std::string& name, const Nodes& nodelist,
                 const std::string& uuid = "") {
    for (const unsigned id : on) {
      Site& site = bus_.node(id).site;
      site = {{name, uuid}, {}, "/state", kExport};
      for (const unsigned listed : nodelist) site.nodes.insert("n" + std::to_string(listed));
    }
    restart(on);
  }
  void restart(const Nodes& nodes) {
    for (const unsigned id : nodes) {
      bus_.crash(id);
      bus_.start(id);
    }
  }
  void form(const Nodes& members) {
    bus_.view(members, 2 * members.size() > bus_.node(members.front()).site.nodes.size());
    bus_.run();
  }
  void apply(unsigned id, Op op) {
    const auto& answer = bus_.submit(id, std::move(op));
    bus_.run();
    ASSERT_TRUE(answer && *answer);
  }
  void add(unsigned id, const std::string& resource) { apply(id, make_primitive(resource)); }
  // As the DC enters the configured nodes.
  void enter_nodes(unsigned id) {
    Op op{.kind = Op::Kind::kModify, .allow_create = true, .user = "hacluster", .client = "crmd"};
    op.xml = "<nodes>";
    for (const std::string& name : bus_.node(id).site.nodes)
      op.xml += fmt::format(R"(<node id="{}" uname="{}"/>)", name.substr(1), name);
    op.xml += "</nodes>";
    apply(id, op);
  }
  void found(const Nodes& nodes, const std::string& name, const std::string& resource) {
    configure(nodes, name, nodes);
    form(nodes);
    enter_nodes(nodes.front());
    if (!resource.empty()) add(nodes.front(), resource);
  }
  void lengthen_history(unsigned id) {
    for (int i = 0; i < 600; ++i) bus_.submit(id, counting_change());
    bus_.run();
  }
  void wipe(const Nodes& nodes) {
    for (const unsigned id : nodes) {
      bus_.crash(id);
      bus_.node(id).journal.disk.clear();
      bus_.node(id).journal.records.clear();
      bus_.start(id);
    }
  }
  void store_as_previous_release(const Nodes& nodes) {
    for (const unsigned id : nodes) {
      bus_.crash(id);
      for (JournalEntry& entry : bus_.node(id).journal.disk)
        if (!entry.document.empty()) entry.document.erase(0, entry.document.find("<cib"));
      bus_.start(id);
    }
  }
  void put_export(const Nodes& nodes, const std::string& text) {
    for (const unsigned id : nodes) bus_.node(id).files.files[kExport] = {Bytes(text.begin(), text.end())};
  }
  std::string record_export(const Nodes& nodes) {
    std::string text =
        fmt::format("{} -->\n{}", kExportMark, replica(nodes.front()).document().serialize(true));
    put_export(nodes, text);
    for (const unsigned id : nodes)
      bus_.node(id).journal.records[ExportRecord::kKey] =
          ExportRecord{ExportRecord::digest_of(text), {}}.text();
    return text;
  }
  Replica& replica(unsigned id) { return *bus_.node(id).replica; }

  void expect_on(const Nodes& nodes, const std::string& resources, std::size_t notices = 0) {
    for (const unsigned id : nodes) {
      SCOPED_TRACE(bus_.last_words(id));
      EXPECT_TRUE(replica(id).synced());
      EXPECT_TRUE(replica(id).check_invariants());
      EXPECT_EQ(bus_.resources(id), resources);
      EXPECT_EQ(replica(id).identity().id, replica(nodes.front()).identity().id);
      EXPECT_EQ(replica(id).notices().size(), notices);
      EXPECT_TRUE(replica(id).dropped_changes().empty());
    }
  }
  // n1 and n2 run "production". n3 has been a cluster of its own, with a later view, and is now to join them.
  void prepare_reused_host(const std::string& name) {
    found({1, 2}, "production", "shop");
    found({3}, name, "toy");
    configure({3}, "production", {1, 2, 3});
    for (const unsigned id : {1U, 2U}) {
      bus_.node(id).site.nodes.insert("n3");
      replica(id).set_site(bus_.node(id).site);
    }
  }

  TestBus bus_{4};
};

TEST_F(HostsWithAPast, AHostOfAnotherClusterJoinsAndItsConfigurationIsSetAside) {
  prepare_reused_host("trial");
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop ", 1);
  const Notice notice = replica(1).notices().at(0);
  EXPECT_EQ(std::tie(notice.node, notice.cluster, notice.resources), std::tuple("n3", "trial", 1U));
  EXPECT_FALSE(notice.doubtful);
  EXPECT_THAT(std::string(as_text(bus_.node(3).files.files.at(notice.path).content)),
              HasSubstr(R"(id="toy")"));

  restart({1, 2, 3});
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop ", 1);
  replica(2).close_dropped({notice.id}, [](const Result<void>&) {});
  bus_.run();
  expect_on({1, 2, 3}, "shop ");
  EXPECT_TRUE(bus_.node(3).files.status(notice.path));
}

TEST_F(HostsWithAPast, NeitherTheSameNameNorAJournalOfThePreviousReleaseLetsItWin) {
  prepare_reused_host("production");
  store_as_previous_release({3});
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop ", 1);
}

TEST_F(HostsWithAPast, SuchAJournalFromATrialOnTheSameHostsIsSetAsideAndNotListedAsDroppedChanges) {
  found({1, 2, 3}, "production", "toy");
  add(1, "other-toy");
  store_as_previous_release({3});
  wipe({1, 2});
  form({1, 2});
  enter_nodes(1);
  add(1, "shop");
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop ", 1);
}

TEST_F(HostsWithAPast, ItLosesAlsoWhenTheClusterStartsWithIt) {
  prepare_reused_host("production");
  restart({1, 2});
  form({1, 3});
  expect_on({1, 3}, "shop ", 1);
  EXPECT_TRUE(replica(1).notices().at(0).doubtful) << "one node against one is a tie";
}

TEST_F(HostsWithAPast, NodesThatLostTheirJournalsDoNotOutrankOneThatHasItsOwn) {
  for (const bool previous_release : {false, true}) {
    wipe({1, 2, 3});
    found({1, 2, 3}, "production", "shop");
    lengthen_history(1);
    wipe({1, 2});
    previous_release ? store_as_previous_release({3}) : restart({3});
    form({1, 2});
    enter_nodes(1);
    form({1, 2, 3});
    expect_on({1, 2, 3}, "shop ");
  }
}

TEST_F(HostsWithAPast, ABlankClusterDoesNotTakeWhatWasStoredUnderAnotherName) {
  found({3}, "trial", "toy");
  configure({1, 2, 3}, "production", {1, 2, 3});
  form({1, 2});
  form({1, 2, 3});
  expect_on({1, 2, 3}, "", 1);
}

TEST_F(HostsWithAPast, NorDoNodesOfTheFormerClusterThatWereWipedAndMeetItsLastNodeFirst) {
  found({1, 2, 3}, "trial", "toy");
  wipe({1, 2});
  configure({1, 2, 3}, "production", {1, 2, 3});
  form({1, 3});
  expect_on({1, 3}, "", 1);
}

TEST_F(HostsWithAPast, ARemovedHostThatHasRunByItselfDoesNotWinWithTheClustersId) {
  for (const std::string name : {"staging", "production"}) {
    wipe({1, 2, 3});
    found({1, 2, 3}, "production", "shop");
    form({1, 2});
    configure({3}, name, {3});
    form({3});
    add(3, "toy");
    if (name == "production")
      apply(3, {.kind = Op::Kind::kDeleteAll, .xpath = "//nodes/node[@id!='3']", .user = "root"});
    configure({3}, "production", {1, 2, 3});
    form({1, 2, 3});
    expect_on({1, 2, 3}, "shop ", 1);
  }
}

TEST_F(HostsWithAPast, ANodeThatWasOffAtTheFirstChangeStillBelongsToTheCluster) {
  found({1, 2, 3}, "production", "");
  form({1, 3});
  add(1, "shop");
  restart({1, 2, 3});
  form({2});
  add(2, "lone");
  form({1, 2, 3});
  EXPECT_EQ(bus_.resources(2), "shop ");
  EXPECT_EQ(replica(1).dropped_changes().size(), 1U);
  EXPECT_TRUE(replica(1).notices().empty());
}

TEST_F(HostsWithAPast, ClustersFromOneImageWithABlankJournalAreNotOne) {
  found({1}, "hacluster", "");
  bus_.crash(2);
  bus_.node(2).journal.disk = bus_.node(1).journal.disk;
  bus_.start(2);
  found({1}, "hacluster", "a");
  found({2}, "hacluster", "b");
  EXPECT_NE(replica(1).identity().id, replica(2).identity().id);
}

TEST_F(HostsWithAPast, ABackupThatIsLoadedOnNewNodesStaysWhenAnOldNodeReturns) {
  found({1, 2, 3}, "production", "old");
  lengthen_history(1);
  wipe({1, 2});
  restart({3});
  form({1, 2});
  add(1, "restored");
  form({1, 2, 3});
  expect_on({1, 2, 3}, "restored ", 1);
  EXPECT_TRUE(replica(1).notices().at(0).doubtful) << "it has this cluster's name and nodes";
}

TEST_F(HostsWithAPast, ARenamedClusterKeepsItsConfigurationEvenIfANewNodeIsMetFirst) {
  found({1, 2, 3}, "old", "shop");
  configure({1, 2, 3, 4}, "new", {1, 2, 3, 4}, "uuid");
  form({1, 4});
  form({1, 2, 4});
  lengthen_history(1);
  form({1, 2, 3, 4});
  expect_on({1, 2, 3, 4}, "shop ", 1);
  const Notice notice = replica(2).notices().at(0);
  EXPECT_EQ(std::tie(notice.kind, notice.cluster), std::tuple(Notice::Kind::kTakenAsRenamed, "old"));
  EXPECT_TRUE(notice.doubtful) << "when n4 took it, it may as well have been a trial's";
  restart({3});
  EXPECT_EQ(replica(3).identity().label, (ClusterLabel{"new", "uuid"}));
}

TEST_F(HostsWithAPast, ARenamedClusterKeepsItsConfigurationEvenIfAWipedNodeIsMetFirst) {
  found({1, 2, 3}, "old", "shop");
  wipe({1});
  configure({1, 2, 3}, "new", {1, 2, 3});
  form({1, 2});
  expect_on({1, 2}, "", 1);
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop ");
}

TEST_F(HostsWithAPast, ANodeThatWasOffDoesNotWinBecauseTheClusterHasGotItsOldNameBack) {
  found({1, 2, 3}, "old", "shop");
  configure({1, 2}, "new", {1, 2, 3});
  form({1, 2});
  add(1, "later");
  configure({1, 2, 3}, "old", {1, 2, 3});
  form({1, 3});
  expect_on({1, 3}, "shop later ");
}

TEST_F(HostsWithAPast, AnUpgradeAndADowngradeKeepTheConfigurationAndANodeThatWasOff) {
  found({1, 2, 3}, "production", "shop");
  restart({3});
  for (int turn = 0; turn < 2; ++turn) {
    store_as_previous_release({1, 2});
    form({1});
    form({2});
    EXPECT_EQ(replica(1).identity().id, "") << "only a majority gives an id";
    form({1, 2});
    EXPECT_EQ(replica(1).identity().id, replica(3).identity().id);
    add(1, "r" + std::to_string(turn));
  }
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop r0 r1 ");
}

TEST_F(HostsWithAPast, ALoneChangeDuringAnUpgradeAndARenamingIsListedAsDropped) {
  found({1, 2, 3}, "old", "shop");
  apply(1, {.kind = Op::Kind::kCreate,
            .section = "crm_config",
            .xml = R"(<cluster_property_set id="p"><nvpair id="n" name="cluster-name" value="old"/>)"
                   R"(</cluster_property_set>)"});
  add(1, "mall");
  store_as_previous_release({1, 2, 3});
  configure({1, 2, 3}, "new", {1, 2, 3});
  form({3});
  add(3, "lone");
  form({1, 2});
  form({1, 2, 3});
  EXPECT_EQ(bus_.resources(3), "shop mall ");
  EXPECT_EQ(replica(1).dropped_changes().size(), 1U);
  EXPECT_TRUE(replica(1).notices().empty());
}

TEST_F(HostsWithAPast, AJournalWithoutAnIdKeepsItsLaterChangesAgainstAnOutdatedRunningNode) {
  found({1, 2, 3}, "production", "shop");
  form({3});
  form({1, 2});
  add(1, "later");
  store_as_previous_release({1});
  form({1, 3});
  expect_on({1, 3}, "shop later ");
}

TEST_F(HostsWithAPast, ANodeThatIsRestoredFromItsBackupIsMerelyBehind) {
  found({1, 2, 3}, "production", "shop");
  const auto backup = bus_.node(3).journal.disk;
  add(1, "later");
  lengthen_history(1);
  bus_.crash(3);
  bus_.node(3).journal.disk = backup;
  restart({1, 2, 3});
  form({3});
  form({2, 3});
  expect_on({2, 3}, "shop later ");
}

TEST_F(HostsWithAPast, TwoNodesThatEachStartedAloneTakeTheConfigurationThatOneHas) {
  found({1}, "pair", "shop");
  found({2}, "pair", "");
  configure({1, 2}, "pair", {1, 2});
  form({1, 2});
  expect_on({1, 2}, "shop ");
}

TEST_F(HostsWithAPast, WithoutCibXmlOnlyANewNameOrUuidMakesANewCluster) {
  found({1}, "old", "shop");
  record_export({1});
  bus_.node(1).files.files.clear();
  restart({1});
  form({1});
  expect_on({1}, "shop ", 1);
  EXPECT_THAT(replica(1).notices().at(0).remedy(), HasSubstr("cibadmin --erase"));

  configure({1}, "old", {1}, "uuid");
  form({1});
  expect_on({1}, "", 1);
  EXPECT_EQ(replica(1).notices().at(0).kind, Notice::Kind::kNewCluster);
  restart({1});
  form({1});
  expect_on({1}, "", 1);
}

TEST_F(HostsWithAPast, AnExportThatNeverReachedTheDiskIsNotMissed) {
  found({1}, "old", "shop");
  bus_.node(1).journal.records[ExportRecord::kKey] = ExportRecord{{}, "digest"}.text();
  configure({1}, "new", {1});
  form({1});
  expect_on({1}, "shop ");
}

TEST_F(HostsWithAPast, ABackupOnEveryStartingNodeIsLoadedBeforeTheMembersAreSynced) {
  found({1, 2, 3}, "production", "shop");
  const std::string backup = replica(1).document().serialize();
  add(1, "mistake");
  record_export({1, 2, 3});
  put_export({1, 2, 3}, backup);
  restart({1, 2, 3});
  form({1});
  EXPECT_TRUE(replica(1).awaits_export());
  const int synced = bus_.node(2).synced;
  form({1, 2});
  EXPECT_EQ(bus_.node(2).synced, synced + 1);
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop ", 1);
  const Notice notice = replica(3).notices().at(0);
  EXPECT_EQ(notice.kind, Notice::Kind::kOlderFileLoaded);
  EXPECT_TRUE(notice.doubtful);
  EXPECT_THAT(std::string(as_text(bus_.node(1).files.files.at(notice.path).content)), HasSubstr("mistake"));
  EXPECT_FALSE(replica(3).awaits_export());
  EXPECT_THAT(bus_.node(1).journal.history(1).value().at(0).author, HasSubstr("via cib.xml"));
}

TEST_F(HostsWithAPast, ABackupWithARaisedVersionDoesNotBringBackAnAgentsState) {
  const auto set_status = [this](const char* value) {
    apply(1, {.kind = Op::Kind::kModify,
              .section = "nodes",
              .xml = fmt::format(R"(<node id="1"><instance_attributes id="s"><nvpair id="s-d" )"
                                 R"(name="db-data-status" value="{}"/></instance_attributes></node>)",
                                 value)});
  };
  found({1}, "production", "db");
  set_status("SYNC");
  Document backup = replica(1).document().clone();
  backup.set_version({1, 0, 0});
  tree::set_attr(backup.root(), "cib-last-written", "Fri Nov 20 13:12:01 2026");
  set_status("DISCONNECT");
  Op later = make_primitive("mistake");
  later.when = WallTime(Seconds(4'000'000'000));
  apply(1, later);
  record_export({1});
  put_export({1}, backup.serialize());
  restart({1});
  form({1});
  expect_on({1}, "db ", 1);
  EXPECT_THAT(replica(1).document().serialize(), HasSubstr("DISCONNECT"));
}

TEST_F(HostsWithAPast, ABackupIsLoadedWhenTheQuorumDevicesVoteComesLate) {
  found({1, 2}, "production", "shop");
  const std::string backup = replica(1).document().serialize();
  add(1, "mistake");
  record_export({1, 2});
  put_export({1, 2}, backup);
  restart({1, 2});
  form({1});
  replica(1).on_quorum(true);
  EXPECT_TRUE(replica(1).check_invariants());
  bus_.run();
  expect_on({1}, "shop ", 1);
  EXPECT_TRUE(replica(1).export_record().knows(backup)) << "it must not be loaded a second time";
}

TEST_F(HostsWithAPast, AnEditedFileIsLoadedOnlyWhenTheWholeClusterStarts) {
  found({1, 2, 3}, "production", "shop");
  std::string edited = record_export({1, 2, 3});
  edited.replace(edited.find("shop"), 4, "mall");
  put_export({3}, edited);
  restart({3});
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop ", 1);
  EXPECT_EQ(replica(1).notices().at(0).kind, Notice::Kind::kFileNotLoaded);
  restart({1, 2, 3});
  form({1, 2, 3});
  expect_on({1, 2, 3}, "mall ", 1);
}

TEST_F(HostsWithAPast, AnEditedFileIsNotLoadedOverAChangeThatWasMadeWithQuorumSince) {
  found({1, 2}, "production", "shop");
  std::string edited = record_export({1, 2});
  edited.replace(edited.find("shop"), 4, "mall");
  put_export({1, 2}, edited);
  restart({1, 2});
  form({1});
  replica(1).set_quorum({.quorate = true});
  replica(1).on_quorum(false);
  add(1, "later");
  form({1, 2});
  expect_on({1, 2}, "shop later ", 2);
}

TEST_F(HostsWithAPast, ANodeThatIsDeletedFromEachFileIsGoneAndNoBackupBringsItBack) {
  found({1, 2, 3}, "production", "shop");
  const std::string backup = replica(1).document().serialize();
  add(1, "later");
  record_export({1, 2});
  for (const unsigned id : {1U, 2U}) {
    Document file = replica(id).document().clone();
    Op deletion{.kind = Op::Kind::kDeleteAll, .xpath = "//nodes/node[@id='3']", .user = "root"};
    deletion.origin = "n" + std::to_string(id);
    ASSERT_TRUE(cib::apply(file, deletion));
    put_export({id}, file.serialize());
  }
  configure({1, 2}, "production", {1, 2});
  form({1, 2});
  expect_on({1, 2}, "shop later ");
  EXPECT_FALSE(replica(1).document().section("nodes").find_child_by_attribute("uname", "n3"));

  put_export({1, 2}, backup);
  restart({1, 2});
  form({1, 2});
  expect_on({1, 2}, "shop ", 1);
  EXPECT_FALSE(replica(1).document().section("nodes").find_child_by_attribute("uname", "n3"));
}

TEST_F(HostsWithAPast, AFileDoesNotDeleteANodeThatIsInCorosyncConf) {
  found({1, 2, 3}, "production", "shop");
  record_export({1, 2});
  Document file = replica(1).document().clone();
  ASSERT_TRUE(cib::apply(file, {.kind = Op::Kind::kDeleteAll, .xpath = "//nodes/node[@id='3']"}));
  ASSERT_TRUE(cib::apply(file, make_primitive("more")));
  put_export({1}, file.serialize());
  restart({1, 2});
  form({1, 2});
  expect_on({1, 2}, "shop more ");
  EXPECT_TRUE(replica(2).document().section("nodes").find_child_by_attribute("uname", "n3"));
}

TEST_F(HostsWithAPast, AnEditOnANodeThatStayedDownIsSetAsideWhateverItsVersion) {
  found({1, 2, 3}, "production", "shop");
  record_export({3});
  Document file = replica(3).document().clone();
  ASSERT_TRUE(cib::apply(file, make_primitive("edit")));
  file.set_version({0, 100, 0});
  put_export({3}, file.serialize());
  form({1, 2});
  add(1, "later");
  restart({1, 2, 3});
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop later ", 1);
  EXPECT_EQ(replica(1).notices().at(0).kind, Notice::Kind::kFileNotLoaded);
  EXPECT_TRUE(replica(1).notices().at(0).doubtful);
}

TEST_F(HostsWithAPast, AFileOnEveryNodeIsLoadedAlsoIfOneOfThemWasBehind) {
  found({1, 2, 3}, "production", "shop");
  form({2, 3});
  add(2, "later");
  std::string edited = record_export({2, 1, 3});
  edited.replace(edited.find("shop"), 4, "mall");
  put_export({1, 2, 3}, edited);
  restart({1, 2, 3});
  form({1, 2, 3});
  expect_on({1, 2, 3}, "mall later ");
}

TEST_F(HostsWithAPast, AnInvalidFileIsReportedAndTheClusterStarts) {
  found({1, 2}, "production", "shop");
  std::string edited = record_export({1, 2});
  edited.replace(edited.find("class="), 5, "klass");
  put_export({1}, edited);
  restart({1, 2});
  form({1, 2});
  expect_on({1, 2}, "shop ", 1);
  EXPECT_TRUE(bus_.logged(1, "Could not load"));
  EXPECT_TRUE(replica(2).notices().at(0).doubtful);
}

TEST_F(HostsWithAPast, ALostJournalIsReportedUntilTheConfigurationIsBack) {
  found({1, 2, 3}, "production", "shop");
  record_export({1, 2, 3});
  wipe({1, 2});
  restart({3});
  form({1, 2});
  expect_on({1, 2}, "", 2);
  restart({1, 2});
  form({1, 2});
  expect_on({1, 2}, "", 2);
  form({1, 2, 3});
  expect_on({1, 2, 3}, "shop ");
}

TEST(ExportedFile, OnlyAFileThatSomebodyHasChangedCountsAsReplaced) {
  Document journaled = Document::empty();
  ASSERT_TRUE(apply(journaled, make_primitive("a")));
  const auto text = [](const Document& d) {
    return fmt::format("{} -->\n{}", kExportMark, d.serialize(true));
  };
  const std::string old = text(Document::empty()), current = text(journaled);
  Document later = journaled.clone();
  ASSERT_TRUE(apply(later, make_primitive("b")));
  const auto state = [&](const std::string& content, const ExportRecord& record, bool is_signed = false) {
    return examine_export(content, is_signed, ExportRecord::parse(record.text()), journaled).state;
  };
  const ExportRecord writing{ExportRecord::digest_of(old), ExportRecord::digest_of(text(later))},
      written{ExportRecord::digest_of(current), {}};
  using enum ExportState;
  EXPECT_EQ(state(old, writing), kUnchanged);
  EXPECT_EQ(state(text(later), writing), kUnchanged);
  EXPECT_EQ(state(old, written), kReplaced);
  EXPECT_EQ(state(journaled.serialize(), written), kUnchanged);
  EXPECT_EQ(state(current.substr(0, 90), written), kTorn);
  EXPECT_EQ(state("", written), kTorn);
  EXPECT_EQ(state(old, {}), kNoNewerThanJournal);
  EXPECT_EQ(state(text(later), {}), kNewerThanJournal);
  EXPECT_EQ(state(later.serialize(), {}), kReplaced);
  EXPECT_EQ(state(later.serialize(), written, true), kPacemakers);
  ASSERT_TRUE(apply(later, {.kind = Op::Kind::kCreate,
                            .section = "crm_config",
                            .xml = R"(<cluster_property_set id="s"><nvpair id="v" name="dc-version" )"
                                   R"(value="2.1.5-a3f44794f94"/></cluster_property_set>)"}));
  EXPECT_EQ(state(later.serialize(), written), kPacemakers);
}

TEST(StoredIdentity, AnyNameSurvivesTheJournal) {
  const ClusterIdentity identity{"1f", true, {"a--b %41 \"<ü>\" -", "x=y"}};
  auto stored = Document::parse(identity.as_comment() + Document::empty().serialize());
  ASSERT_TRUE(stored);
  EXPECT_EQ(ClusterIdentity::take_from(*stored), identity);
  EXPECT_EQ(ClusterIdentity::take_from(*stored), std::nullopt);
}

}  // namespace
}  // namespace systole::cib
