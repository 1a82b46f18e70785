#include "stonith/power/switches.h"

#include <gtest/gtest.h>

namespace systole::stonith {
namespace {

Device device_of_type(const std::string& type) {
  Device device;
  device.id = "device";
  device.type = type;
  return device;
}

AgentFacts agent_with_actions(std::set<std::string> actions) {
  AgentFacts facts;
  facts.known = true;
  facts.actions = std::move(actions);
  return facts;
}

AgentFacts power_agent_facts() { return agent_with_actions({"on", "off", "reboot", "status"}); }

TEST(PowerSwitches, PowerAgentsAreAsked) {
  for (const char* type : {"ipmi", "pdu", "redfish", "fence_ipmilan", "fence_apc_snmp", "fence_virsh"})
    EXPECT_TRUE(reads_power(device_of_type(type), power_agent_facts())) << type;
}

TEST(PowerSwitches, AgentsWhoseOffIsNotPowerAreNot) {
  for (const char* type : {"fence_sbd", "fence_scsi", "fence_mpath", "fence_kdump", "external/sbd", "ssh"})
    EXPECT_FALSE(reads_power(device_of_type(type), power_agent_facts())) << type;
  EXPECT_FALSE(reads_power(device_of_type("fence_brocade"), agent_with_actions({"on", "off", "status"})));
  Device storage = device_of_type("fence_other");
  storage.unfences = true;
  EXPECT_FALSE(reads_power(storage, power_agent_facts()));
}

TEST(PowerSwitches, ADoubtfulStatusActionIsNeverRun) {
  Device device = device_of_type("fence_ipmilan");
  EXPECT_FALSE(reads_power(device, AgentFacts{}));
  EXPECT_FALSE(reads_power(device, agent_with_actions({"on", "off", "reboot"})));
  device.action_names["status"] = "reboot";
  EXPECT_FALSE(reads_power(device, power_agent_facts()));
}

}  // namespace
}  // namespace systole::stonith
