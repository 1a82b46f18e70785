#include "stonith/power/switches.h"

#include "cib/fencing/power_reading.h"

namespace systole::stonith {

PowerSwitch power_switch(const Device& device, const std::string& target) {
  return {device.id, device.type, device.port_of(target), device.parameters, device.banned_nodes};
}

bool reads_power(const Device& device, const AgentFacts& facts) {
  if (!device.defect.empty() || !facts.known) return false;
  if (cib::fencing::power_reading(device) == cib::fencing::PowerReading::kNotOfThePower) return false;
  // Agents that cut a node off from storage or the network have no reboot, or need unfencing.
  return facts.offers("reboot") && facts.offers("status");
}

}  // namespace systole::stonith
