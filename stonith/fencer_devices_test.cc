// Which device reaches whom, topology, and devices as resources.
#include "base/ocf.h"
#include "lrmd/executor.h"
#include "stonith/testing/test_cluster.h"

namespace systole::stonith {
namespace {

using Calls = std::vector<std::string>;

TEST(Fencer, TheDevicesOwnListDecidesWhoItReaches) {
  TestCluster c(3, device("a", {}) + device("b", {}));
  c.plant.devices["a"].list = "n1,first\nn2,second\n";
  c.plant.devices["b"].list = "n3,third\n";
  for (auto& [id, node] : c.nodes) c.boot(id, 1);
  c.time.run(Seconds(1));
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 b off n3"});
}

// As an IPMI board: it would switch off its own machine, whoever is meant, and say that this is off.
TEST(Fencer, ADeviceOfOneMachineIsUsedOnlyForTheNodeThatItIsSaidToBe) {
  for (const bool known : {true, false}) {
    SCOPED_TRACE(known);
    TestCluster c(3, device("board-1", {}, "fence_board") +
                         device("board-3", {{"pcmk_host_list", "n3"}}, "fence_board"));
    if (!known) c.boot(1, 1);  // Its metadata is not read yet.
    c.view({1, 2});
    EXPECT_EQ(c.nodes[1]->fencer->can_fence("n2"), !known);
    c.fence(1, c.request("n3"));
    c.time.run(Seconds(5));
    EXPECT_EQ(c.plant.calls, Calls{"n1 board-3 off n3"});
  }
}

TEST(Fencer, ADeviceOfOneMachineMayBeAssignedByTopology) {
  TestCluster c(3, device("board-3", {}, "fence_board"),
                R"(<fencing-level id="l1" target="n3" index="1" devices="board-3"/>)");
  c.view({1, 2});
  EXPECT_FALSE(c.nodes[1]->fencer->can_fence("n2"));
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 board-3 off n3"});
}

TEST(Devices, OneOfOneMachineThatIsNoNodesDoesNotStart) {
  TestCluster c(2, device("board", {}, "fence_board"));
  int rc = 0;
  std::string why;
  c.nodes[1]->fencer->device_operation("board", "start", Seconds(20), [&](int r, std::string w) {
    rc = r;
    why = std::move(w);
  });
  c.time.run(Seconds(5));
  EXPECT_EQ(rc, ocf::kNotConfigured);
  EXPECT_NE(why.find("set pcmk_host_list"), std::string::npos) << why;
}

TEST(Fencer, ANodeThatADeviceIsBannedFromDoesNotUseIt) {
  TestCluster c(3, device("pdu", {}), "", R"(<rsc_location id="l" rsc="pdu" node="n1" score="-INFINITY"/>)");
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n2 pdu off n3"});
}

TEST(Fencer, LevelsOfTopologyAreTriedInOrder) {
  TestCluster c(3, device("ipmi", {}) + device("pdu-a", {}) + device("pdu-b", {}),
                R"(<fencing-level id="l2" target="n3" index="2" devices="pdu-a,pdu-b"/>)"
                R"(<fencing-level id="l1" target="n3" index="1" devices="ipmi"/>)");
  c.plant.devices["ipmi"].lies = true;
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.time.run(Seconds(20));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded) << c.answers[0].reason;
  EXPECT_EQ(c.answers[0].device, "pdu-a,pdu-b");
  // Both feeds are cut before either gives power again.
  EXPECT_EQ(c.plant.calls, (Calls{"n1 ipmi off n3", "n1 pdu-a off n3", "n1 pdu-b off n3", "n1 pdu-a on n3",
                                  "n1 pdu-b on n3"}));
}

TEST(Fencer, OneFeedThatCannotBeCutFailsItsLevel) {
  TestCluster c(2, device("pdu-a", {}) + device("pdu-b", {}),
                R"(<fencing-level id="l1" target="n2" index="1" devices="pdu-a,pdu-b"/>)");
  c.plant.devices["pdu-b"].fails = 100;
  c.view({1});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(30));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_FALSE(c.answers[0].succeeded);
}

TEST(Fencer, AHangingFirstLevelLeavesTimeForTheSecond) {
  TestCluster c(2, device("ipmi", {}) + device("pdu", {}),
                R"(<fencing-level id="l1" target="n2" index="1" devices="ipmi"/>)"
                R"(<fencing-level id="l2" target="n2" index="2" devices="pdu"/>)");
  c.plant.devices["ipmi"].hangs = true;
  c.view({1});
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(20));
  EXPECT_EQ(c.plant.calls.front(), "n1 ipmi off n2");
  EXPECT_TRUE(c.answers.empty());
  c.time.run(Seconds(1));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded) << c.answers[0].reason;
  EXPECT_EQ(c.answers[0].device, "pdu");
}

TEST(Fencer, AnAgentThatReadsMayLogOutBeforeAnOrderAndOneThatSwitchesIsKilledAtOnce) {
  for (const bool stubborn : {false, true}) {
    TestCluster c(3, device("ipmi", {}));
    c.plant.ignores_sigterm = stubborn;
    c.plant.devices["ipmi"].time = Seconds(5);
    c.plant.devices["ipmi"].hangs = true;
    c.view({1, 2});
    c.nodes[1]->fencer->query("ipmi", "status", "n3", Seconds(20), [](const DeviceReply&) {});
    c.time.run(Seconds(1));
    c.fence(1, c.request("n3"));
    c.time.run(Milliseconds(stubborn ? 300 : 100));
    EXPECT_EQ(c.plant.calls, std::vector<std::string>{"n1 ipmi off n3"});
    EXPECT_EQ(c.plant.signals, (stubborn ? std::vector{SIGTERM, SIGKILL} : std::vector{SIGTERM}));
    c.plant.signals.clear();
    c.view({1, 2, 3});
    c.time.run(Milliseconds(10));
    ASSERT_FALSE(c.plant.signals.empty());
    EXPECT_EQ(c.plant.signals.front(), SIGKILL);
  }
}

TEST(Fencer, AnAgentWhoseMetadataHangsIsHeldToTheStandardActions) {
  Plant plant;
  plant.metadata_hangs = true;
  TestCluster c(3, device("pdu", {}), "", "", plant);
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(6));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded) << c.answers[0].reason;
}

TEST(Fencer, ADeviceIsUsedByOneActionAtATimeUnlessItBearsMore) {
  TestCluster c(5, device("pdu", {}));
  c.view({1, 2, 3});
  c.fence(1, c.request("n4"));
  c.fence(1, c.request("n5"));
  c.time.run(Milliseconds(50));
  EXPECT_EQ(c.plant.calls.size(), 1U);
  c.time.run(Seconds(5));
  EXPECT_EQ(c.answers.size(), 2U);
}

TEST(Fencer, FencingDoesNotWaitForACheckOfTheDevice) {
  TestCluster c(3, device("pdu", {}));
  int rc = -1;
  c.nodes[1]->fencer->device_operation("pdu", "start", Seconds(60),
                                       [&](int r, const std::string&) { rc = r; });
  c.time.run(Seconds(1));
  ASSERT_EQ(rc, 0);
  c.plant.devices["pdu"].time = Seconds(10);  // A monitor that is slow.
  rc = -1;
  c.nodes[1]->fencer->device_operation("pdu", "monitor", Seconds(60),
                                       [&](int r, const std::string&) { rc = r; });
  c.time.run(Milliseconds(100));
  c.plant.devices["pdu"].time = Milliseconds(100);
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(2));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
  EXPECT_EQ(rc, 0) << "the monitor is run again afterwards";
}

// As that of a device whose last node is being fenced with it.
TEST(Fencer, ACheckOfTheDeviceThatWaitsForAFencingHasItsWholeTimeAfterwards) {
  for (const bool runs_already : {false, true}) {
    SCOPED_TRACE(runs_already);
    TestCluster c(3, device("pdu", {}));
    c.plant.devices["pdu"].time = Seconds(4);
    c.view({1, 2});
    int rc = -1;
    const auto check = [&] {
      c.nodes[1]->fencer->device_operation("pdu", "start", Seconds(5),
                                           [&](int r, const std::string&) { rc = r; });
      c.time.run(Seconds(1));
    };
    if (runs_already) check();
    c.fence(1, c.request("n3"));
    c.time.run(Milliseconds(100));
    if (!runs_already) check();
    c.time.run(Seconds(6));
    EXPECT_EQ(rc, -1);
    c.time.run(Seconds(6));
    EXPECT_EQ(rc, 0);
    c.plant.devices["pdu"].time = Seconds(6);
    check();
    c.time.run(Seconds(12));
    EXPECT_EQ(rc, ocf::kGenericError) << "a device that is slow itself";
  }
}

TEST(FenceTest, RunsTheConfiguredCommandWithoutAShell) {
  TestCluster c(3, device("t", {{"command", "/bin/power --lab x %a %n"}}, "fence_test"));
  c.view({1, 2});
  c.fence(1, c.request("n3", "reboot"));
  c.time.run(Seconds(5));
  EXPECT_EQ(c.plant.calls, Calls{"n1 --lab x reboot n3"});
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(c.answers[0].succeeded);
}

TEST(Devices, StartMonitorAndStopAreAnsweredAsAnAgentWould) {
  TestCluster c(2, device("pdu", {}) + device("gone", {}, "fence_absent") +
                       device("bad", {{"pcmk_host_check", "maybe"}}) +
                       device("t", {{"command", "/bin/power %a"}}, "fence_test") +
                       device("u", {{"command", "/bin/absent %a"}}, "fence_test"));
  const auto perform = [&](const std::string& id, const std::string& task) {
    int rc = -1;
    c.nodes[1]->fencer->device_operation(id, task, Seconds(20), [&](int r, const std::string&) { rc = r; });
    c.time.run(Seconds(5));
    return rc;
  };
  EXPECT_EQ(perform("pdu", "monitor"), ocf::kNotRunning);
  EXPECT_EQ(perform("pdu", "start"), ocf::kOk);
  EXPECT_EQ(perform("pdu", "monitor"), ocf::kOk);
  EXPECT_EQ(perform("pdu", "stop"), ocf::kOk);
  EXPECT_EQ(perform("pdu", "monitor"), ocf::kNotRunning);
  EXPECT_EQ(perform("pdu", "promote"), ocf::kUnimplemented);
  EXPECT_EQ(perform("gone", "start"), ocf::kNotInstalled);
  EXPECT_EQ(perform("bad", "start"), ocf::kNotConfigured);
  EXPECT_EQ(perform("nobody", "start"), ocf::kNotConfigured);
  EXPECT_EQ(perform("t", "start"), ocf::kOk);
  EXPECT_EQ(perform("u", "start"), ocf::kNotConfigured);
  EXPECT_EQ(c.nodes[1]->fencer->types(),
            (std::vector<std::string>{"fence_board", "fence_dump", "fence_fabric", "fence_fake", "fence_keys",
                                      "fence_pill", "fence_plain", "fence_test", "sbd"}));
}

TEST(Devices, MetadataIsTheAgentsOwn) {
  TestCluster c(1, "");
  std::map<std::string, Result<std::string>> got;
  for (const char* type : {"fence_fake", "fence_test", "fence_absent", "../sh"}) {
    c.nodes[1]->fencer->metadata(type,
                                 [&got, type](Result<std::string> r) { got.emplace(type, std::move(r)); });
  }
  c.time.run(Seconds(1));
  ASSERT_EQ(got.size(), 4U);
  EXPECT_TRUE(got.at("fence_fake"));
  EXPECT_NE(got.at("fence_test")->find("<parameter name=\"command\""), std::string::npos);
  EXPECT_EQ(got.at("fence_absent").error().code, Errc::kNotFound);
  EXPECT_EQ(got.at("../sh").error().code, Errc::kInvalidArgument);
}

}  // namespace
}  // namespace systole::stonith
