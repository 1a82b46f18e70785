#include "stonith/power/switches.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace systole::stonith {
namespace {

// Agents that do not switch power, whatever actions their metadata lists.
constexpr std::array<std::string_view, 9> kNotPowerAgents{
    "fence_dummy", "fence_heuristics_ping", "fence_kdump", "fence_legacy",  "fence_mpath",
    "fence_sbd",   "fence_sanlock",         "fence_scsi",  "fence_watchdog"};

// The status action of cluster-glue's plugins reports on the device, not on a node.
bool reports_node_status(std::string_view type) {
  return type.starts_with("fence_") || is_power_plugin(type);
}

}  // namespace

PowerSwitch power_switch(const Device& device, const std::string& target) {
  return {device.id, device.type, device.port_of(target), device.parameters, device.banned_nodes};
}

bool reads_power(const Device& device, const AgentFacts& facts) {
  if (!device.defect.empty() || !facts.known || !reports_node_status(device.type)) return false;
  if (std::ranges::count(kNotPowerAgents, device.type) != 0) return false;
  // Agents that cut a node off from storage or the network have no reboot, or need unfencing.
  if (device.unfences || !facts.offers("reboot")) return false;
  // A renamed status action might do anything, and it would run against healthy nodes.
  const auto renamed = device.action_names.find("status");
  return facts.offers("status") && (renamed == device.action_names.end() || renamed->second == "status");
}

}  // namespace systole::stonith
