// A device is used only for a node that it can fence, with the outlet that was configured.

#include "stonith/configuration.h"
#include "stonith/testing/test_cluster.h"

namespace systole::stonith {
namespace {

using PowerCalls = std::vector<std::string>;

std::string level_for_all(int index, const std::string& devices) {
  return fmt::format(R"(<fencing-level id="l{0}" target-pattern="n.*" index="{0}" devices="{1}"/>)", index,
                     devices);
}

// The power actions that fencing n3 causes. Success must be reported if and only if there were some.
PowerCalls fencing_n3(TestCluster& cluster) {
  cluster.view({1, 2});
  cluster.fence(1, cluster.request("n3"));
  cluster.time.run(Seconds(90));
  EXPECT_EQ(cluster.answers.size(), 1U);
  EXPECT_EQ(cluster.answers.at(0).succeeded, !cluster.plant.calls.empty());
  return cluster.plant.calls;
}

PowerCalls fencing_n3(const std::string& devices, const std::string& levels = "") {
  TestCluster cluster(3, devices, levels);
  return fencing_n3(cluster);
}

TEST(Reach, ALevelWithAnotherNodesDeviceIsPassedOver) {
  EXPECT_EQ(fencing_n3(device("f2", {{"pcmk_host_list", "n2"}}) + device("f3", {{"pcmk_host_list", "n3"}}),
                       level_for_all(1, "f2") + level_for_all(2, "f3")),
            PowerCalls{"n1 f3 off n3"});
}

TEST(Reach, NodeNamesAreComparedWithoutCase) {
  EXPECT_EQ(fencing_n3(device("f", {{"pcmk_host_list", "N3"}}), level_for_all(1, "f")),
            PowerCalls{"n1 f off n3"});
  EXPECT_EQ(fencing_n3(device("f", {{"pcmk_host_map", "N3:7"}})), PowerCalls{"n1 f off 7"});
}

TEST(Reach, NoFeedIsCutIfAnotherOfItsLevelIsOutOfReach) {
  EXPECT_EQ(fencing_n3(device("a", {{"pcmk_host_map", "n3:3"}}) + device("b", {{"pcmk_host_map", "n2:2"}}),
                       level_for_all(1, "a,b")),
            PowerCalls{});
}

TEST(Reach, ALevelHeedsTheDevicesOwnList) {
  TestCluster cluster(3, device("a", {}) + device("b", {}), level_for_all(1, "a") + level_for_all(2, "b"));
  cluster.plant.devices["a"].list = "n1\nn2\n";
  cluster.plant.devices["b"].list = "n3\n";
  for (auto& [id, node] : cluster.nodes) cluster.boot(id, 1);
  cluster.time.run(Seconds(1));
  EXPECT_EQ(fencing_n3(cluster), PowerCalls{"n1 b off n3"});
}

TEST(Reach, ADeviceOfOneMachineInALevelOfSeveralNodesIsNotUsed) {
  EXPECT_EQ(fencing_n3(device("board", {}, "fence_board"), level_for_all(1, "board")), PowerCalls{});
  EXPECT_EQ(fencing_n3(device("pdu", {{"port", "2"}}), level_for_all(1, "pdu")), PowerCalls{});
}

TEST(Reach, AFixedOutletIsUsedOnlyForItsNode) {
  EXPECT_EQ(fencing_n3(device("pdu", {{"port", "2"}})), PowerCalls{});
  EXPECT_EQ(fencing_n3(device("a", {{"port", "n2"}}) + device("b", {{"port", "n3"}})),
            PowerCalls{"n1 b off n3"});
  EXPECT_EQ(fencing_n3(device("pdu", {{"port", "7"}, {"pcmk_host_list", "n3"}})), PowerCalls{"n1 pdu off 7"});
  EXPECT_EQ(fencing_n3(device("pdu", {{"port", "7"}}),
                       R"(<fencing-level id="l" target="n3" index="1" devices="pdu"/>)"),
            PowerCalls{"n1 pdu off 7"});
}

TEST(Reach, AFixedOutletThatContradictsTheHostMapIsNotUsed) {
  EXPECT_EQ(fencing_n3(device("pdu", {{"port", "2"}, {"pcmk_host_map", "n2:2;n3:3"}})), PowerCalls{});
}

// Fence agents take `plug` and `port` for one option, of which the last line wins.
TEST(Reach, TheAgentGetsOneOutlet) {
  const auto outlets = [](const std::string& name, const std::string& value, const std::string& argument) {
    Device pdu;
    pdu.type = "fence_virsh";
    pdu.parameters[name] = value;
    pdu.host_argument = argument;
    const std::string input = device_spec(pdu, {true, {"off"}, {"plug", "port"}}, "off", "n3", {})->input;
    std::string lines;
    for (std::size_t at = 0; (at = input.find("\np", at)) != std::string::npos; ++at)
      lines += input.substr(at + 1, input.find('\n', at + 1) - at);
    return lines;
  };
  EXPECT_EQ(outlets("plug", "vm3", ""), "plug=vm3\n");
  EXPECT_EQ(outlets("plug", "vm3", "port"), "plug=vm3\n");
  EXPECT_EQ(outlets("port", "vm3", "plug"), "port=vm3\n");
  EXPECT_EQ(outlets("port", "dynamic", ""), "port=n3\n");
  EXPECT_EQ(outlets("plug", "", ""), "port=n3\n");
}

}  // namespace
}  // namespace systole::stonith
