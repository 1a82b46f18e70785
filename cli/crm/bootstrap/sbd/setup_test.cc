#include <gmock/gmock.h>

#include "base/directories.h"
#include "cib/fencing/registry.h"
#include "cib/fencing/sbd_report.h"
#include "cli/crm/bootstrap/fake_site.h"
#include "cli/crm/bootstrap/sbd/fencing_ops.h"

namespace systole::crm::bootstrap {
namespace {

class BootstrapSbd : public testing::Test {
 protected:
  using Content = SbdDiskState::Content;
  BootstrapSbd() {
    for (const std::string disk : {"a", "b"}) {
      site.disks[disk] = {Content::kBlank};
      for (auto& [name, machine] : site.machines) machine.disks["/dev/" + disk] = disk;
    }
  }
  std::string settings(const std::string& node) {
    return site.machines[node].files[SYSTOLE_ENVIRONMENT_FILE];
  }
  void expect_refusal(const std::string& on, const std::vector<std::string>& words,
                      const std::string& message) {
    const std::string before = site.snapshot();
    EXPECT_THAT(site.run(on, words, true), testing::HasSubstr(message));
    EXPECT_EQ(site.snapshot(), before);
  }
  FakeSite site;
};

TEST_F(BootstrapSbd, InitFormatsTheDisksAndJoinCopiesTheSettings) {
  site.machines["n1"].files[SYSTOLE_ENVIRONMENT_FILE] =
      "#SBD_WATCHDOG_DEV=/x\nSBD_WATCHDOG_DEV=/old\nPROXY=1\n";
  ASSERT_EQ(site.run("n1", {"init", "-y", "-s", "/dev/a;/dev/b", "-w", "softdog", "-N", "n2"}), "");
  const std::string lines = "SBD_WATCHDOG_DEV=\"softdog\"\nSYSTOLE_SBD_DEVICE=\"/dev/a;/dev/b\"\n";
  EXPECT_EQ(settings("n1"), "#SBD_WATCHDOG_DEV=/x\nPROXY=1\n" + lines);
  EXPECT_EQ(settings("n2"), lines);
  EXPECT_EQ(site.machines["n2"].files["/etc/modules-load.d/systole-watchdog.conf"], "softdog\n");
  EXPECT_EQ(site.disks["b"].watchdog, 5);
  EXPECT_EQ(site.disks["b"].msgwait, 19);
  EXPECT_EQ(site.sbd_timeout, 57);
  ASSERT_EQ(site.run("n3", {"join", "-y", "-c", "n1", "-w", "/dev/watchdog"}), "");
  EXPECT_THAT(settings("n3"), testing::HasSubstr("SBD_WATCHDOG_DEV=\"/dev/watchdog\"\n"));
  EXPECT_THAT(site.output, testing::Not(testing::HasSubstr("too short")));
}

TEST_F(BootstrapSbd, OnlyAPersonAgreesToOverwriteData) {
  site.disks["b"] = {Content::kOther};
  expect_refusal("n1", {"init", "-y", "-s", "/dev/a", "-s", "/dev/b"}, "/dev/b holds data");
  EXPECT_EQ(site.disks["a"].content, Content::kBlank);
  site.agrees = true;
  EXPECT_EQ(site.run("n1", {"init", "-y", "-s", "/dev/b"}), "");
  EXPECT_EQ(site.disks["b"].content, Content::kSbd);
}

TEST_F(BootstrapSbd, AnSbdDiskKeepsItsSlotsAndAnotherClustersDiskItsTimeouts) {
  site.disks["a"] = {Content::kSbd, "old", 5, 10, {"N1"}};
  site.disks["b"] = {Content::kSbd, "shared", 5, 10, {"stranger"}};
  ASSERT_EQ(site.run("n1", {"init", "-y", "-s", "/dev/a;/dev/b"}, true), "");
  EXPECT_EQ(site.disks["a"].uuid, "old");
  EXPECT_EQ(site.disks["a"].msgwait, 19);
  EXPECT_EQ(site.disks["b"].msgwait, 10);
  EXPECT_THAT(site.output, testing::HasSubstr("may serve another cluster"));
  ASSERT_EQ(site.run("n1", {"init", "sbd", "-y", "-s", "/dev/a;/dev/b"}, true), "");
  EXPECT_GT(site.disks["b"].msgwait, 10) << "--force is the way past the slot of a removed node";
}

TEST_F(BootstrapSbd, ANodeWithAnotherDiskOrWithoutAFreeWatchdogDoesNotJoin) {
  ASSERT_EQ(site.run("n1", {"init", "-y", "-s", "/dev/a"}), "");
  site.machines["n2"].disks["/dev/a"] = "b";
  expect_refusal("n2", {"join", "-y", "-c", "n1"}, "is not the SBD disk that n1 has");
  site.machines["n3"].watchdogs.clear();
  expect_refusal("n3", {"join", "-y", "-c", "n1"}, "there is no watchdog");
  site.machines["n4"].units["sbd.service"].enabled = true;
  expect_refusal("n4", {"join", "-y", "-c", "n1"}, "sbd.service is enabled on n4");
}

TEST_F(BootstrapSbd, TheWatchdogAloneIsSwitchedOnOnlyWhereItIsSafe) {
  ASSERT_EQ(site.run("n1", {"init", "-y", "-S", "-N", "n2"}), "");
  EXPECT_EQ(site.watchdog_timeout, 0);
  EXPECT_THAT(site.output, testing::HasSubstr("only among three nodes"));
  ASSERT_EQ(site.run("n3", {"join", "-y", "-c", "n1"}), "");
  ASSERT_EQ(site.run("n1", {"init", "sbd", "-y", "-S"}), "");
  EXPECT_EQ(site.watchdog_timeout, 10);
}

TEST_F(BootstrapSbd, ANewNodeGetsTheWatchdogsTimeoutUnlessItHasChosenOne) {
  site.machines["n1"].files[SYSTOLE_ENVIRONMENT_FILE] = "SBD_WATCHDOG_TIMEOUT=15\n";
  site.machines["n3"].files[SYSTOLE_ENVIRONMENT_FILE] = "SBD_WATCHDOG_TIMEOUT=20\n";
  ASSERT_EQ(site.run("n1", {"init", "-y", "-S", "-N", "n2", "-N", "n3"}), "");
  EXPECT_THAT(settings("n2"), testing::HasSubstr("SBD_WATCHDOG_TIMEOUT=\"15\"\n"));
  EXPECT_THAT(settings("n3"), testing::HasSubstr("SBD_WATCHDOG_TIMEOUT=20\n"));
  ASSERT_EQ(site.run("n1", {"init", "sbd", "-y", "-s", "/dev/a"}), "");
  EXPECT_THAT(site.output, testing::HasSubstr("it no longer fences a node that has restarted"));
}

TEST_F(BootstrapSbd, ARunningClusterGetsItsDeviceOnlyAfterItsSettings) {
  ASSERT_EQ(site.run("n1", {"init", "-y", "-N", "n2"}), "");
  ASSERT_EQ(site.run("n1", {"init", "sbd", "-y", "-s", "/dev/a"}), "");
  EXPECT_THAT(site.output, testing::HasSubstr("The daemons on n1, n2 still have their old settings"));
  site.machines["n1"].reads_sbd_slots = true;
  ASSERT_EQ(site.run("n1", {"init", "sbd", "-y", "-s", "/dev/a"}), "");
  EXPECT_THAT(site.output, testing::HasSubstr("The daemons on n2 still have their old settings"));
  EXPECT_EQ(site.sbd_timeout, 0);
  site.machines["n2"].reads_sbd_slots = true;
  ASSERT_EQ(site.run("n1", {"init", "sbd", "-y", "-s", "/dev/a"}), "");
  EXPECT_EQ(site.sbd_timeout, 57);
  expect_refusal("n1", {"init", "sbd", "-y", "-s", "/dev/b"}, "uses the SBD disks /dev/a");
}

TEST_F(BootstrapSbd, ARunningClustersMsgwaitIsRaisedOnlyTogetherWithTheDevicesTimeouts) {
  site.disks["a"] = {Content::kSbd, "old", 5, 10, {"n1"}};
  ASSERT_EQ(site.run("n1", {"init", "-y", "-N", "n2"}), "");
  ASSERT_EQ(site.run("n1", {"init", "sbd", "-y", "-s", "/dev/a"}), "");
  EXPECT_EQ(site.disks["a"].msgwait, 10);
  for (const char* node : {"n1", "n2"}) site.machines[node].reads_sbd_slots = true;
  ASSERT_EQ(site.run("n1", {"init", "sbd", "-y", "-s", "/dev/a"}), "");
  EXPECT_GT(site.disks["a"].msgwait, 10);
  EXPECT_EQ(site.sbd_timeout, 3 * site.disks["a"].msgwait);
}

TEST(SbdReaders, OnlyADaemonThatReadsItsOwnSlotsCounts) {
  using Report = cib::fencing::SbdReport;
  const cib::Document document = cib::Document::parse("<cib><configuration/><status/></cib>").value();
  for (const auto reader : {Report::Reader::kNobody, Report::Reader::kSystole, Report::Reader::kSbd}) {
    const Report report{.reader = reader};
    pugi::xml_node state = document.section("status").append_child("node_state");
    state.append_attribute("uname") = report.reader_name();
    pugi::xml_node pair =
        state.append_child("transient_attributes").append_child("instance_attributes").append_child("nvpair");
    pair.append_attribute("name") = cib::fencing::kSbdAttribute;
    pair.append_attribute("value") = cib::fencing::sbd_report_text(report).c_str();
  }
  EXPECT_THAT(sbd_readers_in(document), testing::ElementsAre("systoled"));
}

TEST(SbdDeviceOp, AnExistingDevicesTimeoutsAreRaisedAndNeverLowered) {
  auto document = cib::Document::parse(
      R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>)"
      R"(<crm_config/><nodes/><resources><primitive id="pill" class="stonith" type="sbd">)"
      R"(<instance_attributes id="own"><nvpair id="off" name="pcmk_off_timeout" value="30s"/>)"
      R"(</instance_attributes></primitive></resources><constraints/></configuration><status/></cib>)");
  ASSERT_TRUE(document);
  const auto op = sbd_device_op(*document, Seconds(90));
  ASSERT_TRUE(op);
  ASSERT_TRUE(cib::apply(*document, *op));
  const cib::fencing::Registry registry = cib::fencing::parse_registry(document->root());
  for (const char* action : {"off", "reboot"})
    EXPECT_EQ(registry.devices.at("pill").timeouts.at(action), Seconds(90)) << action;
  EXPECT_FALSE(sbd_device_op(*document, Seconds(70)));
}

TEST_F(BootstrapSbd, OptionsThatContradictEachOtherAreRefused) {
  expect_refusal("n1", {"init", "-y", "-S", "-s", "/dev/a"}, "either -s");
  expect_refusal("n1", {"init", "-y", "-w", "softdog"}, "needs -s or -S");
  expect_refusal("n1", {"init", "-y", "sbd"}, "needs -s DEVICE");
  expect_refusal("n1", {"init", "-y", "-s", "/a;/b;/c;/d"}, "one to three");
  expect_refusal("n1", {"init", "-y", "-S", "-w", "/dev/a\"b"}, "Invalid watchdog");
  site.machines["n1"].disks["/dev/b"] = "a";
  expect_refusal("n1", {"init", "-y", "-s", "/dev/a;/dev/b"}, "another path to a disk");
}

}  // namespace
}  // namespace systole::crm::bootstrap
