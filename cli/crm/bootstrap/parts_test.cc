#include <gmock/gmock.h>

#include <filesystem>

#include "admin/session/host.h"
#include "cib/identity/export_state.h"
#include "cli/crm/bootstrap/cib_summary.h"
#include "cli/crm/bootstrap/conf_file.h"
#include "cli/crm/bootstrap/ssh.h"
#include "cli/crm/bootstrap/state_directory.h"
#include "cli/crm/bootstrap/systemctl.h"
#include "cli/crm/bootstrap/undo_log.h"
#include "cli/crm/bootstrap/wire.h"

namespace systole::crm::bootstrap {
namespace {

const std::string kHandWrittenConf =
    "# ours\ntotem {\n\tconfig_version: 7\n\ttoken: 5000\n}\n"
    "nodelist {\n\tnode {\n\t\t# rack 1\n\t\tname: a\n\t\tnodeid: 4\n\t\tring0_addr: 10.0.0.1\n\t}\n}\n"
    "quorum {\n\tprovider: corosync_votequorum\n\texpected_votes: 1\n}\n";

TEST(ConfFile, OptionsFollowTheNodeListAndTheRestStays) {
  const ConfFile one = ConfFile::parse(kHandWrittenConf).value();
  const ConfFile two = one.with_node({NodeId{5}, "b", {"10.0.0.2"}}).value();
  EXPECT_TRUE(two.config().quorum.two_node);
  EXPECT_EQ(two.config().quorum.expected_votes, 2U);
  const ConfFile three = two.with_node({NodeId{6}, "c", {"10.0.0.3"}}).value();
  EXPECT_FALSE(three.config().quorum.two_node);
  EXPECT_EQ(three.config().quorum.expected_votes, 3U);
  EXPECT_EQ(three.with_node({NodeId{6}, "c", {"10.0.0.3"}})->text(), three.text());
  EXPECT_TRUE(three.without_node("a")->config().quorum.two_node);
  EXPECT_FALSE(three.without_node("a", false)->config().quorum.two_node);
  std::string expected = kHandWrittenConf;
  expected.replace(expected.find('7'), 1, "11");
  EXPECT_EQ(three.without_node("b")->without_node("c")->text(), expected);
}

TEST(ConfFile, ATieBreakerTakesThePlaceOfTwoNode) {
  const ConfFile one = ConfFile::parse(kHandWrittenConf + "quorum {\nauto_tie_breaker: 1\n}").value();
  EXPECT_FALSE(one.with_node({NodeId{5}, "b", {"10.0.0.2"}}).value().config().quorum.two_node);
}

TEST(ConfFile, ANewFileHasNoWarnings) {
  const auto conf = ConfFile::create("web", {NodeId{1}, "a", {"fd00::1", "fd00:1::1"}}, true);
  EXPECT_THAT(conf.value().config().warnings, testing::IsEmpty());
}

TEST(UndoLog, AHaltLeavesTheEarlierChangesAndNamesThem) {
  UndoLog log;
  std::string ran;
  const auto action = [&](char name, bool works) {
    return [&ran, name, works]() -> Result<void> {
      ran += name;
      return works ? Result<void>() : fail(Errc::kIo, "no");
    };
  };
  log.add("a", action('a', true));
  log.add("b", action('b', false), UndoLog::OnFailure::kHalt);
  log.add("c", action('c', true));
  log.add("d", action('d', false));
  EXPECT_THAT(log.roll_back([](const std::string&) {}),
              testing::ElementsAre("d (failed: no)", "b (failed: no)", "a"));
  EXPECT_EQ(ran, "dcb");
}

TEST(BootstrapWire, CarriesAnyBytesAndRefusesEveryTruncation) {
  const std::vector<FileContent> sent{std::string("3:\0\xff\n", 5), std::nullopt, ""};
  Encoder encoder;
  encoder.put(sent);
  std::vector<FileContent> received;
  ASSERT_TRUE(Decoder(encoder.bytes()).get(received));
  EXPECT_EQ(received, sent);
  for (std::size_t size = 0; size < encoder.bytes().size(); ++size) {
    received.clear();
    EXPECT_FALSE(Decoder(std::string_view(encoder.bytes()).substr(0, size)).get(received)) << size;
  }
}

TEST(BootstrapSsh, OnlyHostNamesAndAddressesReachSsh) {
  for (const char* destination : {"", "-v", "a b", "a;b", "$(a)", "user@a"})
    EXPECT_EQ(ssh_exchange(destination, [] { return false; })("").error().code, Errc::kInvalidArgument);
}

TEST(BootstrapUnit, AQueuedStartIsActiveAndARestartLoopHasFailed) {
  const UnitState queued =
      parse_unit_state("LoadState=loaded\nActiveState=failed\nUnitFileState=enabled\nJob=12");
  EXPECT_TRUE(queued.installed && queued.enabled && queued.active && !queued.failed);
  const UnitState looping =
      parse_unit_state("LoadState=loaded\nActiveState=activating\nSubState=auto-restart\nJob=");
  EXPECT_TRUE(looping.active && looping.failed);
  const UnitState masked =
      parse_unit_state("LoadState=masked\nActiveState=inactive\nUnitFileState=masked\nJob=");
  EXPECT_FALSE(masked.installed || masked.enabled || masked.active || masked.failed);
}

TEST(BootstrapUnit, AnInitScriptIsEnabledIfATargetWantsIt) {
  EXPECT_TRUE(parse_unit_state("UnitFileState=generated\nWantedBy=multi-user.target\nRequiredBy=").enabled);
  EXPECT_FALSE(parse_unit_state("UnitFileState=generated\nWantedBy=\nRequiredBy=").enabled);
}

TEST(BootstrapState, IsSavedAndRestoredWhole) {
  std::string directory = testing::TempDir() + "state-XXXXXX";
  ASSERT_NE(mkdtemp(directory.data()), nullptr);
  ASSERT_TRUE(cli::write_file(directory + "/journal", "old") &&
              cli::write_file(directory + "/journal-wal", ""));
  EXPECT_EQ(save_state_files(directory, "t"), true);
  EXPECT_THAT(cli::list_folder(directory), testing::ElementsAre("saved-t.journal", "saved-t.journal-wal"));
  ASSERT_TRUE(cli::write_file(directory + "/journal", "new"));
  EXPECT_FALSE(restore_state_files(directory, "t"));
  EXPECT_TRUE(discard_state_files(directory) && restore_state_files(directory, "t"));
  const std::string exported = std::string(directory) + "/cib.xml", ours(cib::kExportMark);
  ASSERT_TRUE(cli::write_file(exported, "<cib/>", 0600) && save_export(directory, "t"));
  EXPECT_TRUE(cli::file_exists(exported)) << "Pacemaker's file is needed for the import";
  ASSERT_TRUE(cli::write_file(exported, ours, 0600) && save_export(directory, "t"));
  EXPECT_FALSE(cli::file_exists(exported));
  ASSERT_TRUE(cli::write_file(exported, "later", 0600) && restore_export(directory, "t"));
  EXPECT_EQ(cli::read_file(exported), ours);
  ASSERT_TRUE(cli::remove_file(exported));
  EXPECT_THAT(cli::list_folder(directory), testing::ElementsAre("journal", "journal-wal"));
  EXPECT_EQ(cli::read_file(directory + "/journal").value(), "old");
  std::filesystem::remove_all(directory);
}

TEST(CibSummary, FindsUnitsDevicesAndLostNodes) {
  const auto document = cib::Document::parse(R"(
    <cib epoch="1" admin_epoch="0" num_updates="0" validate-with="pacemaker-3.7" have-quorum="1"><configuration>
      <crm_config/><nodes><node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="c"/></nodes>
      <resources><template id="t" class="systemd" type="nginx"/><primitive id="web" template="t"/>
        <clone id="all"><primitive id="dns" class="service" type="named"/></clone>
        <primitive id="bmc" class="stonith" type="fence_ipmilan"/></resources><constraints/></configuration>
    <status><node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member"/>
      <node_state id="2" uname="b" in_ccm="false" crmd="offline" join="down" expected="down"/>
      <node_state id="3" uname="c" in_ccm="false" crmd="offline" join="down" expected="member"/></status></cib>)");
  const CibSummary summary = summarize_cib(document.value(), {});
  EXPECT_TRUE(summary.fencing_enabled && summary.has_fencing_device);
  EXPECT_THAT(summary.units, testing::UnorderedElementsAre(testing::FieldsAre("web", "nginx", false),
                                                           testing::FieldsAre("dns", "named", true)));
  EXPECT_THAT(summary.nodes, testing::ElementsAre(testing::FieldsAre("a", "1", true, false, false),
                                                  testing::FieldsAre("b", "2", false, false, false),
                                                  testing::FieldsAre("c", "3", false, true, false)));
}

}  // namespace
}  // namespace systole::crm::bootstrap
