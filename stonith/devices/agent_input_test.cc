// What fence agents get, where tests/fencing/test_agent_input.py has compared it with Pacemaker.
#include <gmock/gmock.h>

#include "base/ocf.h"
#include "cib/document/host_map.h"
#include "stonith/testing/test_cluster.h"

namespace systole::stonith {
namespace {

using AgentCalls = std::vector<std::string>;
using DeviceParameters = std::vector<std::pair<std::string, std::string>>;

Plant plant_with(Behaviour pdu) {
  Plant plant;
  plant.devices["pdu"] = std::move(pdu);
  return plant;
}

// What the devices have seen when n1 has fenced the lost n3.
Plant after_fencing(const std::string& devices, const std::string& action, Behaviour pdu = {},
                    const std::string& topology = "") {
  TestCluster c(3, devices, topology, "", plant_with(std::move(pdu)));
  c.view({1, 2});
  c.fence(1, c.request("n3", action));
  c.time.run(Seconds(3));
  return c.plant;
}

TEST(ActionParameter, ReplacesRebootAndOffUnlessItFencesNothing) {
  const AgentCalls stays_off{"n1 pdu off n3"}, reboots{"n1 pdu off n3", "n1 pdu on n3"};
  const std::tuple<DeviceParameters, std::string, AgentCalls> cases[] = {
      {{{"action", "off"}}, "reboot", stays_off},
      {{{"action", "OFF"}}, "reboot", stays_off},
      {{{"action", "reboot"}}, "off", stays_off},
      {{{"action", ""}}, "reboot", reboots},
      {{{"action", "cycle"}}, "off", {"n1 pdu cycle n3"}},
      {{{"action", "off"}, {"pcmk_reboot_action", "cycle"}}, "reboot", {"n1 pdu cycle n3"}},
      {{{"action", "off"}, {"pcmk_off_action", "halt"}}, "reboot", stays_off},
      {{{"action", "on"}}, "off", stays_off},
      {{{"action", "Monitor "}}, "reboot", reboots}};
  for (const auto& [parameters, action, calls] : cases)
    EXPECT_EQ(after_fencing(device("pdu", parameters), action).calls, calls) << parameters[0].second;
}

TEST(ActionParameter, OffIsStillReadBack) {
  EXPECT_THAT(after_fencing(device("pdu", {{"action", "off"}}), "reboot").others,
              testing::Contains("n1 pdu status n3"));
}

TEST(HostMap, ABackslashProtectsASeparator) {
  using Ports = std::map<std::string, std::string>;
  EXPECT_EQ(cib::parse_host_map(R"(n1:VM\ one;n2=a\;b\\c n\:3:x:y)").ports,
            (Ports{{"n1", "VM one"}, {"n2", R"(a;b\c)"}, {"n:3", "x:y"}}));
  EXPECT_EQ(cib::parse_host_map("n1:1\\\nn2:2").ports, (Ports{{"n1", "1\\"}, {"n2", "2"}}));
  EXPECT_EQ(cib::parse_host_map(R"(n1:DOMAIN\vm)").ports, (Ports{{"n1", R"(DOMAIN\vm)"}})) << "as in 0.2.0";
  for (const char* bad : {"n1:VM one", R"(n1\:1)", ":1"})
    EXPECT_NE(cib::parse_host_map(bad).bad_entry, "") << bad;
  EXPECT_EQ(after_fencing(device("pdu", {{"pcmk_host_map", R"(n3:VM\ three)"}}), "off").calls,
            AgentCalls{"n1 pdu off VM three"});
}

TEST(AgentInput, AConfiguredNodenameCountsOnlyOnADeviceOfOneNode) {
  const auto nodename = [](const DeviceParameters& parameters) {
    return after_fencing(device("pdu", parameters), "off").last_order["nodename"];
  };
  EXPECT_EQ(nodename({{"nodename", "n3-dump"}, {"pcmk_host_list", "n3"}}), "n3-dump");
  EXPECT_EQ(nodename({{"nodename", "n2"}, {"pcmk_host_list", "n2 n3"}}), "n3");
  EXPECT_EQ(nodename({{"nodename", "n2"}}), "n3");
  EXPECT_EQ(nodename({{"nodename", "n2"}, {"pcmk_host_list", "n2"}, {"pcmk_host_check", "none"}}), "n3");
  EXPECT_EQ(nodename({{"nodename", "n3-dump"}, {"pcmk_host_list", "N3"}, {"pcmk_host_map", "n3:1"}}),
            "n3-dump");
}

TEST(AgentInput, ADelayByNodeIgnoresCase) {
  EXPECT_EQ(after_fencing(device("pdu", {{"pcmk_delay_base", "N3:10s"}}), "off").calls, AgentCalls{});
}

TEST(AgentInput, AgentsInheritWhatResourceAgentsDo) {
  TestCluster c(3, device("pdu", {}));
  c.nodes[1]->fencer->inherit([] {
    return lrmd::Environment{{"SBD_DEVICE", "/dev/sdb"}, {"NOTIFY_SOCKET", "x"}, {"PCMK_service", "x"}};
  });
  c.view({1, 2});
  c.fence(1, c.request("n3"));
  c.time.run(Seconds(3));
  EXPECT_EQ(c.plant.last_environment["SBD_DEVICE"], "/dev/sdb");
  EXPECT_EQ(c.plant.last_environment["PCMK_service"], "pacemaker-fenced");
  EXPECT_FALSE(c.plant.last_environment.contains("NOTIFY_SOCKET"));
}

TEST(DeviceList, IsReadWholeOrNotBelieved) {
  const auto fences = [](int others, const std::string& last) {
    Behaviour pdu;
    for (int i = 0; i < others; ++i) pdu.list += fmt::format("machine-{0:040},{0}\n", i);
    pdu.list += last;
    return !after_fencing(device("pdu", {}), "off", pdu).calls.empty();
  };
  EXPECT_TRUE(fences(5000, "n3,"));
  EXPECT_TRUE(fences(1, "N3,"));
  EXPECT_FALSE(fences(5000, "n2,"));
  EXPECT_TRUE(fences(25000, "n3,"));  // Beyond kLongestAnswer.
}

TEST(DeviceRetries, AFailedMonitorIsRepeatedWithinItsTimeout) {
  const std::tuple<DeviceParameters, int, int, int> cases[] = {
      {{}, 2, 3, ocf::kOk},
      {{}, 3, 3, ocf::kGenericError},
      {{{"pcmk_monitor_retries", "4"}}, 4, 5, ocf::kOk},
      {{{"pcmk_monitor_retries", "0"}}, 1, 1, ocf::kGenericError},
      {{{"pcmk_monitor_retries", "9"}, {"pcmk_monitor_timeout", "1150ms"}}, 9, 2, ocf::kGenericError}};
  for (const auto& [parameters, failures, tries, expected] : cases) {
    TestCluster c(1, device("pdu", parameters));
    c.plant.devices["pdu"].failing_reads["monitor"] = failures;
    int rc = -1;
    c.nodes[1]->fencer->device_operation("pdu", "start", Seconds(20), [&](int code, const std::string& why) {
      rc = code;
      EXPECT_EQ(why.empty(), why.find("out of order") == std::string::npos) << why;
    });
    c.time.run(Seconds(20));
    EXPECT_EQ(rc, expected) << failures;
    EXPECT_EQ(std::ranges::count(c.plant.others, "n1 pdu monitor"), tries) << failures;
  }
}

TEST(DeviceRetries, AFailedListIsRepeated) {
  TestCluster c(1, device("pdu", {}), "", "", plant_with({.list = "n2,", .failing_reads = {{"list", 2}}}));
  EXPECT_TRUE(c.nodes[1]->fencer->can_fence("n3"));
  c.time.run(Seconds(5));
  EXPECT_FALSE(c.nodes[1]->fencer->can_fence("n3"));
}

TEST(DeviceRetries, AFailedHostCheckIsRepeated) {
  const auto calls = [](const char* retries) {
    return after_fencing(device("pdu", {{"pcmk_host_check", "status"}, {"pcmk_status_retries", retries}}),
                         "off", {.failing_reads = {{"status", 3}}})
        .calls;
  };
  EXPECT_EQ(calls("3"), AgentCalls{"n1 pdu off n3"});
  EXPECT_EQ(calls("2"), AgentCalls{"n2 pdu off n3"});  // n1 has given up.
}

TEST(DeviceRetries, ARebootThatIsDoneAsOffHasTheRetriesOfOff) {
  const Plant plant = after_fencing(device("pdu", {{"pcmk_off_retries", "4"}}), "reboot", {.fails = 9});
  EXPECT_EQ(std::ranges::count(plant.calls, "n1 pdu off n3"), 5);
}

}  // namespace
}  // namespace systole::stonith
