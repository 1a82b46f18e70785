#include "stonith/power/switches.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "cib/document/values.h"

namespace systole::stonith {
namespace {

// Agents that do not switch power, whatever actions their metadata lists.
constexpr std::array<std::string_view, 9> kNotPowerAgents{
    "fence_dummy", "fence_heuristics_ping", "fence_kdump", "fence_legacy",  "fence_mpath",
    "fence_sbd",   "fence_sanlock",         "fence_scsi",  "fence_watchdog"};

// libvirt keeps the definition of a guest that has migrated away, and shows that guest as shut off.
constexpr std::array<std::string_view, 3> kLibvirtAgents{"fence_virsh", "fence_virt", "fence_xvm"};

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

bool loses_migrated_guests(const Device& device) {
  const auto missing = device.parameters.find("missing_as_off");
  return std::ranges::count(kLibvirtAgents, device.type) != 0 ||
         (missing != device.parameters.end() && !cib::is_false(missing->second));
}

}  // namespace systole::stonith
